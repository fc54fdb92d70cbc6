/**
 * Executes the batches of a `StrictSqliteMachine`. A batch takes effect as a whole, with two exceptions.
 *
 * An upgrade or a switch has a transaction of its own, because SQLite turns foreign keys off only between transactions.
 *
 * And some errors that every replica has make SQLite roll back the whole transaction: a full AUTOINCREMENT, and a
 * ROLLBACK clause from the time before the class was strict. Such an entry is executed again, and this time the handler
 * gets the error without running the statement.
 */

import { EXECUTED_BEFORE, type ExecuteContext } from '@gaios/sm-base';

import { codeOf } from '../base/errors.ts';

/** The error of a handler's statement that has failed the whole transaction. */
interface Fault {
  /** Its number within the entry. */
  readonly handler: number;
  /** Counted from 1. */
  readonly statement: number;
  readonly error: unknown;
}

/** Follows one run of a handler. */
export interface HandlerWatch {
  /** Call it before each of the handler's statements. @throws the handler's known fault, from that statement on */
  readonly beforeStatement: () => void;
  /** @throws the handler's known fault, even if the handler has caught it */
  readonly beforeCommit: () => void;
  readonly beforeRollback: () => void;
}

export interface BatchDatabase {
  /** The error that has failed the operation or migration, whatever the user's code does next. */
  readonly fault: { readonly error: unknown } | undefined;
  hasAutoincrement(): boolean;
  /**
   * Runs a transaction with steps of the schema, and then undoes what they have set on the connection. If a step calls
   * `requireKeysOff`, the transaction fails, and runs once more without foreign keys.
   */
  migrating<T>(transaction: () => T): T;
  /** Runs a transaction of one operation without writing to the disk, and without a limit of size. It is rolled back. */
  dryRun(transaction: () => unknown): void;
}

export interface BatchParts {
  /** Returns the kind of an entry, without decoding it. */
  readonly kindOf: (value: Uint8Array) => string | undefined;
  /** Executes all of the entries, or none. */
  readonly execute: (values: readonly Uint8Array[], contexts: readonly ExecuteContext[]) => unknown[];
  /** Runs `body` without checking handlers, and without telling the node of their failures. */
  readonly unreported: (body: () => void) => void;
}

export class StrictBatches {
  readonly #own: BatchDatabase;
  /** What has failed the last transaction, if the cause may lie in the SQL. */
  #suspected: Fault | undefined;
  /** The faults that every replica has in the entry that is being executed, by handler. */
  readonly #known = new Map<number, Fault>();
  /** The results of entries that were committed before a later part of their batch failed. The node repeats them all. */
  readonly #undelivered = new Map<string, unknown>();

  constructor(own: BatchDatabase) {
    this.#own = own;
  }

  execute(parts: BatchParts, values: readonly Uint8Array[], contexts: readonly ExecuteContext[]): unknown[] {
    const kinds = values.map(parts.kindOf);
    if (this.#undelivered.size === 0 && !kinds.includes('upgrade') && !kinds.includes('switch')) {
      try {
        return this.#attempt(() => parts.execute(values, contexts));
      } catch (error) {
        if (!this.#mayBeOfSql()) throw error;
      }
    }
    const keys = contexts.map(({ instanceId, batchIndex }) => `${instanceId} ${batchIndex}`);
    for (const [index, key] of keys.entries()) {
      const execute = (): unknown =>
        parts.execute(values.slice(index, index + 1), contexts.slice(index, index + 1))[0];
      const migrate = (): unknown => this.#own.migrating(execute);
      const kind = kinds[index];
      const result =
        kind === 'upgrade' ? migrate() : this.#alone(parts, kind === 'switch' ? migrate : execute);
      if (result !== EXECUTED_BEFORE) this.#undelivered.set(key, result);
    }
    const results = keys.map((key) => this.#undelivered.get(key) ?? EXECUTED_BEFORE);
    this.#undelivered.clear();
    return results;
  }

  watch(handler: number): HandlerWatch {
    const own = this.#own;
    const known = this.#known.get(handler);
    let statement = 0;
    const throwKnown = (): void => {
      if (known !== undefined && statement >= known.statement) throw known.error;
    };
    return {
      beforeStatement: () => {
        if (own.fault === undefined) statement++;
        throwKnown();
      },
      beforeCommit: throwKnown,
      beforeRollback: () => {
        if (own.fault !== undefined) this.#suspected = { handler, statement, error: own.fault.error };
      },
    };
  }

  #alone(parts: BatchParts, execute: () => unknown): unknown {
    try {
      return this.#attempt(execute);
    } catch (error) {
      if (!this.#mayBeOfSql()) throw error;
      parts.unreported(() => this.#findFaults(execute));
      if (this.#known.size === 0) throw error;
      return this.#attempt(execute);
    } finally {
      this.#known.clear();
    }
  }

  /** A full AUTOINCREMENT has the same code and message as a full disk. But it also fails a run that writes to no disk. */
  #findFaults(execute: () => unknown): void {
    for (;;) {
      try {
        return this.#attempt(() => this.#own.dryRun(execute));
      } catch (error) {
        const fault = this.#suspected;
        if (fault === undefined || !this.#mayBeOfSql() || this.#known.has(fault.handler)) throw error;
        this.#known.set(fault.handler, { ...fault, error: explained(fault.error) });
      }
    }
  }

  #attempt<T>(transaction: () => T): T {
    this.#suspected = undefined;
    return transaction();
  }

  #mayBeOfSql(): boolean {
    const error = this.#suspected?.error;
    if (codeOf(error) === 'SQLITE_FULL') return this.#own.hasAutoincrement();
    return codeOf(error).startsWith('SQLITE_CONSTRAINT');
  }
}

/** SQLite's message would blame the disk. The stack still names the statement. */
const explained = (error: unknown): unknown => {
  if (codeOf(error) !== 'SQLITE_FULL') return error;
  const { message: original, stack = '' } = error as Error;
  const message = 'SQLite has run out of ids; a table with AUTOINCREMENT has no row id after 2^63 - 1';
  return Object.assign(new Error(message), { code: 'SQLITE_FULL', stack: stack.replace(original, message) });
};
