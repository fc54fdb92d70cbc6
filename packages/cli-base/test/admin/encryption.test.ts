/** The command encrypts with the secret. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterEach, expect, test } from '@jest/globals';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Authority } from '@gaios/test-harness/certificates';
import { Wiretap } from '@gaios/test-harness/wiretap';
import { AdminClient } from '../../src/admin/client.ts';

const [secret, other] = ['the secret of the nodes', 'the secret that comes next'];
const token = 'the token of the monitoring';
const call = { signal: new AbortController().signal, timeoutMs: 10_000 };

afterEach(closeAll);

test.each([
  ['the secret', { secret }, [secret]],
  ["the node's second secret", { secret: [other, secret] }, [secret]],
  ["the command's second secret", { secret }, [other, secret]],
  ['the secret of a node that has a certificate, too', { secret, tls: new Authority().node(1) }, [secret]],
])('with %s, neither requests nor answers can be read on the way', async (_, options, secrets) => {
  const node = await runAlone({ ...options, adminToken: token });
  const tap = await Wiretap.to(node.adminAddress);
  closesLater(() => tap.close());
  const client = new AdminClient(tap.address, { token, secrets: secrets.map((each) => Buffer.from(each)) });
  expect(await client.status()).toMatchObject({ nodeId: 1 });
  await expect(client.post('/checkpoint/create', { typo: 1 }, call)).rejects.toThrow('typo');
  const readable = () => [token, 'storageId', 'typo'].filter((text) => tap.bytes.includes(text));
  expect(readable()).toEqual([]);
  await new AdminClient(tap.address, { token }).status();
  expect(readable()).toEqual([token, 'storageId']);
});

test('a port on loopback that speaks only plain HTTP, as a proxy may, is asked in plain HTTP', async () => {
  const server = createServer((_, response) => response.end('{"live":true}')).listen(0, '127.0.0.1');
  closesLater(() => void server.close());
  await once(server, 'listening');
  const client = new AdminClient(`127.0.0.1:${server.address().port}`, { secrets: [Buffer.from(secret)] });
  expect(await client.get('/live')).toEqual({ live: true });
});
