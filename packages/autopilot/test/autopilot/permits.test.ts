/** What holds up a node that stops, and a new one. */

import { expect, test } from '@jest/globals';
import { Cluster, type NodeState } from '../../src/autopilot/facts.ts';
import { whyHeld } from '../../src/autopilot/permits.ts';
import { factsOf, groupOf, nodeOf } from './model.ts';

/** Node 1 stops, nodes 2 and 3 are the other voters, and node 4 is a spare. */
const isHeld = (...others: NodeState[]) => {
  const nodes = [
    nodeOf(1, { state: 'stopping', phase: 'stopping' }),
    ...others.map((state, at) => nodeOf(at + 2, { state })),
  ];
  return whyHeld(new Cluster(factsOf(nodes, [groupOf(0, [1, 2, 3])])), nodes[0]) !== undefined;
};

test('it waits for a spare or a quorum that may return, but not once they are silent', () => {
  expect([isHeld('up', 'up', 'down'), isHeld('down', 'down', 'up')]).toEqual([true, true]);
  expect([isHeld('up', 'up', 'silent'), isHeld('silent', 'silent', 'up')]).toEqual([false, false]);
});

test('it does not wait if all nodes stop', () => {
  expect(isHeld('stopping', 'stopping', 'stopping')).toBe(false);
});

test('it waits for the report of a group that a voter of other groups might take', () => {
  const nodes = [nodeOf(1, { state: 'stopping', phase: 'stopping' }), nodeOf(2), nodeOf(3), nodeOf(4)];
  const isHeldWith = (leader: number) => {
    const groups = [groupOf(0, [2, 3, 4], { leader: 2 }), groupOf(1, [1, 2, 3], { leader, isSmall: false })];
    return whyHeld(new Cluster({ ...factsOf(nodes, []), groups }), nodes[0]) !== undefined;
  };
  expect([isHeldWith(0), isHeldWith(2)]).toEqual([true, false]);
});

test('it waits for a new node that has yet to announce its kinds', () => {
  const isHeldWith = (announcement) => {
    const fresh = nodeOf(4, { phase: 'new', ...announcement });
    const nodes = [nodeOf(1, { state: 'stopping', phase: 'stopping' }), nodeOf(2), nodeOf(3), fresh];
    const groups = [groupOf(0, [2, 3, 4]), groupOf(1, [1, 2, 3], { kind: 'search' })];
    return whyHeld(new Cluster(factsOf(nodes, groups)), nodes[0]) !== undefined;
  };
  expect([isHeldWith({ hasAnnouncedKinds: false }), isHeldWith({ kinds: [''] })]).toEqual([true, false]);
});

test('a new node samples a few kinds of the same machines, other machines, and every stalled group', () => {
  const tenants = Array.from({ length: 20 }, (_, at) =>
    groupOf(at + 1, [1], {
      kind: `tenant-${at}`,
      machines: '1@1',
      isStalled: at === 9,
      learners: at === 7 ? [2] : [],
    }),
  );
  const groups = [groupOf(0, [1]), ...tenants, groupOf(21, [1], { machines: '2@1' })];
  const fresh = nodeOf(2, { phase: 'new' });
  expect(new Cluster(factsOf([nodeOf(1), fresh], groups)).samplesOf(fresh)).toEqual([8, 1, 2, 3, 10, 21]);
});

test('a new node is held by a stalled group until the leader knows that it could take a vote there', () => {
  const whyHeldWith = (given, report = {}) => {
    const fresh = nodeOf(4, { phase: 'new', unfit: [1], ...given });
    const groups = [
      groupOf(0, [1, 2, 3]),
      groupOf(1, [1, 2, 3], { isStalled: true, learners: [4], ...report }),
    ];
    return whyHeld(new Cluster(factsOf([nodeOf(1), nodeOf(2), nodeOf(3), fresh], groups)), fresh);
  };
  expect(whyHeldWith({})).toContain('could not take a vote in group 1');
  expect(whyHeldWith({ sharedStalls: [1], unfit: [0] })).toContain('could not take a vote in group 1');
  expect(whyHeldWith({ sharedStalls: [1] })).toBeUndefined();
});
