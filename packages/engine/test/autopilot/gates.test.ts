/** A node that stops, while another has just lost its connection. */

import { expect, test } from '@jest/globals';
import { Cluster, type NodeState } from '../../src/autopilot/facts.ts';
import { whyHeld } from '../../src/autopilot/gates.ts';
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
