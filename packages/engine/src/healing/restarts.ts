/**
 * Brings back a machine whose thread has ended, as a restart of the node would: the machine is opened again, loads a
 * checkpoint if its own state is older, and executes the log from there. The replica goes on voting meanwhile.
 */

import { CLOSE_GROUP, GaiosError, OPEN_GROUP, type StateMachine } from '@gaios/sm-base';
import { checkpointInstanceOf, watchLoss } from '../api/machine-results.ts';
import type { GroupCheckpoints } from '../checkpoints/group-checkpoints.ts';
import type { CheckpointedGroup } from '../checkpoints/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { LocalCheckpoint } from '../execution/installation.ts';
import { delay } from '../util/deadlines.ts';
import { rebuild } from './rebuild.ts';

/** The pause before each attempt. It doubles while the group gets no further. */
const PAUSE_MIN_MS = 100;
const PAUSE_MAX_MS = 5_000;

export interface RestartsParts {
  readonly node: NodeContext;
  readonly group: CheckpointedGroup;
  readonly checkpoints: Pick<GroupCheckpoints, 'withUsable' | 'creation' | 'replay'> | undefined;
}

export class MachineRestarts {
  readonly #parts: RestartsParts;
  readonly #lost = new Set<StateMachine>();
  #isWorking = false;
  #pauseMs = PAUSE_MIN_MS;
  /** How far the group had executed at the last attempt. */
  #lastAt = -1;
  #stopped = false;

  constructor(parts: RestartsParts) {
    this.#parts = parts;
    for (const machine of parts.group.machines.users()) watchLoss(machine, () => this.#lose(machine));
  }

  stop(): void {
    this.#stopped = true;
  }

  get #isOver(): boolean {
    return this.#stopped || this.#parts.group.isStopped;
  }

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
      // As a restore, so that nothing is executed or loaded at the same time.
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

  /** The machine may be half rebuilt. Once it is closed, it refuses all calls, and the next attempt begins with a new object. */
  async #failed(machine: StateMachine, error: unknown): Promise<void> {
    const { node, group } = this.#parts;
    const facts = { groupIdx: group.groupIdx, smId: machine.smId };
    if (this.#isOver) return;
    // No attempt would find the values that the log lacks.
    if (error instanceof GaiosError && error.code === 'STORAGE_DAMAGED') return group.stop(error);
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
    const { node, group, checkpoints } = this.#parts;
    const { executor, groupIdx } = group;
    await machine[OPEN_GROUP]?.(groupIdx);
    const reached = (): void => {
      if (this.#isOver) throw new GaiosError('CLOSED');
    };
    let start: LocalCheckpoint | undefined;
    const replay = (from?: LocalCheckpoint): Promise<void> => {
      start = from;
      const containsUpTo = checkpointInstanceOf(machine, groupIdx);
      const task = { self: node.self, group, machine, reached, containsUpTo };
      return executor.inSlices((slices) => rebuild({ ...task, slices }, from));
    };
    if ((await checkpoints?.withUsable(replay)) !== true) await replay();
    executor.machineAdded(machine);
    if (this.#lost.size === 0 && !executor.lacksLog) checkpoints?.replay.begin(start);
  }
}
