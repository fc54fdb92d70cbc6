import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { connect } from '../src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Journal, stateMachines, TOKEN } from '@gaios/test-harness/journal';

afterEach(closeAll);

const onLinux = process.platform === 'linux' ? describe : describe.skip;

onLinux('with two loopback addresses', () => {
  test('a client tries the other addresses of a name, when the first accepts connections and says nothing', async () => {
    const node = await runAlone({ stateMachines, clients: { address: '127.0.0.1:0', token: TOKEN } });
    const { port } = new URL(node.clientUrl!);
    const frozen = createServer((socket) => socket.on('error', () => {}).resume());
    await once(frozen.listen(Number(port), '127.0.0.2'), 'listening');
    closesLater(() => void frozen.close());
    const addresses = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
    const lookup = jest
      .spyOn(dns, 'lookup')
      .mockImplementation((_name, _options, done) => setImmediate(() => done(null, addresses)));
    closesLater(() => lookup.mockRestore());
    const client = await connect(`gaios.test:${port}`, { token: TOKEN });
    closesLater(() => client.close());
    expect(await client.machine(Journal).append('a')).toBe(1);
  });
});
