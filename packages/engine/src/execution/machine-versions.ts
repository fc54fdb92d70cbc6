/**
 * Holds the machines of one group to what the executed log has declared about them (declarations.ts): finds a machine whose
 * code does not fit, and lets the others run the migrations of their version.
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
  /** Executes nothing until the promise has settled. */
  readonly wait: (
    running: PromiseLike<unknown>,
    at: StallPoint,
    done: () => void,
    failed: (error: unknown) => void,
  ) => void;
}

export class MachineVersions {
  /** As of the last executed instance. */
  declarations: Declarations = NONE;
  /** While a machine's code does not fit the declarations, nothing is executed or answered. */
  mismatch: Mismatch | undefined = undefined;
  readonly #parts: VersionsParts;
  /** The machines with migrations that have not heard of the declarations yet. */
  #toMigrate: readonly StateMachine[] = NONE;
  #hasMigrationFailed = false;

  constructor(parts: VersionsParts) {
    this.#parts = parts;
  }

  /** While this is so, nothing is executed or answered. */
  get mustMigrate(): boolean {
    return this.#toMigrate.length > 0;
  }

  /** Call when the declarations or the machines have changed. */
  declare(declarations: Declarations): void {
    this.declarations = declarations;
    const { machines, groupIdx } = this.#parts;
    this.mismatch = mismatchOf(declarations, machines, groupIdx);
    this.#toMigrate = declarations.flatMap(({ smId }) => {
      const machine = machines.get(smId);
      return machine !== undefined && migrationsOf(machine) !== undefined ? machine : [];
    });
  }

  /** Lets the next machine run the steps of its version. Returns whether that has succeeded at once. */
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
