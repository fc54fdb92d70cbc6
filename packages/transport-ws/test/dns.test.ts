/** Slow and failing DNS. The lookup is replaced, so no resolver is asked. */

import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, Socket } from 'node:net';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { addressOf, closeAll, eventually, identity, isUp, pause, secret, startNode } from './support.ts';

type Callback = (error: Error | null, addresses?: dns.LookupAddress[]) => void;

const loopback = [{ address: '127.0.0.1', family: 4 }];
let asked: Callback[];

beforeEach(() => {
  asked = [];
  const lookup = (host: string, ...rest: unknown[]): void => {
    const callback = rest.at(-1) as Callback;
    // A server looks up the address that it listens on, even if that is no name.
    if (host === '127.0.0.1') process.nextTick(callback, null, ...(rest.length > 1 ? [loopback] : [host, 4]));
    else asked.push(callback);
  };
  jest.spyOn(dns, 'lookup').mockImplementation(lookup);
});

afterEach(async () => {
  await closeAll();
  jest.restoreAllMocks();
});

const failure = (code: string): Error => Object.assign(new Error(code), { code });

test('all dials to a host share one lookup, however long it takes, and the reason names DNS', async () => {
  const peers = [
    { nodeId: 2, address: 'slow.test:1' },
    { nodeId: 3, address: 'SLOW.test:2' },
  ];
  const one = await startNode({ identity: identity(1), secret, peers, tuning: { handshakeTimeoutMs: 50 } });
  const reason = (): string | undefined => one.transport.peers()[0]?.reason;
  await eventually(() => reason() === 'the DNS lookup of slow.test has not answered yet');
  await pause(200);
  expect(asked).toHaveLength(1);
  for (const [code, text] of [
    ['EAI_AGAIN', /^the DNS lookup of slow.test failed: EAI_AGAIN$/i],
    ['ENOTFOUND', /^slow.test is unknown to DNS$/i],
  ] as const) {
    await eventually(() => {
      asked.shift()?.(failure(code));
      return text.test(reason() ?? '');
    });
  }
});

test.each(['node.1', '[fe80::1%none]'])('dials a host that no URL can contain: %s', async (host) => {
  const two = await startNode({ identity: identity(2), secret });
  const address = addressOf(two).address.replace('127.0.0.1', host);
  // Whatever the host, the connection goes to node 2.
  const connect = Reflect.get(Socket.prototype, 'connect');
  jest.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket) {
    return connect.call(this, Number(address.split(':').at(-1)), '127.0.0.1');
  });
  const one = await startNode({ identity: identity(1), secret, peers: [{ nodeId: 2, address }] });
  await eventually(() => {
    asked.shift()?.(null, loopback);
    return one.transport.peers()[0]?.state === 'refused';
  });
  expect(one.transport.peers()[0]?.reason).toMatch(/^node 1 is not among the peers of node 2\./);
});

test('an unknown host to listen on is reported in one line', async () => {
  jest.spyOn(dns.promises, 'lookup').mockRejectedValue(failure('ENOTFOUND'));
  const listenAddress = 'no.such.invalid:1';
  await expect(startNode({ identity: identity(1), secret, listenAddress })).rejects.toMatchObject({
    code: 'TRANSPORT_ADDRESS',
    message: 'no.such.invalid:1: the host is unknown',
    cause: { message: 'ENOTFOUND' },
  });
});

test.each(['hangs', 'fails'])('while the lookup %s, the last good address is dialled', async (how) => {
  const setup = { secret, peers: [{ nodeId: 1, address: '127.0.0.1:1' }] };
  const two = await startNode({ identity: identity(2), ...setup });
  const { address } = addressOf(two);
  const peers = [{ nodeId: 2, address: address.replace('127.0.0.1', 'two.test') }];
  const one = await startNode({ identity: identity(1), secret, peers });
  await eventually(() => asked.length > 0);
  asked.shift()?.(null, loopback);
  await eventually(() => isUp(one, 2));
  const until = (condition: () => boolean): Promise<void> =>
    eventually(() => {
      if (how === 'fails') asked.shift()?.(failure('EAI_AGAIN'));
      return condition();
    });
  await two.transport.close();
  await until(() =>
    /^nothing is listening .* last known address .*DNS/.test(one.transport.peers()[0]?.reason ?? ''),
  );
  await startNode({ identity: identity(2, 2), listenAddress: address, ...setup });
  await until(() => isUp(one, 2));
  expect(asked.length).toBeLessThanOrEqual(1);
});

(process.platform === 'linux' ? test : test.skip)(
  'the next address of a name gets its turn, when the first accepts connections and says nothing',
  async () => {
    const two = await startNode({
      identity: identity(2),
      secret,
      peers: [{ nodeId: 1, address: '127.0.0.1:1' }],
    });
    const port = Number(addressOf(two).address.split(':').at(-1));
    const frozen = createServer((socket) => socket.on('error', () => {}).resume());
    jest.mocked(dns.lookup).mockImplementationOnce((host, ...rest) => {
      const answer = rest.length > 1 ? [[{ address: host, family: 4 }]] : [host, 4];
      process.nextTick(rest.at(-1) as Callback, null, ...answer);
    });
    await once(frozen.listen(port, '127.0.0.2').unref(), 'listening');
    const peers = [{ nodeId: 2, address: `two.test:${port}` }];
    const one = await startNode({
      identity: identity(1),
      secret,
      peers,
      tuning: { handshakeTimeoutMs: 500 },
    });
    await eventually(() => {
      asked.shift()?.(null, [{ address: '127.0.0.2', family: 4 }, ...loopback]);
      return isUp(one, 2);
    });
    frozen.close();
  },
);
