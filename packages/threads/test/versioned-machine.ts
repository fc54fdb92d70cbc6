/** A machine of threads.test.ts. Its version is the query of this module's URL. */

import { CHECK_VALUE, StateMachine, type ExecuteContext, type QueryContext } from '@gaios/sm-base';

export class Versions extends StateMachine {
  static readonly version = Number(new URL(import.meta.url).searchParams.get('version'));
  readonly smId = 1;
  readonly #seen: unknown[] = [];

  override [CHECK_VALUE](value: Uint8Array): void {
    if (value.length > 0) throw new Error(Buffer.isBuffer(value) ? 'it is not empty' : 'it is no Buffer');
  }

  execute(_value: Uint8Array, { version }: ExecuteContext): void {
    this.#seen.push(version);
  }

  override query(query: unknown, { version }: QueryContext): unknown {
    return query === 'exit' ? process.exit(3) : [...this.#seen, version];
  }
}
