/** Faults of the users' state machines. */

import { drawing, restart, someNodes, type FaultRow } from './fault.ts';
import type { FaultyNode, FaultyWorld } from './faulty-world.ts';

/** How often the operator reads the status of a node whose machine has thrown. */
const LOOK_MS = 200;

/** Restarts the node only if its status says so. Any other node has to recover by itself. */
const attend = (world: FaultyWorld, node: FaultyNode, isRecovering: () => boolean): void => {
  if (!isRecovering()) return;
  const notices = node.isUp ? (node.node?.status().notices ?? []) : [];
  if (notices.some((notice) => notice.includes('has thrown') && notice.includes('restart the node')))
    restart(node, 'lost');
  else world.clock.setTimer(LOOK_MS, () => attend(world, node, isRecovering));
};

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
  throwingMachine: {
    does: 'the next amount operations of each state machine in memory throw after they have changed its state',
    weight: 1,
    draw: drawing(someNodes, [200, 2_000], (random) => 1 + random.below(3)),
    begin: (world, { nodes, amount }) => {
      const ends = nodes.map((nodeId) => {
        const node = world.node(nodeId);
        const { process, checkpoints } = node;
        const machines = [...checkpoints.witnesses.values()]
          .flat()
          .filter(({ inner }) => world.mayThrow(inner));
        for (const machine of machines) machine.throwsLeft = amount;
        const isRecovering = (): boolean =>
          process?.isDead === false && machines.some((machine) => machine.isRecovering);
        return () => {
          for (const machine of machines) machine.throwsLeft = 0;
          attend(world, node, isRecovering);
        };
      });
      return () => {
        for (const end of ends) end();
      };
    },
  },
} satisfies Record<string, FaultRow>;
