/** The machine of queries.test.ts. A query is a list: what to do, and its argument. */

import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { StateMachine } from '@gaios/sm-base';

const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

export class Answers extends StateMachine {
  readonly smId = 1;
  readonly #reused = { value: undefined };

  execute() {}

  override query([action, argument]: [string, never]): unknown {
    if (action === 'echo') return argument;
    if (action === 'async echo') return Promise.resolve([argument]).then(([value]) => value);
    if (action === 'reuse') return Object.assign(this.#reused, { value: argument });
    if (action === 'edit') return ++(argument as { count: number }).count;
    if (action === 'function') return () => {};
    if (action === 'throw') throw new RangeError(argument);
    if (action === 'reject') return Promise.reject(new RangeError(argument));
    if (action === 'exit') process.exit(3);
    if (action === 'block for') return block(argument);
    if (action === 'await file') return this.#awaitFile(argument);
    while (!existsSync(argument)) block(5);
    return 'unblocked';
  }

  async #awaitFile(file: string) {
    while (!existsSync(file)) await sleep(5);
    return 'unblocked';
  }
}
