/** What the checker of the agreed time needs to know about a simulated cluster. */

import { votersIn, type FaultyWorld, type SimNode, type Watcher } from '@gaios/testkit-base/internal';
import { isRight, type ClockErrors, type TimeFacts } from './checkers/time.ts';

interface World extends FaultyWorld {
  readonly nodes: readonly SimNode[];
  node(nodeId: number): SimNode;
  readonly watcher: Pick<Watcher, 'logs'>;
  readonly pace: { readonly supportMs: number };
}

/** Nodes that have been undisturbed for this many heartbeats have compared their clocks. */
const CALM_HEARTBEATS = 6;

/** A node forgets the agreed reading when it restarts or sleeps. */
const memoryOf = ({ incarnation, machineClock }: SimNode): string => `${incarnation} ${machineClock.sleeps}`;

export const timeFacts = (world: World, maxClockSkewMs: number): TimeFacts => {
  const errorsOf = (nodeId: number): ClockErrors => {
    const { furthestAheadMs, furthestBehindMs } = world.node(nodeId).machineClock;
    return { aheadMs: furthestAheadMs, behindMs: furthestBehindMs };
  };
  /** The memories that hold an agreed reading. */
  const remembering = new Set<string>();
  let calm = { state: '', sinceMs: 0 };

  const isCalm = (running: readonly SimNode[]): boolean =>
    !world.links.isDisturbed &&
    running.every(
      (a) => a.isSound && running.every((b) => a === b || world.links.isClear(a.nodeId, b.nodeId)),
    ) &&
    2 * running.filter(({ nodeId }) => isRight(errorsOf(nodeId), maxClockSkewMs)).length > world.voters;

  return {
    maxClockSkewMs,
    trueMs: () => world.clock.wallMs(),
    reportAgeMaxMs: () => world.pace.supportMs,
    sides: () => {
      const later = world.watcher.logs.flatMap(({ applied }) =>
        applied.map(({ after }) => votersIn(after.members)),
      );
      return [world.nodeIds.slice(0, world.voters), ...later].map((side) => side.map(errorsOf));
    },
    mayGuess: () => {
      // A node may not know yet whose clocks count.
      if (world.changes) return true;
      const voters = world.nodes.slice(0, world.voters);
      const running = voters.filter(({ isUp }) => isUp);
      const state = `${world.links.version} ${running.map(memoryOf).join()}`;
      if (state !== calm.state || !isCalm(running)) calm = { state, sinceMs: world.nowMs };
      if (world.nowMs - calm.sinceMs >= CALM_HEARTBEATS * world.heartbeatMs)
        for (const node of running) remembering.add(memoryOf(node));
      return 2 * voters.filter((node) => !remembering.has(memoryOf(node))).length > world.voters;
    },
  };
};
