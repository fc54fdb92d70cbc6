/** What `gaios rebalance` and `gaios drain` say when they cannot work. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

let live: LiveNodes;

beforeAll(async () => {
  live = await LiveNodes.start({ ids: [1, 2] });
}, 60_000);

afterAll(() => live.close());

test.each([
  [['rebalance'], 2, '--replicas'],
  [['rebalance', '--replicas', '0'], 2, 'an integer from 1 to 128'],
  [['rebalance', '--replicas', '3'], 1, 'group 0 needs 3 nodes, and only 2 can run it'],
  [['drain', 'b'], 2, 'an integer from 1 to 65535'],
  [['drain', '1', '7'], 1, 'node 7 is not in the cluster'],
])('%j is refused', async (args, code, said) => {
  expect(await live.run(args)).toEqual({ code, out: '', err: expect.stringContaining(said) });
});

test('a plan shows the moves, and makes none', async () => {
  const { out } = await live.run(['rebalance', '--replicas', 1, '--plan']);
  expect(out).toMatch(/^groups +replicas +learners +master\n0 +1-2 -> \d +none -> \d /);
  expect(out).toContain('replicas to add: 0, to remove: 2;');
  expect(live.node(1).showMembership(1).members).toHaveLength(2);
});

test('every node must be named', async () => {
  const { err } = await live.run(['rebalance', '--replicas', 1, '--admin', live.adminOf(1)]);
  expect(err).toContain('no answer from node 2: every node must be up, and named with --admin');
});

test('a wrong secret is not tried until the timeout', async () => {
  const file = join(live.directory, 'wrong');
  writeFileSync(file, 'another secret of sixteen bytes');
  const ran = await live.run(['rebalance', '--replicas', 1, '--secret-file', file]);
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('the proof is wrong') });
});

test('disk check says to keep a folder that a group needs for its quorum', async () => {
  const kept = await live.run(['disk', 'check', 2]);
  expect(kept).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^KEEP the data folder of node 2: group 0-1 /),
  });
  const spare = await live.run(['disk', 'check', 3, '--json']);
  expect(spare).toMatchObject({ code: 0, out: '{"nodeId":3,"needed":false,"groups":[]}\n' });
});
