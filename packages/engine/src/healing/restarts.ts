/**
 * Restores a machine that has lost its state, as a restart of the node would: the machine loads a checkpoint, and
 * executes the log from there. The replica goes on voting meanwhile. There are two cases. A machine whose thread has
 * ended begins with a new object. A machine that has thrown halfway through an operation is called dirty. It keeps its
 * object, so only a load can replace its state.
 */

import { needsReplay } from '@gaios/checkpoint';
import {
  CLOSE_GROUP,
  GaiosError,
  OPEN_GROUP,
  type Slices,
  type StateContext,
  type StateMachine,
} from '@gaios/sm-base';
import { thrownBy, checkpointInstanceOf, classInWords, watchLoss } from '../api/machine-results.ts';
import type { GroupCheckpoints } from '../checkpoints/group-checkpoints.ts';
import type { CheckpointedGroup } from '../checkpoints/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { LocalCheckpoint } from '../execution/installation.ts';
import type { Rebuilder } from '../execution/types.ts';
import { delay } from '../util/deadlines.ts';
import { InitialStates } from './initial-states.ts';
import { rebuild } from './rebuild.ts';

/**
 * The bounds of the delay before each attempt. The delay doubles as long as the group makes no progress between
 * attempts.
 */
const PAUSE_MIN_MS = 100;
const PAUSE_MAX_MS = 5_000;

/** Thrown if there is neither a checkpoint nor an initial snapshot from which a dirty machine could be rebuilt. */
class NoState extends Error {}

export interface RestartsParts {
  readonly node: NodeContext;
  readonly group: CheckpointedGroup;
  readonly checkpoints: Pick<GroupCheckpoints, 'withUsable' | 'creation' | 'replay'> | undefined;
}

/**
 * The two possible endings of the notice about a machine that stays dirty. They give the reason, and say what helps.
 */
const NO_STATE =
  'this node has no checkpoint from which to rebuild it. Remove the cause, and restart the node. If the class never throws after it has changed its state, give it `static atomicExecute = true`';
const NOT_YET = 'it could not be rebuilt yet. The log has the error, and the node keeps trying';

export class MachineRestarts implements Rebuilder {
  readonly #parts: RestartsParts;
  readonly #initial: InitialStates;
  /** The notice that says why the last rebuild of a dirty machine has failed. */
  #obstacle: string | undefined;
  readonly #lost = new Set<StateMachine>();
  #isWorking = false;
  #pauseMs = PAUSE_MIN_MS;
  /** How far the group had executed at the last attempt. */
  #lastAt = -1;
  #stopped = false;

  constructor(parts: RestartsParts) {
    this.#parts = parts;
    this.#initial = new InitialStates(parts.node, parts.group);
    parts.group.executor.rebuilder = this;
    for (const machine of parts.group.machines.users()) watchLoss(machine, () => this.#lose(machine));
  }

  /** A line for the status. */
  get notice(): string | undefined {
    return this.#parts.group.executor.isDirty ? this.#obstacle : undefined;
  }

  stop(): void {
    this.#stopped = true;
  }

  get #isOver(): boolean {
    return this.#stopped || this.#parts.group.isStopped;
  }

  // ---------------------------------------------------------------- after a throw

  beforeFirst(machine: StateMachine, at: StateContext): void {
    this.#initial.keep(machine, at);
  }

  /**
   * Called when a machine has thrown. Aborts any checkpoint under way, since it might otherwise copy the files of the
   * dirty machine.
   */
  threw(): void {
    this.#obstacle = undefined;
    this.#parts.checkpoints?.creation.abort();
  }

  async rebuild(dirty: StateMachine): Promise<boolean> {
    // Leave a machine whose thread has ended to `#work`, which gives it a new object. That may be why it has thrown.
    if (this.#lost.has(dirty)) return false;
    try {
      await this.#rebuild(dirty);
      const facts = { groupIdx: this.#parts.group.groupIdx, smId: dirty.smId };
      this.#parts.node.telemetry.log('info', 'a state machine was rebuilt after it had thrown', facts);
      return true;
    } catch (error) {
      if (!this.#isOver) this.#cannotRebuild(dirty, error);
      return false;
    }
  }

  async #rebuild(dirty: StateMachine): Promise<void> {
    const { group, checkpoints } = this.#parts;
    await checkpoints?.creation.release();
    if (!needsReplay(dirty)) return void (await this.#replay(dirty, 'dirty'));
    // A load also replaces the separate state that `executeForCheckpoint` builds. So restart the replay for
    // checkpoints, and rebuild all machines that use it.
    await checkpoints?.replay.stop();
    let start: LocalCheckpoint | undefined;
    for (const machine of group.machines.users().filter(needsReplay))
      if (machine === dirty || group.executor.lastOperationOf(machine.smId) !== undefined)
        start = await this.#replay(machine, 'dirty');
    checkpoints?.replay.begin(start);
  }

  #cannotRebuild(machine: StateMachine, error: unknown): void {
    const { node, group } = this.#parts;
    const { groupIdx } = group;
    const hasNoState = error instanceof NoState;
    const obstacle = `group ${groupIdx}: ${classInWords(machine)} has thrown, and may have kept a part of that operation, but ${hasNoState ? NO_STATE : NOT_YET}`;
    if (obstacle !== this.#obstacle)
      node.telemetry.log('error', obstacle, { groupIdx, smId: machine.smId, ...(!hasNoState && { error }) });
    this.#obstacle = obstacle;
  }

  // ---------------------------------------------------------------- after the end of a thread

  #lose(machine: StateMachine): void {
    this.#lost.add(machine);
    if (!this.#isWorking) void this.#work();
  }

  async #work(): Promise<void> {
    const { node, group } = this.#parts;
    const { executor, installations } = group;
    this.#isWorking = true;
    while (this.#lost.size > 0) {
      const isStuck = executor.executedUpTo === this.#lastAt;
      this.#pauseMs = isStuck ? Math.min(PAUSE_MAX_MS, 2 * this.#pauseMs) : PAUSE_MIN_MS;
      await delay(node, this.#pauseMs);
      while (!this.#isOver && executor.isRestoring) await delay(node, PAUSE_MIN_MS);
      if (this.#isOver) return;
      this.#lastAt = executor.executedUpTo;
      // Run the restart as a restore of the executor, so that nothing is executed or loaded at the same time.
      await installations.begin(this.#restartAll());
    }
    this.#isWorking = false;
  }

  /** Restarts the machines whose thread has ended. Never rejects. */
  async #restartAll(): Promise<undefined> {
    const { node, group, checkpoints } = this.#parts;
    await Promise.all([
      group.executor.whenIdle(),
      checkpoints?.creation.release(),
      checkpoints?.replay.stop(),
    ]);
    for (const machine of Array.from(this.#lost)) {
      this.#lost.delete(machine);
      try {
        if (!this.#isOver) await this.#restart(machine);
      } catch (error) {
        await this.#failed(machine, error);
        return undefined;
      }
    }
    node.telemetry.log('info', 'the machines of a group run again', { groupIdx: group.groupIdx });
    return undefined;
  }

  /**
   * Handles a failed restart by closing the machine, which may be half rebuilt. Once closed, it refuses all calls, and
   * the next attempt begins with a new object.
   */
  async #failed(machine: StateMachine, error: unknown): Promise<void> {
    const { node, group } = this.#parts;
    const facts = { groupIdx: group.groupIdx, smId: machine.smId };
    if (this.#isOver) return;
    // Stop the group if the log lacks values, since no further attempt would find them.
    if (error instanceof GaiosError && error.code === 'STORAGE_DAMAGED')
      return group.stop(thrownBy(machine, error));
    this.#lost.add(machine);
    node.telemetry.log('error', 'a machine could not be started again; the node keeps trying', {
      error,
      ...facts,
    });
    try {
      await machine[CLOSE_GROUP]?.(group.groupIdx);
    } catch (cause) {
      node.telemetry.log('error', 'a state machine could not be closed', { error: cause, ...facts });
    }
  }

  async #restart(machine: StateMachine): Promise<void> {
    const { group, checkpoints } = this.#parts;
    const { executor, groupIdx } = group;
    await machine[OPEN_GROUP]?.(groupIdx);
    const start = await this.#replay(machine, 'opened');
    executor.machineAdded(machine);
    if (this.#lost.size === 0 && !executor.lacksLog) checkpoints?.replay.begin(start);
  }

  // ---------------------------------------------------------------- both

  /**
   * Rebuilds a machine up to the next operation of its group, and resolves with the checkpoint from which it began. A
   * machine that was just `opened` keeps its own state, unless the checkpoint is newer.
   */
  async #replay(machine: StateMachine, state: 'opened' | 'dirty'): Promise<LocalCheckpoint | undefined> {
    const { node, group, checkpoints } = this.#parts;
    const { executor, groupIdx } = group;
    const reached = (): void => {
      if (this.#isOver) throw new GaiosError('CLOSED');
    };
    let start: LocalCheckpoint | undefined;
    const replay = (from?: LocalCheckpoint): Promise<void> =>
      executor.inSlices(async (slices) => {
        start = from;
        if (state === 'dirty') await this.#emptyUnlessLoaded(machine, from, slices);
        const containsUpTo = state === 'dirty' ? 0 : checkpointInstanceOf(machine, groupIdx);
        await rebuild({ self: node.self, group, machine, reached, containsUpTo, slices }, from);
      });
    if ((await checkpoints?.withUsable(replay)) !== true) await replay();
    return start;
  }

  /**
   * Resets a dirty machine to its initial state, unless the checkpoint will replace its state. A checkpoint does not
   * contain a machine whose first operation came later.
   */
  async #emptyUnlessLoaded(
    machine: StateMachine,
    from: LocalCheckpoint | undefined,
    slices: Slices,
  ): Promise<void> {
    if (from?.loads.find(({ smId }) => smId === machine.smId)?.load !== undefined) return;
    const hasLog = from !== undefined || this.#parts.group.view.minChosen <= 1;
    if (!hasLog || !(await this.#initial.load(machine, slices))) throw new NoState();
  }
}
