import { expect, test } from '@jest/globals';
import type { GroupStatus } from '../../../../services/src/api/service-types.ts';
import type { NodeStatus } from '../../api/node-types.ts';
import { movesToBalance } from './balance.ts';

const voters = [1, 2, 3].map((nodeId) => ({ nodeId, address: `a:${nodeId}`, role: 'voter' as const }));

const statusOf = (leaders: readonly number[], up: readonly number[] = [2, 3]): NodeStatus =>
  ({
    nodeId: 1,
    groups: leaders.map((leader, groupIdx): Partial<GroupStatus> => ({
      groupIdx,
      leader,
      members: voters,
      master: { node: leader, version: 1, isMine: leader === 1, recordedNode: leader, recordedVersion: 1 },
    })),
    peers: [2, 3].map((nodeId) => ({ nodeId, state: up.includes(nodeId) ? 'up' : 'down' })),
  }) as unknown as NodeStatus;

test.each([
  ['an even distribution stays', [1, 2, 3, 1, 2, 3], [2, 3], []],
  ['one group more is no reason to move it', [1, 1, 2, 3], [2, 3], []],
  ['a group goes to the node that leads the fewest', [1, 1, 1, 2], [2, 3], [3]],
  ['groups are spread over all nodes', [1, 1, 1, 1, 1, 1], [2, 3], [2, 2, 3, 3]],
  ['nothing goes to a node that is down', [1, 1, 1, 1], [3], [3, 3]],
  ['a node does not move groups of others', [2, 2, 2, 2, 1, 3], [2, 3], []],
  ['a group without a leader does not count', [1, 1, 0, 0], [], []],
])('%s', (_what, leaders, up, to) => {
  const moves = movesToBalance(statusOf(leaders, up), () => 10);
  expect(moves.map((move) => move.to).toSorted((a, b) => a - b)).toEqual(to);
  expect(moves.every(({ groupIdx }) => leaders[groupIdx] === 1)).toBe(true);
});

test.each([
  ['nothing goes to a node with a lower priority', [10, 10, 0], [1, 1, 1, 1], [2, 3], [2, 2]],
  ['a node with a lower priority gives up all groups', [0, 10, 10], [1, 1, 1, 2, 2], [2, 3], [2, 3, 3]],
  ['the groups go to the highest priority, not to any higher one', [0, 5, 10], [1, 1], [2, 3], [3, 3]],
  ['a better node that is down does not count', [0, 10, 0], [1, 1], [3], [3]],
])('%s', (_what, priorities, leaders, up, to) => {
  const moves = movesToBalance(statusOf(leaders, up), (nodeId) => priorities[nodeId - 1]);
  expect(moves.map((move) => move.to).toSorted((a, b) => a - b)).toEqual(to);
});

test('a group that has to move counts before the others are balanced', () => {
  const moves = movesToBalance(statusOf([1, 1], [2]), (nodeId, groupIdx) =>
    nodeId === 1 && groupIdx === 1 ? 0 : 10,
  );
  expect(moves).toEqual([{ groupIdx: 1, to: 2 }]);
});
