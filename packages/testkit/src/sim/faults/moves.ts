/**
 * Moves of replicas (docs/membership.md). A node deletes the replica of a group that it leaves, and may get the group back
 * on the same disk. Only runs with `moves` have these rows.
 */

import { drawNodes, type FaultRow, type FaultyWorld } from './fault.ts';

const DRAIN_TIMEOUT_MS = 3_000;

const inGroup0 = ({ roster }: FaultyWorld, nodeIds: readonly number[]): number[] =>
  nodeIds.filter((nodeId) => roster.isMember(nodeId, 0));

export const moveFaults = {
  move: {
    does: 'the nodes become the voters of the group with the index amount; durationMs: timeout of each request',
    weight: 3,
    draw: (random, shape) => ({
      durationMs: random.pick([300, 1_000, 3_000]),
      nodes: drawNodes(random, shape, random.pick([1, 2, 2, 3, 3, 3, 3, 4])),
      // Group 0 runs on every node, so only its roles change.
      amount: shape.groups === 1 || random.chance(0.15) ? 0 : 1 + random.below(shape.groups - 1),
    }),
    begin: (world, { nodes, amount: groupIdx, durationMs }) => {
      const voters = inGroup0(world, nodes);
      if (world.mover === undefined || !world.roster.isFounded) return undefined;
      if (voters.length === 0 || groupIdx >= world.groupCount) return undefined;
      world.mover.move(groupIdx, voters, durationMs);
      return () => {};
    },
  },
  drain: {
    does: 'the node gives up its vote in every group, with amount 1 to another node; at the end its groups return to it',
    weight: 2,
    draw: (random, shape) => ({
      durationMs: random.between(20, random.pick([300, 2_000])),
      nodes: drawNodes(random, shape, 1),
      amount: random.below(2),
    }),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { mover, roster, groupCount } = world;
      if (mover === undefined || !roster.isFounded) return undefined;
      const returns: (() => void)[] = [];
      for (let groupIdx = 0; groupIdx < groupCount; groupIdx++) {
        const before = mover.votersOf(groupIdx);
        const others = inGroup0(world, world.nodeIds).filter((each) => !before.includes(each));
        const after = [...before.filter((each) => each !== nodeId), ...others.slice(0, amount)];
        if (!before.includes(nodeId) || after.length === 0) continue;
        mover.move(groupIdx, after, DRAIN_TIMEOUT_MS);
        returns.push(() => mover.move(groupIdx, before, DRAIN_TIMEOUT_MS));
      }
      if (returns.length === 0) return undefined;
      return () => {
        for (const each of returns) each();
      };
    },
  },
} satisfies Record<string, FaultRow>;
