/** Faults of the users' state machines. */

import { drawNodes, type FaultRow } from './fault.ts';
import { nodeIdsOf } from '../cluster/shape.ts';

export const machineFaults = {
  slowMachine: {
    does: 'each operation and query of a state machine holds the thread for amount ms',
    weight: 1,
    draw: (random, shape) => ({
      durationMs: random.between(500, 4_000),
      nodes: drawNodes(random, shape, 1 + random.below(nodeIdsOf(shape).length)),
      amount: random.between(1, 12),
    }),
    begin: (world, { nodes, amount }) => {
      const processes = nodes.flatMap((nodeId) => world.node(nodeId).process ?? []);
      for (const process of processes) process.machineMs = amount;
      return () => {
        for (const process of processes) process.machineMs = 0;
      };
    },
  },
} satisfies Record<string, FaultRow>;
