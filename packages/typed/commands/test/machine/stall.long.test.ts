/** What the commands say about a group that a strict machine has stalled, and about its fix. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import { FixedTree, Tree } from '@gaios/test-harness/modules/log/releases';
import { moduleOf } from '@gaios/test-harness/log-folders';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

const SLOW_MS = 60_000;
let live: LiveNodes;
let Deployed = Tree;

beforeAll(async () => {
  live = await LiveNodes.start({ ids: [1], options: () => ({ stateMachines: () => [new Deployed()] }) });
  const tree = live.node(1).machine(Tree, { groupIdx: 1 });
  await tree.nest(3);
  // Both are in the log before the first one stalls the group.
  for (const levels of [1_000_000, -1]) void tree.nest(levels).catch(() => {});
  await until('the stall', () => live.node(1).status().groups[1].state === 'stalled');
}, SLOW_MS);
afterAll(() => live.close(), SLOW_MS);

const release = (name: string): string => {
  const file = join(live.directory, `${name}.mjs`);
  writeFileSync(file, `export { ${name} } from ${JSON.stringify(moduleOf('releases'))};`);
  return file;
};

const against = (name: string, ...more: string[]) =>
  live.run(['log', 'replay', release('Tree'), '--against', release(name), ...more]);

test('the machines of the stalled group are listed, and found by name', async () => {
  const line =
    'Tree: its version and counts in group 1 are unknown, because the replicas that answered are stalled or stopped.';
  expect((await live.run(['status'])).out).toContain(line);
  const { out } = await live.run(['machine', 'list']);
  expect(out).toMatch(/\nTree +4 +0-1 +none yet \(0\), unknown \(1\) +0 +0 +0 +0\n/);
  expect(out).toContain(`${line}\nNo node that answered serves group 1: all voters are stalled`);
  expect(await live.run(['machine', 'upgrade', 'tree', '--group', 1])).toMatchObject({
    code: 1,
    err: expect.stringContaining('nothing was changed. No node that answered serves group 1'),
  });
  const overview = await (await fetch(`http://${live.adminOf(1)}/console/overview`)).json();
  expect(overview).toMatchObject({ machines: [{ name: 'Tree', unreadableGroups: { first: 1, count: 1 } }] });
});

test(
  'the replay accepts a fix in place',
  async () => {
    const { code, out } = await against('FixedTree');
    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(
        /^No difference .*\n\nThe new code ends the stall at instance .*nest\(1000000\).*\n.* throws RangeError: Maximum call stack[^]*The results in group 1 from the stall on/,
      ),
    });
    expect(JSON.parse((await against('FixedTree', '--json')).out)).toMatchObject({
      same: true,
      fixedStalls: [{ groupIdx: 1, smId: 4 }],
    });
  },
  SLOW_MS,
);

test(
  'the replay refuses a fix that changes an earlier command, or stalls at a later one',
  async () => {
    expect(await against('ChangedTree')).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^The result differs first at .*nest\(3\)/),
    });
    expect(await against('HalfFixedTree')).toMatchObject({
      code: 1,
      err: expect.stringMatching(/a command throws at .*nest\(-1\)/),
    });
  },
  SLOW_MS,
);

test(
  'a command that a node has executed is no stall',
  async () => {
    Deployed = FixedTree;
    await live.restart(1);
    await live.node(1).readBarrier(1, { timeoutMs: SLOW_MS });
    expect(await against('FixedTree')).toMatchObject({
      code: 1,
      out: expect.stringMatching(/A node has executed that command.*\n$/),
    });
  },
  SLOW_MS,
);
