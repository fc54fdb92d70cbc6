/** Moves of slots between groups. They apply only to a class with `exportSlot`. */

import { drawNodes, type FaultRow } from './fault.ts';

export const slotFaults = {
  moveSlot: {
    does: 'the node moves a slot that clients use; amount decides the slot and its destination; durationMs: pauseMs',
    weight: 1,
    draw: (random, shape) => ({
      // The short ones are given up in the middle of the copy.
      durationMs: random.pick([1, 10, 40, 200, 1_000, 5_000]),
      nodes: drawNodes(random, shape, 1),
      amount: random.below(1_000_000),
    }),
    begin: (world, { nodes: [nodeId = 0], amount, durationMs }) =>
      world.moveSlot(nodeId, amount, durationMs) ? () => {} : undefined,
  },
} satisfies Record<string, FaultRow>;
