/**
 * Gives the calls that a schema makes through this node's handles a lane of their own. In the lane of the command that the
 * schema checks, they would wait for that command, and the command waits for them.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { isThenable } from '@gaios/engine/internal';

export class SchemaCalls {
  readonly #storage = new AsyncLocalStorage<{ lane: string | undefined } | undefined>();
  /** Whether a schema has ever returned a promise. The others are not followed, since that would slow every command. */
  readonly #isAsync = new WeakMap<object, boolean>();
  #running = 0;

  /** The lane for a call that is made now. Undefined unless a schema makes it. */
  readonly lane = (): string | undefined => (this.#running > 0 ? this.#storage.getStore()?.lane : undefined);

  /** Calls `check`, which runs the schema for a command in `lane`. A schema that turns asynchronous is run again, once. */
  run<T>(schema: object, lane: string, check: () => T | Promise<T>): T | Promise<T> {
    if (this.#isAsync.get(schema) === false) {
      const output = check();
      if (!isThenable(output)) return output;
      output.catch(() => {});
    }
    return this.#follow(schema, lane, check);
  }

  /** Runs work of Gaios that a schema may have started. That work goes on for other callers. */
  outside<T>(work: () => T): T {
    return this.#running === 0 ? work() : this.#storage.run(undefined, work);
  }

  #follow<T>(schema: object, lane: string, check: () => T | Promise<T>): T | Promise<T> {
    // No lane of a user has a slash in its name.
    const context: { lane: string | undefined } = { lane: `${lane}/schema` };
    const end = (): void => {
      context.lane = undefined;
      // Before Node.js 24, the storage slows every promise of the process while it is enabled.
      if (--this.#running === 0) this.#storage.disable();
    };
    this.#running++;
    let output: T | Promise<T> | undefined;
    try {
      return (output = this.#storage.run(context, check));
    } finally {
      this.#isAsync.set(schema, isThenable(output) || this.#isAsync.get(schema) === true);
      if (isThenable(output)) output.then(end, end);
      else end();
    }
  }
}
