/**
 * Heals a machine whose own files are damaged (docs/recovery.md, "A disk is damaged"). An error only suggests damage,
 * since a read may fail temporarily. So the files are examined first, while the replica goes on serving. If they are
 * damaged, the replica stops, sets them aside, and rebuilds the machine from this node's checkpoint and log. If that is
 * impossible, it loads the state of another node.
 */

import { TIMEOUTS } from '@gaios/checkpoint/internal';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import { examinerOf, type SetAside } from '@gaios/sm-base/internal';
import type { GroupCheckpoints } from '../checkpoints/group-checkpoints.ts';
import { markerOf } from '../checkpoints/marker.ts';
import type { CheckpointedGroup } from '../checkpoints/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import { serves } from '../execution/condition.ts';
import type { LocalCheckpoint } from '../execution/installation.ts';
import { delay } from '../util/deadlines.ts';
import { reasonOf } from '../util/errors.ts';
import { rebuild } from './rebuild.ts';

/**
 * The delay between two attempts while the disk fails. It is also the shortest pause before the next examination, after
 * one has found no damage.
 */
const RETRY_MS = TIMEOUTS.pollMs;
/**
 * Limits the pause between examinations, as a multiple of the time that one takes. The pause doubles after each
 * examination that finds nothing, because the user's SQL can raise false alarms all the time.
 */
const REST_FACTOR_MAX = 64;
/** The codes of errors that may be temporary, so that the step is retried. */
const PASSING: readonly string[] = ['STORAGE_IO', 'STORAGE_FULL', 'STORAGE_LOCKED', 'UNAVAILABLE'];

export interface HealingParts {
  readonly node: NodeContext;
  readonly group: CheckpointedGroup;
  /** The group's checkpoints, or undefined if this node keeps none. */
  readonly checkpoints: Pick<GroupCheckpoints, 'withUsable' | 'onDamaged' | 'creation'> | undefined;
  readonly setAside: (smId: number, setAside: SetAside) => void;
}

export class GroupHealing {
  readonly #parts: HealingParts;
  /** The machines that have shown a sign of damage since their last examination began. */
  readonly #suspects = new Set<StateMachine>();
  /**
   * The machines whose damage needs no examination, since a hash has already shown it. Each has a description of the
   * damage.
   */
  readonly #proven = new Map<StateMachine, string>();
  #isWorking = false;
  #falseAlarms = 0;
  #restsUntilMs = -Infinity;
  /** Why the current step of the healing keeps failing, as a message for the status. */
  #obstacle: string | undefined;
  #stopped = false;

  constructor(parts: HealingParts) {
    this.#parts = parts;
    for (const machine of parts.group.machines.users()) this.watch(machine);
    if (parts.checkpoints === undefined) return;
    parts.checkpoints.onDamaged = (smId) => this.#checkpointDamaged(smId);
    parts.checkpoints.creation.onDamaged = (smId, damage) => this.#checkpointDamaged(smId, damage);
  }

  get notice(): string | undefined {
    return this.#obstacle;
  }

  /** Whether the group is serving on this node, which implies that all its machines have their state. */
  get isRunning(): boolean {
    const { condition, state } = this.#parts.group;
    return state.state === 'running' && serves(condition.now);
  }

  watch(machine: StateMachine): void {
    examinerOf(machine, this.#parts.group.groupIdx)?.watch(() => this.#suspect(machine));
  }

  /**
   * Has a machine examined at once, because its files in a checkpoint are damaged, so its own files probably are, too.
   */
  #checkpointDamaged(smId: number, proven?: string): void {
    const machine = this.#parts.group.machines.get(smId);
    this.#restsUntilMs = -Infinity;
    if (machine === undefined) return;
    if (proven !== undefined) this.#proven.set(machine, proven);
    this.#suspect(machine);
  }

  stop(): void {
    this.#stopped = true;
  }

  get #isOver(): boolean {
    return this.#stopped || this.#parts.group.isStopped;
  }

  #suspect(machine: StateMachine): void {
    this.#suspects.add(machine);
    if (this.#isWorking) return;
    this.#isWorking = true;
    this.#work().catch((error: unknown) => {
      if (!this.#isOver) this.#parts.group.stop(error);
    });
  }

  async #work(): Promise<void> {
    const { node, group } = this.#parts;
    // Yield first, because the sign of damage was reported from within a call of the machine.
    await delay(node, 0);
    for (const machine of this.#suspects) {
      while (!this.#isOver && (group.executor.isRestoring || node.clock.monotonicMs() < this.#restsUntilMs))
        await delay(node, RETRY_MS / 10);
      this.#suspects.delete(machine);
      const proven = this.#proven.get(machine);
      this.#proven.delete(machine);
      // Skip the examination if the replica has stopped, since it is about to get another state. If it keeps this
      // state, the damage will show again.
      if (this.#isOver || !serves(group.condition.now)) continue;
      const damage = await this.#examine(machine, proven);
      if (damage !== undefined) await this.#heal(machine, damage);
    }
    this.#isWorking = false;
  }

  async #examine(machine: StateMachine, proven: string | undefined): Promise<string | undefined> {
    const { node, group } = this.#parts;
    const { condition, groupIdx } = group;
    const beganMs = node.clock.monotonicMs();
    condition.handle({ kind: 'sign' });
    const damage = await this.#patiently(
      `machine ${machine.smId} may be damaged, but cannot be examined`,
      'unchecked',
      async () => proven ?? examinerOf(machine, groupIdx)?.examine(),
    ).catch(() => undefined);
    if (damage !== undefined) return damage;
    condition.handle({ kind: 'examined', isDamaged: false });
    const nowMs = node.clock.monotonicMs();
    const factor = Math.min(REST_FACTOR_MAX, 2 ** this.#falseAlarms++);
    this.#restsUntilMs = nowMs + factor * Math.max(RETRY_MS, nowMs - beganMs);
    return undefined;
  }

  async #heal(machine: StateMachine, damage: string): Promise<void> {
    const { node, group } = this.#parts;
    const { condition, executor, installations, groupIdx } = group;
    const facts = { groupIdx, smId: machine.smId };
    const stop = (): Promise<void> | undefined => {
      if (condition.now.kind !== 'unchecked' || this.#isOver) return undefined;
      const error = new GaiosError('STORAGE_DAMAGED', damage, { facts });
      condition.stop({ kind: 'examined', isDamaged: true }, executor.executedUpTo + 1, error);
      this.#falseAlarms = 0;
      // Run the rebuild as a restore of the executor, so that no checkpoint of another node is loaded at the same time.
      return installations.begin(this.#replace(machine, damage).then(() => undefined));
    };
    // Stop the replica only between operations and outside a restore. An operation under way would undo the stop when
    // it succeeds, and a restore ends the condition `unchecked`.
    while (!this.#isOver && (!executor.idle || executor.isRestoring)) {
      const stopped = executor.isRestoring
        ? undefined
        : await executor.between(() => [stop()]).catch(() => undefined);
      if (stopped !== undefined) return stopped[0];
      await delay(node, RETRY_MS / 10);
    }
    return stop();
  }

  /** Sets a damaged machine's files aside, and rebuilds the machine. Never rejects. */
  async #replace(machine: StateMachine, damage: string): Promise<void> {
    const { group, setAside, node } = this.#parts;
    const { condition, executor, audit, groupIdx } = group;
    const { smId } = machine;
    let isSetAside = false;
    try {
      await this.#parts.checkpoints?.creation.release();
      if (this.#isOver) return;
      if (machine.setAsideGroup === undefined) throw new Error('the machine has no setAsideGroup');
      await this.#patiently(`machine ${smId} is damaged, and cannot be rebuilt yet`, 'damaged', async () => {
        if (!isSetAside) setAside(smId, { damage, keptIn: (await machine.setAsideGroup?.(groupIdx)) ?? '' });
        isSetAside = true;
        await this.#rebuild(machine).finally(() => this.#isOver || executor.machineAdded(machine));
      });
      if (this.#isOver || condition.now.kind !== 'damaged') return;
      // Reset the comparison of replicas, since the outcomes of the replayed operations belong to rounds of comparison
      // that are over.
      audit.comparison.restored();
      this.#suspects.delete(machine);
      this.#proven.delete(machine);
      condition.handle({ kind: 'rebuilt', succeeded: true });
      node.telemetry.log('info', 'a damaged machine was rebuilt', { groupIdx, smId });
    } catch (cause) {
      if (this.#isOver || condition.now.kind !== 'damaged') return;
      const detail = `${damage}, and this node cannot rebuild it (${reasonOf(cause)})`;
      const error = new GaiosError('STORAGE_DAMAGED', detail, { facts: { groupIdx, smId }, cause });
      condition.stop({ kind: 'rebuilt', succeeded: false }, executor.executedUpTo + 1, error);
      void this.#askForCheckpoint();
    }
  }

  async #rebuild(machine: StateMachine): Promise<void> {
    const { node, group, checkpoints } = this.#parts;
    const { executor, condition, groupIdx } = group;
    const replay = async (from?: LocalCheckpoint): Promise<void> => {
      const first = from?.base.instanceId ?? 0;
      let done = 0;
      const reached = (instanceId: number): void => {
        if (condition.now.kind !== 'damaged') throw new GaiosError('ABORTED');
        done = instanceId - first;
      };
      const total = executor.executedUpTo - first;
      const ended = node.longOperations.begin({ kind: 'replay', groupIdx }, () =>
        done > 0 ? { done, total } : { done },
      );
      await executor
        .inSlices((slices) => rebuild({ self: node.self, group, machine, slices, reached }, from))
        .finally(ended);
    };
    if ((await checkpoints?.withUsable(replay)) === true) return;
    if (group.view.minChosen > 1)
      throw new GaiosError('CHECKPOINT_NOT_FOUND', 'it has no sound checkpoint from which its log continues');
    await replay();
  }

  /**
   * Proposes markers until the group has a checkpoint that this replica can load. Only a checkpoint beyond what this
   * replica has executed can be loaded, and an idle group would make none.
   */
  async #askForCheckpoint(): Promise<void> {
    const { node, group } = this.#parts;
    const { condition, executor, proposals } = group;
    while (!this.#isOver && condition.now.kind === 'loading' && group.members.length > 1) {
      if (group.view.chosenUpTo > executor.executedUpTo) return;
      proposals
        .propose(markerOf({ kind: 'take' }), { timeoutMs: RETRY_MS, waitForRoom: true }, true)
        .catch(() => {});
      await delay(node, RETRY_MS);
    }
  }

  /** Repeats a step for as long as the disk is full or fails, and the replica is in this condition. */
  async #patiently<T>(what: string, kind: 'unchecked' | 'damaged', step: () => Promise<T>): Promise<T> {
    const { node, group } = this.#parts;
    try {
      for (;;) {
        try {
          return await step();
        } catch (error) {
          const mayPass = error instanceof GaiosError && PASSING.includes(error.code);
          if (!mayPass || this.#isOver || group.condition.now.kind !== kind) throw error;
          const obstacle = `group ${group.groupIdx}: ${what}: ${reasonOf(error)}. Free some space, or replace the disk (docs/recovery.md)`;
          if (this.#obstacle === undefined) node.telemetry.log('error', obstacle, { error });
          this.#obstacle = obstacle;
        }
        await delay(node, RETRY_MS);
      }
    } finally {
      this.#obstacle = undefined;
    }
  }
}
