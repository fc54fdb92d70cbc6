/**
 * Checks the machines of one group against the versions that the executed log has declared (declarations.ts). It finds
 * a machine whose code does not fit, and runs the migrations of the other machines.
 */

import type { StateMachine } from '@gaios/sm-base';
import { NONE } from '@gaios/core';
import { isThenable, migrationsOf } from '@gaios/sm-base/internal';
import { declarationOf, mismatchOf, type Declarations, type Mismatch } from './declarations.ts';
import type { ExecutorParts } from './types.ts';
import type { StallPoint, Stalls } from './stalls.ts';

interface VersionsParts {
  readonly groupIdx: number;
  readonly machines: ExecutorParts['machines'];
  readonly stalls: Pick<Stalls, 'isSilent' | 'end'>;
  /** Stalls the group. */
  readonly fail: (at: StallPoint, error: unknown) => void;
  /** Pauses execution until `running` has settled, and then calls `done` or `failed`. */
  readonly wait: (
    running: PromiseLike<unknown>,
    at: StallPoint,
    done: () => void,
    failed: (error: unknown) => void,
  ) => void;
}

export class MachineVersions {
  /** The declarations as of the last executed instance. */
  declarations: Declarations = NONE;
  /**
   * The first machine whose code does not fit the declarations. While there is one, the group executes and answers
   * nothing.
   */
  mismatch: Mismatch | undefined = undefined;
  readonly #parts: VersionsParts;
  /** The machines that have migrations, and have not run them for the present declarations yet. */
  #toMigrate: readonly StateMachine[] = NONE;
  #hasMigrationFailed = false;

  constructor(parts: VersionsParts) {
    this.#parts = parts;
  }

  /** Whether a machine has yet to run its migrations. Until it has, the group executes and answers nothing. */
  get mustMigrate(): boolean {
    return this.#toMigrate.length > 0;
  }

  /**
   * Checks the machines against these declarations, and queues their migrations. Call it when the declarations or the
   * machines have changed.
   */
  declare(declarations: Declarations): void {
    this.declarations = declarations;
    const { machines, groupIdx } = this.#parts;
    this.mismatch = mismatchOf(declarations, machines, groupIdx);
    this.#toMigrate = declarations.flatMap(({ smId }) => {
      const machine = machines.get(smId);
      return machine !== undefined && migrationsOf(machine) !== undefined ? machine : [];
    });
  }

  /**
   * Runs the migrations of the next machine in the queue. Returns true if they have succeeded synchronously, and false
   * if they have failed or are still running.
   */
  migrateNext(executedUpTo: number): boolean {
    const { groupIdx, stalls, fail, wait } = this.#parts;
    const machine = this.#toMigrate[0]!;
    const {
      version,
      versionSteps = 0,
      steps = 0,
      checkedSteps,
    } = declarationOf(this.declarations, machine.smId);
    const declared = { instanceId: executedUpTo, version, versionSteps, steps, checkedSteps };
    const at = { instanceId: executedUpTo + 1, smId: machine.smId };
    const failed = (error: unknown): void => {
      fail(at, error);
      this.#hasMigrationFailed = true;
    };
    const done = (): void => {
      this.#toMigrate = this.#toMigrate.filter((each) => each !== machine);
      if (this.#hasMigrationFailed || stalls.isSilent) stalls.end();
      this.#hasMigrationFailed = false;
    };
    try {
      const running = migrationsOf(machine)?.run(groupIdx, declared);
      if (isThenable(running)) {
        wait(running, at, done, failed);
        return false;
      }
    } catch (error) {
      failed(error);
      return false;
    }
    done();
    return true;
  }
}
