import { expect, test } from '@jest/globals';
import { Locator } from './locator.ts';

const member = (nodeId: number, role = 'voter'): unknown => ({ nodeId, address: `a:${nodeId}`, role });

type Known = { group?: unknown; state?: string; down?: number[] };

/** Node 9 asks about group 1. */
const locatorOf = ({ group, state = 'live', down = [] }: Known = {}): Locator =>
  new Locator({
    nodeId: 9,
    clock: { monotonicMs: () => 0 },
    groups: { at: () => group },
    directory: { entryOf: () => ({ state, members: [member(1, 'learner'), member(2), member(3)] }) },
    peers: { liveness: { isUp: (nodeId: number) => !down.includes(nodeId) } },
  });

test('a group of other nodes is where the directory says, and is led by the node that they name', () => {
  const locator = locatorOf();
  expect(locator.locate(1)).toEqual({ nodeIds: [2, 3, 1], leader: 0 });
  expect(locator.peerFor(1)).toBe(2);
  locator.answered(1, 3);
  expect([locator.peerFor(1), locator.locate(1).leader]).toEqual([3, 3]);
  locator.failed(1, 3);
  locator.failed(1, 3);
  expect(locator.peerFor(1)).toBe(2);
});

test('a replica knows better than the directory, unless it is still learning the group', () => {
  const bootstrap = { members: [member(9, 'learner')] };
  const members = [member(4), member(9)];
  const group = { historyId: 5, bootstrap, members, view: { bound: true, leader: 4 }, executor: {} };
  expect(locatorOf({ group }).locate(1)).toEqual({ nodeIds: [4, 9], leader: 4 });
  const learning = locatorOf({ group: { ...group, view: { bound: false, leader: 4 } } });
  expect([learning.serves(1), learning.locate(1)]).toEqual([false, { nodeIds: [2, 3, 1], leader: 0 }]);
});

test('a destroyed group is nowhere, and nodes that are down are not asked', () => {
  expect(locatorOf({ state: 'destroyed' }).locate(1)).toEqual({ nodeIds: [], leader: 0 });
  expect(locatorOf({ state: 'destroyed' }).peerFor(1)).toBeUndefined();
  expect([[2], [2, 3]].map((down) => locatorOf({ down }).peerFor(1))).toEqual([3, 0]);
});
