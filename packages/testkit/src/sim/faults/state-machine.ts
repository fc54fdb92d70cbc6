/** Faults of the users' state machines. */

import { drawing, someNodes, type FaultRow } from './fault.ts';

export const machineFaults = {
  slowMachine: {
    does: 'each operation and query of a state machine holds the thread for amount ms',
    weight: 1,
    draw: drawing(someNodes, [500, 4_000], (random) => random.between(1, 12)),
    begin: (world, { nodes, amount }) => {
      const processes = nodes.flatMap((nodeId) => world.node(nodeId).process ?? []);
      for (const process of processes) process.machineMs = amount;
      return () => {
        for (const process of processes) process.machineMs = 0;
      };
    },
  },
  laggingMachine: {
    does: 'each operation of a state machine waits amount ms for a store of its own, so that the machine falls behind its log',
    weight: 1,
    draw: drawing(someNodes, [2_000, 15_000], (random) => random.between(20, 200)),
    begin: (world, { nodes, amount }) => {
      const processes = nodes.flatMap((nodeId) => world.node(nodeId).process ?? []);
      for (const process of processes) process.machineWaitMs = amount;
      return () => {
        for (const process of processes) process.machineWaitMs = 0;
      };
    },
  },
} satisfies Record<string, FaultRow>;
