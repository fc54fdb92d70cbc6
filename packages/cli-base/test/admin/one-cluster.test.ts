/** Commands that are given the nodes of two clusters. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { clustersProblem } from '../../src/admin/one-cluster.ts';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

let one: LiveNodes;
let other: LiveNodes;
let both: string[];

beforeAll(async () => {
  [one, other] = await Promise.all([1, 1].map((id) => LiveNodes.start({ ids: [id], groupCount: 1 })));
  both = ['--admin', `${one.adminOf(1)},${other.adminOf(1)}`];
}, 60_000);
afterAll(() => Promise.all([one.close(), other.close()]));

const nameOf = (live: LiveNodes): string => `${live.adminOf(1)} (gid ${live.node(1).status().groups[0].gid})`;
const problem = (): string => `the nodes belong to 2 different clusters: ${nameOf(one)}; ${nameOf(other)}`;

test('status names the clusters and mixes no groups, and --check fails', async () => {
  const { code, out } = await one.run(['status', ...both]);
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining(problem()) });
  expect(out).not.toContain('members');
  const checked = await one.run(['status', '--check', '--json', ...both]);
  expect(checked.code).toBe(1);
  expect(JSON.parse(checked.out)).toMatchObject({ healthy: false, problems: [problem()] });
});

test.each([
  'backup --to TARGET',
  'checkpoint create',
  'disk check 1',
  'drain 1',
  'fork resolve --keep 1',
  'log replay',
  'machine list',
  'machine upgrade',
  'master balance',
  'master drop 0',
  'member list',
  'member remove 1',
  'rebalance --replicas 1',
])('%s does nothing', async (line) => {
  const target = join(one.directory, 'backup');
  const ran = await one.run([...line.split(' ').map((word) => word.replace('TARGET', target)), ...both]);
  expect(ran).toEqual({ code: 2, out: '', err: expect.stringContaining(problem()) });
  expect(existsSync(target)).toBe(false);
});

test('a node that is down, or still learns the log from before a repair, is no second cluster', () => {
  const heard = (gid: number, state: string) => ({
    client: { address: `a:${gid}` },
    answer: { groups: [{ groupIdx: 0, gid, state }] },
  });
  const down = { client: { address: 'b:1' }, error: new Error('down') };
  const nodes = [heard(7, 'running'), heard(7, 'stalled'), heard(5, 'joining'), heard(0, 'stopped'), down];
  expect(clustersProblem(nodes as never)).toBeUndefined();
  expect(clustersProblem([...nodes, heard(5, 'stalled')] as never)).toContain('2 different clusters');
});
