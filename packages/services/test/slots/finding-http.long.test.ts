/** Calls and streams over HTTP need only the group that owns their slot. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { until } from '@gaios/test-harness/sockets';

jest.setTimeout(60_000);

const TOKEN = 'the token of the clients of this test';
const KEYS = [0, 2, 4].map((slot) => keysIn(slot, 1)[0]);

let live: LiveNodes;
afterEach(() => live.close());

test('HTTP leaves a dead group that has given its slots away', async () => {
  live = await LiveNodes.start({
    options: () => ({
      stateMachines: () => [new Shards()],
      clients: { address: '127.0.0.1:0', expose: [SHARDS], token: TOKEN },
      logger: { log: () => {} },
    }),
  });
  const node = live.node(1);
  const patient = { timeoutMs: 20_000 };
  const http = (path: string, body?: unknown) =>
    fetch(`${node.clientUrl.replace('ws', 'http')}/machines/1/${path}`, {
      headers: { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' },
      ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
    });
  const propose = async (key: string) =>
    (await http(`propose?key=${key}`, { $bytes: Buffer.from(valueOf(key, 1)).toString('base64') })).json();
  const moveAll = (to: number) =>
    Promise.all([0, 2, 4].map((slot) => node.moveSlot(SHARDS, slot, to, patient)));
  await node.createGroup({ groupIdx: 2, members: [1, 3], kind: '' }, patient);
  await moveAll(2);
  for (const key of KEYS) expect(await propose(key)).toEqual({ result: 1 });
  await moveAll(1);
  await live.stop(3);
  await until('only group 2 lacks a leader', () =>
    node
      .status()
      .groups.every(({ groupIdx, leader }) => (groupIdx === 2 ? leader === 0 : [1, 2].includes(leader))),
  );

  const [written, read, watched] = KEYS;
  const firstEvent = async () => {
    const { body } = await http(`read/live?key=${watched}&argument="${watched}"&timeoutMs=2000`);
    for await (const text of body.pipeThrough(new TextDecoderStream())) return text;
    return '';
  };
  expect(
    await Promise.all([
      propose(written),
      http(`read?key=${read}&argument="${read}"`).then((response) => response.json()),
      firstEvent(),
    ]),
  ).toEqual([{ result: 2 }, { result: [1] }, expect.stringContaining('{"result":[1]}')]);
});
