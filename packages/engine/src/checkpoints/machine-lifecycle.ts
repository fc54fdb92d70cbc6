/**
 * Opens the users' machines of one group before any other of their methods is called, and closes them when no other
 * call is under way (docs/reference/state-machines.md, "What may overlap").
 */

import { CLOSE_GROUP, OPEN_GROUP, type StateMachine } from '@gaios/sm-base';
import { thrownBy } from '../api/machine-results.ts';
import type { Telemetry } from '../api/telemetry.ts';
import type { CheckpointedGroup } from './types.ts';

export class MachineLifecycle {
  readonly group: CheckpointedGroup;
  /**
   * Resolves when all machines are open, and rejects with what a machine throws. Undefined if no machine has to be
   * opened.
   */
  readonly opened: Promise<void> | undefined;
  /**
   * Describes what `close` is currently waiting for, for use in a message. Undefined before the closing begins, and
   * after it has ended.
   */
  waitsFor: string | undefined;
  readonly #telemetry: Telemetry;
  readonly #unopened: Set<StateMachine>;
  #closed: Promise<void> | undefined;

  /** The machines are opened once `mayOpen` has resolved. */
  constructor(group: CheckpointedGroup, telemetry: Telemetry, mayOpen: Promise<void>) {
    this.group = group;
    this.#telemetry = telemetry;
    this.#unopened = new Set(group.machines.users().filter((machine) => machine[OPEN_GROUP] !== undefined));
    this.opened = this.#unopened.size === 0 ? undefined : mayOpen.then(() => this.#open());
  }

  get mustClose(): boolean {
    return this.group.machines.users().some((machine) => machine[CLOSE_GROUP] !== undefined);
  }

  /**
   * Closes the group's machines. Call when the executor has stopped. `released` resolves when no checkpoint uses the
   * machines any more. Takes as long as the machines do, and never rejects.
   */
  close(released?: Promise<unknown>): Promise<void> {
    return (this.#closed ??= this.#close(released));
  }

  async #open(): Promise<void> {
    const { groupIdx, executor } = this.group;
    for (const machine of this.#unopened) {
      try {
        await machine[OPEN_GROUP]?.(groupIdx);
      } catch (error) {
        throw thrownBy(machine, error);
      }
      this.#unopened.delete(machine);
      executor.machineAdded(machine);
    }
  }

  async #close(released: Promise<unknown> | undefined): Promise<void> {
    const { groupIdx, machines, executor, installations } = this.group;
    this.waitsFor = 'a machine that is being opened or rebuilt';
    await installations.whenPrepared();
    this.waitsFor = 'an operation, a query or a load';
    await executor.whenIdle();
    this.waitsFor = 'a checkpoint';
    await released;
    for (const machine of machines.users()) {
      if (machine[CLOSE_GROUP] === undefined || this.#unopened.has(machine)) continue;
      const { smId } = machine;
      this.waitsFor = `machine ${smId} to close`;
      try {
        await machine[CLOSE_GROUP](groupIdx);
      } catch (error) {
        this.#telemetry.log('error', 'a state machine could not be closed', { groupIdx, smId, error });
      }
    }
    this.waitsFor = undefined;
  }
}
