/**
 * Gives the calls that a schema makes through this node's handles a lane of their own. In the lane of the command that the
 * schema checks, they would wait for that command, and the command waits for them.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { isThenable } from '@gaios/engine/internal';

/** Before Node.js 24, `AsyncLocalStorage` slows every promise of the process while it is enabled. */
const IS_STORAGE_CHEAP = Number.parseInt(process.versions.node, 10) >= 24;

export class SchemaCalls {
  readonly #storage = new AsyncLocalStorage<{ lane: string | undefined } | undefined>();
  #running = 0;

  /** The lane for a call that is made now. Undefined unless a schema makes it. */
  readonly lane = (): string | undefined => (this.#running > 0 ? this.#storage.getStore()?.lane : undefined);

  /** Runs work of Gaios that a schema may have started. That work goes on for other callers. */
  outside<T>(work: () => T): T {
    return this.#running === 0 ? work() : this.#storage.run(undefined, work);
  }

  /** Calls `check`, which runs the schema for a command in `lane`. Any run may turn out to be asynchronous. */
  run<T>(lane: string, check: () => T | Promise<T>): T | Promise<T> {
    // No lane of a user has a slash in its name.
    const context: { lane: string | undefined } = { lane: `${lane}/schema` };
    const end = (): void => {
      context.lane = undefined;
      if (--this.#running === 0 && !IS_STORAGE_CHEAP) this.#storage.disable();
    };
    this.#running++;
    let output: T | Promise<T> | undefined;
    try {
      return (output = this.#storage.run(context, check));
    } finally {
      if (isThenable(output)) output.then(end, end);
      else end();
    }
  }
}
