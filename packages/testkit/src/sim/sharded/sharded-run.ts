/** What a run of a user's `StateMachine`s does for a service on several groups: backups, moves, and the checks of both. */

import { slotOfKey } from '@gaios/handles/internal';
import { isSnapshotMachine, type StateMachine } from '@gaios/sm-base';
import { SeededRandom } from '../../ports/seeded-random.ts';
import type { PlannedOperation } from '../cluster/clients.ts';
import type { Phase } from '../cluster/phase.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { textOfResult } from '../cluster/watcher.ts';
import type { ClientCall, Workload } from '../workload/workload.ts';
import { Backups } from './backups.ts';
import type { CopyParts } from './copy.ts';
import { historyOf, type Cut } from './history.ts';
import { checkInvariant } from './invariant.ts';
import { checkIsolation, type IsolationParts } from './isolation.ts';
import { everyGroupMoves, movesEnd, oneMoreBackup, tasksRest } from './phases.ts';
import type { ShardedWorld } from './sharded-world.ts';

export interface ShardedParts extends CopyParts {
  readonly world: ShardedWorld;
  readonly workload: Workload;
  readonly hasMoves: boolean;
}

/** At most so many backups are begun during the faults, since each is restored in the end. */
const BACKUPS = 12;

export class ShardedRun {
  readonly #parts: ShardedParts;
  readonly #backups: Backups;
  readonly #smIds = new Set<number>();
  #offersCheckpoints = true;

  constructor(parts: ShardedParts) {
    this.#parts = parts;
    this.#backups = new Backups(parts.world.watcher);
  }

  get counts(): { readonly backups?: number; readonly slotMoves?: number } {
    return {
      ...(this.#parts.workload.invariant !== undefined && { backups: this.#backups.made.length }),
      ...(this.#parts.world.routes.movable.size > 0 && { slotMoves: this.#parts.world.slotMover.moved }),
    };
  }

  /** Call for each object that a node gets. */
  add(machine: StateMachine): void {
    this.#parts.world.routes.add(machine);
    this.#smIds.add(machine.smId);
    this.#offersCheckpoints &&= isSnapshotMachine(machine) || machine.getCheckpointState !== undefined;
  }

  scheduleBackups(seed: number, simulatedMs: number): void {
    const { world, workload } = this.#parts;
    if (workload.invariant === undefined) return;
    const random = new SeededRandom(seed + 3).fork();
    for (let left = BACKUPS; left > 0; left--)
      world.clock.setTimer(random.between(0, simulatedMs), () => {
        if (this.#offersCheckpoints) this.#backups.begin(random.pick(world.living));
      });
  }

  /** They follow the recovery. */
  phases(lastIndex: number, call: (planned: PlannedOperation, at: SimNode) => void): Phase[] {
    const { world, workload, hasMoves } = this.#parts;
    const moves = hasMoves && world.routes.movable.size > 0 && world.groupCount > 1;
    const backsUp = workload.invariant !== undefined && this.#offersCheckpoints;
    return [
      ...(moves ? [everyGroupMoves(world, lastIndex, call)] : []),
      ...(backsUp ? [oneMoreBackup(world, this.#backups)] : []),
      ...(moves ? [movesEnd(world)] : []),
    ];
  }

  /** They follow the last power failure. */
  get lastPhases(): Phase[] {
    const { world, workload, hasMoves } = this.#parts;
    return [...(hasMoves ? [movesEnd(world)] : []), ...(workload.started ? [tasksRest(world)] : [])];
  }

  /** @throws SimViolation */
  async check(calls: readonly ClientCall[]): Promise<void> {
    const { world, workload } = this.#parts;
    const { routes } = world;
    if (workload.invariant === undefined && routes.movable.size === 0) return;
    const history = wholeHistory(world, [...this.#smIds]);
    for (const smId of routes.movable) {
      const groups = routes.groupsOf(smId);
      for (const [groupIdx, instances] of history.entries()) {
        if (instances.at(-1)?.slots.has(smId) !== true) continue;
        const queries = queriesIn(calls, { groupIdx, smId, groups });
        await checkIsolation({ ...this.#parts, groupIdx, smId, groups, instances, queries });
      }
    }
    if (workload.invariant === undefined) return;
    const parts = { ...this.#parts, routes };
    await checkInvariant(parts, history, false);
    for (const backup of this.#backups.made) {
      const cut = history.map((instances, groupIdx) => instances.slice(0, backup.get(groupIdx) ?? 0));
      await checkInvariant(parts, cut, true);
    }
  }
}

/** All that any replica has executed. A disk may not have recorded yet that the last instances are chosen. */
export const wholeHistory = ({ living, watcher: { logs } }: ShardedWorld, smIds: readonly number[]): Cut => {
  for (const [groupIdx, log] of logs.entries())
    for (const node of living) {
      const executedUpTo = node.position(groupIdx)?.executedUpTo ?? 0;
      if (executedUpTo > log.length) log.executing(node.nodeId, node.disk.storageId, executedUpTo);
    }
  return historyOf(logs, smIds);
};

/** The different queries that the workload has sent to a group. */
const queriesIn = (
  calls: readonly ClientCall[],
  { groupIdx, smId, groups }: Pick<IsolationParts, 'groupIdx' | 'smId' | 'groups'>,
): IsolationParts['queries'] => {
  const queries = new Map<string, IsolationParts['queries'][number]>();
  for (const { operation, ...call } of calls) {
    if (operation.kind !== 'read' || operation.barrier === true || operation.key === undefined) continue;
    if (call.groupIdx !== groupIdx || operation.smId !== smId || call.refused) continue;
    const [slot, { query }] = [slotOfKey(operation.key, groups), operation];
    queries.set(`${slot} ${textOfResult(query)}`, { slot, query });
  }
  return [...queries.values()];
};
