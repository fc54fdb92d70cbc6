/** Faults of the network. */

import type { LinkBehaviour } from '../../ports/memory-transport.ts';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import {
  allNodes,
  drawing,
  drawNodes,
  oneGroup,
  oneOrTwoNodes,
  someNodes,
  twoNodes,
  undoAll,
  type FaultDraw,
  type FaultPlan,
  type FaultRow,
  type FaultyWorld,
  type Undo,
} from './fault.ts';
import type { Shape } from '../cluster/shape.ts';

/**
 * The directions that a fault affects: the one from the first node to the second if the plan names two nodes, else all.
 */
const directionsOf = (world: FaultyWorld, { nodes }: FaultPlan): [number, number][] => {
  const [from, to] = nodes;
  if (from !== undefined && to !== undefined) return [[from, to]];
  const ids = world.nodeIds;
  return ids.flatMap((a) => ids.filter((b) => a !== b).map((b): [number, number] => [a, b]));
};

const behave = (world: FaultyWorld, plan: FaultPlan, behaviour: Partial<LinkBehaviour>): Undo =>
  undoAll(directionsOf(world, plan).map(([from, to]) => world.links.behave(from, to, behaviour)));

/** Affects all links, or one direction of one link. */
const onLinks = (random: SeededRandom, shape: Shape, amount: number): FaultDraw => ({
  durationMs: random.between(200, 6_000),
  nodes: random.chance(0.5) ? [] : drawNodes(random, shape, 2),
  amount,
});

/**
 * Separates all pairs of nodes across the two sides. With `silent`, messages are dropped without breaking the
 * connections.
 */
const separate = (
  world: FaultyWorld,
  side: readonly number[],
  others: readonly number[],
  silent: boolean,
): Undo =>
  undoAll(
    side.flatMap((a) =>
      others.map((b) =>
        silent ? undoAll([world.links.block(a, b), world.links.block(b, a)]) : world.links.cut(a, b),
      ),
    ),
  );

const without = (world: FaultyWorld, nodes: readonly number[]): number[] =>
  world.nodeIds.filter((id) => !nodes.includes(id));

export const networkFaults = {
  loss: {
    does: 'payloads are lost; amount: probability',
    weight: 3,
    draw: (random, shape) => onLinks(random, shape, random.between(0.02, 0.6)),
    begin: (world, plan) => behave(world, plan, { dropRate: plan.amount }),
  },
  duplication: {
    does: 'payloads arrive twice; amount: probability',
    weight: 2,
    draw: (random, shape) => onLinks(random, shape, random.between(0.05, 0.8)),
    begin: (world, plan) => behave(world, plan, { duplicateRate: plan.amount }),
  },
  reordering: {
    does: 'payloads overtake each other; amount: maximum delay in ms',
    weight: 2,
    draw: (random, shape) => onLinks(random, shape, random.between(1, 150)),
    begin: (world, plan) => behave(world, plan, { reorder: true, delayMs: [0.1, plan.amount] }),
  },
  delay: {
    does: 'payloads are delayed; amount: maximum delay in ms',
    weight: 2,
    draw: (random, shape) => onLinks(random, shape, random.between(5, 800)),
    begin: (world, plan) => behave(world, plan, { delayMs: [plan.amount / 4, plan.amount] }),
  },
  clogging: {
    does: 'payloads pile up, and arrive when the fault ends',
    weight: 2,
    draw: drawing(twoNodes, [200, 4_000]),
    begin: (world, plan) => {
      const endMs = world.nowMs + plan.durationMs;
      // The delay is drawn when a payload is sent. So it is set again in short intervals, and all payloads arrive at
      // about the end.
      let undo = (): void => {};
      const slice = (): void => {
        undo();
        const leftMs = Math.max(0.1, endMs - world.nowMs);
        undo = behave(world, plan, { delayMs: [leftMs, leftMs + 1] });
        timer = world.clock.setTimer(Math.max(1, plan.durationMs / 8), slice);
      };
      let timer = world.clock.setTimer(0, slice);
      return () => {
        timer.cancel();
        undo();
      };
    },
  },
  corruption: {
    does: 'bits flip on the wire, which breaks the connection; amount: probability',
    weight: 2,
    draw: (random, shape) => onLinks(random, shape, random.between(0.002, 0.1)),
    begin: (world, plan) =>
      undoAll(directionsOf(world, plan).map(([from, to]) => world.links.corrupt(from, to, plan.amount))),
  },
  straying: {
    does: 'received payloads are also delivered to the next group, or, with a single group, as those of another incarnation of it; amount: probability',
    weight: 1,
    draw: drawing(someNodes, [200, 6_000], (random) => random.between(0.02, 0.3)),
    begin: (world, { nodes, amount }) => {
      const hit = nodes.map((nodeId) => world.node(nodeId));
      for (const each of hit) each.strayRate = amount;
      return () => {
        for (const each of hit) each.strayRate = 0;
      };
    },
  },
  partition: {
    does: 'the nodes cannot reach the others; amount: 1 if connections stay open, 0 if they break and both sides notice',
    weight: 4,
    draw: drawing(someNodes, [200, 6_000], (random) => random.below(2)),
    begin: (world, { nodes, amount }) => separate(world, nodes, without(world, nodes), amount === 1),
  },
  oneWay: {
    does: 'messages from the first node to the second are dropped; if only one node is named, its messages to all others',
    weight: 3,
    draw: drawing(oneOrTwoNodes, [200, 6_000]),
    begin: (world, { nodes: [from = 0, to] }) =>
      undoAll(
        (to === undefined ? without(world, [from]) : [to]).map((other) => world.links.block(from, other)),
      ),
  },
  bridge: {
    does: 'two sides communicate only through the first node; amount: 1 if connections stay open',
    weight: 2,
    draw: drawing(allNodes, [500, 6_000], (random) => random.below(2)),
    begin: (world, { nodes, amount }) => {
      const others = nodes.slice(1);
      const half = Math.ceil(others.length / 2);
      return separate(world, others.slice(0, half), others.slice(half), amount === 1);
    },
  },
  flapping: {
    does: 'the link between two nodes breaks and recovers repeatedly; amount: ms between changes',
    weight: 2,
    draw: drawing(twoNodes, [500, 5_000], (random) => random.between(5, 700)),
    begin: (world, { nodes: [a = 0, b], amount }) => {
      if (b === undefined) return undefined;
      let mend: Undo | undefined;
      const flip = (): void => {
        if (mend === undefined) mend = world.links.cut(a, b);
        else {
          mend();
          mend = undefined;
        }
        timer = world.clock.setTimer(amount, flip);
      };
      let timer = world.clock.setTimer(0, flip);
      return () => {
        timer.cancel();
        mend?.();
      };
    },
  },
  isolateLeader: {
    does: 'the leader of a group is cut off; amount: 0 connections break, 1 they stay open, 2 nobody hears the leader, 3 the leader hears nobody',
    weight: 4,
    namesGroup: true,
    draw: drawing(oneGroup, [500, 6_000], (random) => random.below(4)),
    begin: (world, { nodes: [groupIdx = 0], amount }) => {
      const leader = world.leaderOf(groupIdx);
      if (leader === 0) return undefined;
      const others = without(world, [leader]);
      if (amount < 2) return separate(world, [leader], others, amount === 1);
      return undoAll(
        others.map((other) =>
          amount === 2 ? world.links.block(leader, other) : world.links.block(other, leader),
        ),
      );
    },
  },
  succession: {
    does: 'the leader of a group is cut off, and each successor in its place as soon as it has led for amount ms',
    weight: 4,
    namesGroup: true,
    draw: drawing(oneGroup, [1_000, 8_000], (random) => random.pick([0, 2, 10, 100, 500])),
    begin: (world, { nodes: [groupIdx = 0], amount }) => {
      let cutOff = 0;
      let mend: Undo = () => {};
      const depose = (): void => {
        mend();
        cutOff = world.leaderOf(groupIdx);
        mend = cutOff === 0 ? () => {} : separate(world, [cutOff], without(world, [cutOff]), true);
        timer = world.clock.setTimer(LOOK_MS, look);
      };
      const look = (): void => {
        const isNew = ![0, cutOff].includes(world.leaderOf(groupIdx));
        timer = world.clock.setTimer(isNew ? amount : LOOK_MS, isNew ? depose : look);
      };
      let timer = world.clock.setTimer(0, look);
      return () => {
        timer.cancel();
        mend();
      };
    },
  },
} satisfies Record<string, FaultRow>;

/** Time between two looks for a new leader, ms. Too short for a leader to get much done. */
const LOOK_MS = 1;
