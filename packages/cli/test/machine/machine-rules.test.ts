/** What the commands say about machines that still run under the rules of Gaios 0.3.0. */

import { expect, test } from '@jest/globals';
import { advised } from '../../../../test/advice/list.ts';
import { Counter } from '../../../../test/support/counters.ts';
import { machineLines, machinesOf } from '../../src/machine/report.ts';
import { LiveNodes } from '@gaios/test-harness/live-nodes';

const OLD_RULES = 'Counter: it still runs under the rules of Gaios 0.3.0 in';

test('held rules are told in one line, fail no check, and are released by machine upgrade', async () => {
  const options = () => ({ holdUpgrades: true, stateMachines: () => [new Counter()] });
  const live = await LiveNodes.start({ ids: [1], groupCount: 3, options });
  try {
    for (const groupIdx of [0, 1]) await live.node(1).machine(Counter, { groupIdx }).add();
    const line = `\n${OLD_RULES} groups 0-1. The switch to the new rules is held. Release it with \`gaios machine upgrade Counter\`.\n`;
    for (const args of [
      ['status', '--check'],
      ['machine', 'list'],
    ])
      expect(await live.run(args)).toMatchObject({ code: 0, out: expect.stringContaining(line) });
    expect((await live.run(advised('upgrade held', (await live.run(['status'])).out))).out).toBe(
      'Counter: version 1 and the new rules are in force in groups 0-1.\n',
    );
    expect((await live.run(['status'])).out).not.toContain('rules');
    expect((await live.run(['machine', 'upgrade'])).out).toContain('Nothing was changed');
  } finally {
    await live.close();
  }
}, 60_000);

const members = [1, 2, 3].map((nodeId) => ({ nodeId, role: 'voter' }));

const node = (nodeId: number, version: string, executedUpTo: number, rules?: object, down: number[] = []) => {
  const rulesUpgrade = rules && { to: 2, waitsFor: [], isHeld: false, ...rules };
  const machines = [{ smId: 1, name: 'Counter', version: 1, rulesUpgrade }];
  const peers = down.map((id) => ({ nodeId: id, state: 'down' }));
  return { nodeId, version, peers, groups: [{ groupIdx: 0, executedUpTo, members, machines }] };
};

test.each([
  [
    'an old node that is ahead, and one that is down, although the holder has asked nobody',
    [node(1, '0.4.0', 5, { isHeld: true }, [3]), node(2, '0.3.0', 6)],
    'is held, and waits until Gaios 0.4.0 or later runs on nodes 2-3',
  ],
  [
    'a node that was not asked, but none that has been upgraded meanwhile',
    [node(1, '0.4.0', 5, { waitsFor: [2, 3] }), node(2, '0.10.0', 5, {})],
    'waits until Gaios 0.4.0 or later runs on node 3',
  ],
])('the switch waits for %s', (_title, nodes, text) => {
  expect(machinesOf(nodes as never).flatMap(machineLines)).toEqual([
    `${OLD_RULES} group 0. The switch to the new rules ${text}.`,
  ]);
});

test('a replica that has not executed the switch yet does not count', () => {
  const nodes = [node(1, '0.4.0', 5, {}), node(2, '0.4.0', 6)];
  expect(machinesOf(nodes as never).flatMap(machineLines)).toEqual([]);
});
