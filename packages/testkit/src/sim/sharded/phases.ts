/** What a run of a sharded service does after its faults, so that the last checks have something to look at. */

import type { SlotRow } from '@gaios/engine/internal';
import { DROP_ADVICE } from '../cluster/drops.ts';
import type { PlannedOperation } from '../cluster/clients.ts';
import type { Phase } from '../cluster/phase.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Slot } from '../cluster/slot-mover.ts';
import type { Backups } from './backups.ts';
import type { ShardedWorld } from './sharded-world.ts';

const PAUSE_MS = 5_000;
const TIMEOUT_MS = 10_000;
/** How many calls follow the last move, for each group. */
const CALLS_AFTER = 10;
/** For how long nothing must be executed, and for how long that is waited for, ms. */
const QUIET_MS = 5_000;
const QUIET_WITHIN_MS = 60_000;

/** One after the other of the nodes that can ask for anything. */
const inTurn = ({ living, roster }: ShardedWorld, turn: number): SimNode | undefined => {
  const able = living.filter((node) => node.isUp && roster.isBound(node, 0));
  return able[turn % able.length];
};

const rowsIn = ({ living }: ShardedWorld, groupIdx: number, smId: number): [slot: number, row: SlotRow][] => {
  const positions = living.flatMap((node) => node.position(groupIdx) ?? []);
  const [furthest] = positions.toSorted((a, b) => b.executedUpTo - a.executedUpTo);
  return [...(furthest?.slots.get(smId) ?? [])];
};

/** A class gets `context.slot` only after the first move of its group. So each group in use has one, and then more calls. */
export const everyGroupMoves = (
  world: ShardedWorld,
  lastIndex: number,
  call: (planned: PlannedOperation, at: SimNode) => void,
): Phase => {
  const { slotMover, routes, groupCount } = world;
  let [turn, calls] = [0, 0];
  let asked: SimNode['process'];
  const unmoved = (): Slot | undefined =>
    calls > 0
      ? undefined
      : slotMover.used.find(
          ({ smId, slot }) =>
            slotMover.moved === 0 || rowsIn(world, slot % routes.groupsOf(smId), smId).length === 0,
        );
  const lacks = (): string | undefined => {
    const slot = unmoved();
    if (slot !== undefined)
      return `slot ${slot.slot} of machine ${slot.smId} does not move: ${slotMover.lastError}`;
    return calls < CALLS_AFTER * groupCount ? 'too few calls have followed the moves' : undefined;
  };
  const goOn = (): void => {
    const [at, slot] = [inTurn(world, ++turn), unmoved()];
    if (at === undefined || asked?.isDead === false) return;
    if (slot !== undefined) {
      if (slotMover.move(at, slot, turn, PAUSE_MS, () => (asked = undefined))) asked = at.process;
      return;
    }
    // Each value of a run is different, and the phases before may have used the next indexes.
    const planned = { atMs: world.nowMs, nodeId: at.nodeId, index: lastIndex + 20_000 + ++calls };
    call({ ...planned, groupIdx: calls % groupCount, timeoutMs: TIMEOUT_MS, abortMs: 0 }, at);
  };
  return { name: 'every group moves a slot', check: 'slot', lacks, goOn };
};

export const movesEnd = (world: ShardedWorld): Phase => ({
  name: 'all moves must end',
  check: 'slot',
  lacks: () => {
    for (const smId of world.routes.movable)
      for (let groupIdx = 0; groupIdx < world.groupCount; groupIdx++)
        for (const [slot, { state }] of rowsIn(world, groupIdx, smId)) {
          const open = `slot ${slot} of machine ${smId} stays "${state}" in group ${groupIdx}`;
          if (state === 'dropping') return `${open}. ${DROP_ADVICE}`;
          if (state !== 'owned' && state !== 'gone') return open;
        }
    return undefined;
  },
});

export const oneMoreBackup = (world: ShardedWorld, backups: Backups): Phase => {
  let [before, turn] = [0, 0];
  return {
    name: 'a node makes a backup',
    check: 'backup',
    begin: () => void (before = backups.made.length),
    lacks: () => (backups.made.length > before ? undefined : `no backup succeeds: ${backups.lastError}`),
    goOn: () => {
      const at = inTurn(world, ++turn);
      if (at !== undefined) backups.begin(at);
    },
  };
};

/** Tasks that write for ever are no fault, so the wait just ends. */
export const tasksRest = (world: ShardedWorld): Phase => {
  const { logs, operations } = world.watcher;
  let [beganMs, sinceMs, count] = [0, 0, -1];
  return {
    name: 'the tasks of the nodes finish their work',
    begin: () => void (beganMs = world.nowMs),
    lacks: () => {
      const executed = logs.reduce((sum, _, groupIdx) => sum + operations.count(groupIdx), 0);
      if (executed !== count) [count, sinceMs] = [executed, world.nowMs];
      return world.nowMs < Math.min(sinceMs + QUIET_MS, beganMs + QUIET_WITHIN_MS)
        ? 'they still write'
        : undefined;
    },
  };
};
