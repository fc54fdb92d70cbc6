/** The class on real threads, and over HTTP. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { slotOfKey } from '@gaios/handles/internal';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { until } from '@gaios/test-harness/sockets';
import { expiring, LEASES } from './leases.ts';

jest.setTimeout(90_000);

const TOKEN = 'the token of the clients of this test';

let live: LiveNodes;
afterEach(() => live.close());

test('HTTP takes plain JSON, and live queries and alarms reach a class on a thread', async () => {
  live = await LiveNodes.start({
    ids: [1],
    groupCount: 4,
    options: () => ({
      stateMachines: () => [],
      threads: { module: new URL('leases.ts', import.meta.url), count: 1 },
      clients: { address: '127.0.0.1:0', expose: [LEASES], token: TOKEN },
      logger: { log: () => {} },
    }),
  });
  const node = live.node(1);
  const http = (path, body?) =>
    fetch(`${node.clientUrl.replace('ws', 'http')}/machines/1/${path}`, {
      headers: { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' },
      ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
    });
  const json = async (...given) => (await http(...given)).json();

  expect(await json('propose?key=acme', { type: 'acquire', name: 'printer', ttlMs: 0 })).toEqual({
    result: true,
  });
  expect((await http('propose?key=acme', { type: 'acquire' })).status).toBe(400);
  expect((await http('propose?groupIdx=0', { type: 'expire' })).status).toBe(400);
  expect(await json('read?key=acme', { type: 'names' })).toEqual({ result: ['printer'] });
  const events = (await http('read/live?key=acme&argument={"type":"names"}')).body
    .pipeThrough(new TextDecoderStream())
    .getReader();
  expect((await events.read()).value).toContain('{"result":["printer"]}');

  await node.moveSlot(LEASES, slotOfKey('acme', 4), (slotOfKey('acme', 4) + 1) % 4);
  const sent = [];
  node.onAlarm(
    LEASES,
    expiring((key, name) => sent.push([key, name])),
  );
  await until('the hook is sent', () => sent.length > 0);
  expect(sent).toEqual([['acme', 'printer']]);
  for (let text = ''; !text.includes('{"result":[]}');) text += (await events.read()).value;
  await events.cancel();
});
