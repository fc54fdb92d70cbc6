/** Faults of processes. A process that dies loses everything that was not on disk. */

import { drawing, drawNodes, drawUnderWay, oneNode, oneOrTwoNodes, restart, type FaultRow } from './fault.ts';
import { nodeIdsOf } from '../cluster/shape.ts';

/**
 * The maximum number of port calls that a process has left when its death is decided: from one turn of a busy node to
 * many.
 */
const CALLS_MAX = 60;
/** The minimum time that a machine needs to fall asleep and wake up. */
const SLEEP_MIN_MS = 100;

export const processFaults = {
  crash: {
    does: 'the process dies just before its port call number amount from now (a send or a commit, for example); it restarts at the end',
    weight: 6,
    draw: (random, shape) => ({
      durationMs: random.chance(0.5) ? random.between(1, 300) : random.between(300, 6_000),
      nodes: drawNodes(random, shape, 1),
      amount: 1 + random.below(CALLS_MAX),
      underWay: drawUnderWay(random),
    }),
    begin: (world, { nodes: [nodeId = 0], amount, underWay }) => {
      const node = world.node(nodeId);
      node.dieAfter(amount, underWay);
      return () => restart(node, underWay);
    },
  },
  stop: {
    does: 'the node is closed in order, and restarted at the end',
    weight: 2,
    draw: (random, shape) => ({
      durationMs: random.between(100, 8_000),
      nodes: drawNodes(random, shape, 1),
      amount: 0,
      underWay: 'lost',
    }),
    begin: (world, { nodes: [nodeId = 0], underWay }) => {
      const node = world.node(nodeId);
      if (!node.isUp) return undefined;
      node.close();
      // A process that has not closed by now is killed.
      return () => restart(node, underWay);
    },
  },
  restartTwice: {
    does: 'the process dies and restarts, dies again just before port call number amount of its new incarnation, and restarts at the end',
    weight: 3,
    draw: (random, shape) => ({
      durationMs: random.between(20, 3_000),
      nodes: drawNodes(random, shape, 1),
      amount: 1 + random.below(CALLS_MAX),
      underWay: drawUnderWay(random),
    }),
    begin: (world, { nodes: [nodeId = 0], amount, underWay, durationMs }) => {
      const node = world.node(nodeId);
      node.crash(underWay);
      const timer = world.clock.setTimer(Math.min(10, durationMs / 2), () => {
        node.boot();
        node.dieAfter(amount, underWay);
      });
      return () => {
        timer.cancel();
        restart(node, underWay);
      };
    },
  },
  pause: {
    does: 'the process is paused',
    weight: 4,
    draw: drawing(oneOrTwoNodes, [50, 5_000]),
    begin: (world, { nodes, durationMs }) => {
      const processes = nodes.map((nodeId) => world.node(nodeId).process);
      for (const process of processes) process?.pause(durationMs);
      return () => {
        for (const process of processes) process?.resume();
      };
    },
  },
  suspend: {
    does: 'the computer sleeps: its process and its monotonic clock stop, and its uptime continues',
    weight: 3,
    draw: drawing(oneOrTwoNodes, [SLEEP_MIN_MS, 5_000]),
    begin: (world, { nodes }) => {
      const machines = nodes.map((nodeId) => world.node(nodeId));
      const fromMs = world.nowMs;
      for (const machine of machines) machine.sleep();
      const wake = (): void => {
        for (const machine of machines) machine.wake();
      };
      // A shorter sleep could be mistaken for an error in reading the uptime.
      return () => void world.clock.setTimer(Math.max(0, fromMs + SLEEP_MIN_MS - world.nowMs), wake);
    },
  },
  slow: {
    does: 'each callback of the process takes amount ms',
    weight: 2,
    draw: drawing(oneNode, [500, 4_000], (random) => random.between(0.5, 30)),
    begin: (world, { nodes: [nodeId = 0], amount }) => {
      const { process } = world.node(nodeId);
      if (process === undefined) return undefined;
      process.costMs = amount;
      return () => process.resume();
    },
  },
  powerLoss: {
    does: 'all processes die at once; at the end they restart one after the other, amount ms apart',
    weight: 3,
    draw: (random, shape) => ({
      durationMs: random.between(10, 3_000),
      nodes: drawNodes(random, shape, nodeIdsOf(shape).length),
      amount: random.chance(0.3) ? 0 : random.between(0, 800),
      underWay: drawUnderWay(random),
    }),
    begin: (world, { nodes, amount, underWay }) => {
      // Each disk keeps or loses its commits under way independently of the others.
      for (const nodeId of nodes) {
        world.node(nodeId).crash(world.random.chance(0.5) ? underWay : 'lost');
      }
      return () => {
        for (const [index, nodeId] of nodes.entries()) {
          world.clock.setTimer(index * amount, () => world.node(nodeId).boot());
        }
      };
    },
  },
} satisfies Record<string, FaultRow>;
