/** The random streams of one run of a handler. Each is made at its first use, since most handlers draw nothing. */

import { seedOf } from '../protocol/entry.ts';
import { SeededRandom } from './seeded-random.ts';

export class HandlerStreams {
  readonly #entry: Uint8Array;
  readonly #handler: number;
  readonly #hasOwnGlobal: boolean;
  #own: SeededRandom | undefined;
  #globals: SeededRandom | undefined;
  #others: SeededRandom | undefined;
  /** A copy of the entry's seed, for the streams of statements. */
  #seed: Uint8Array | undefined;
  #statements = 0;
  #step: number | undefined;

  /** `handler`: its number within the entry. `hasOwnGlobal`: it belongs to a release with its own global object. */
  constructor(entry: Uint8Array, handler: number, hasOwnGlobal: boolean) {
    this.#entry = entry;
    this.#handler = handler;
    this.#hasOwnGlobal = hasOwnGlobal;
  }

  /** For `at.random` and `at.uuid`. */
  get own(): SeededRandom {
    return (this.#own ??= new SeededRandom(seedOf(this.#entry), `at ${this.#handler}`));
  }

  /** For the handler's `Math` and `crypto`. So a library which draws a number for itself does not change what `at.random` gives. */
  get globals(): SeededRandom {
    return (this.#globals ??= new SeededRandom(seedOf(this.#entry), `globals ${this.#handler}`));
  }

  /** For the globals of the process. If a release has its own, these serve only other code, such as a tracer that wraps `console`. */
  get ofProcess(): SeededRandom {
    if (!this.#hasOwnGlobal) return this.globals;
    return (this.#others ??= new SeededRandom(seedOf(this.#entry), `process ${this.#handler}`));
  }

  /** Reserves a stream for one SQL statement. The result starts that stream, also after the handler has ended. */
  ofNextStatement(step?: number): () => SeededRandom {
    // Each step of a migration counts anew: a node that still has a `SqliteMachine` ran the first steps at its start.
    if (step !== this.#step) [this.#step, this.#statements] = [step, 0];
    const part = step === undefined ? this.#handler : `step ${step}`;
    const statement = this.#statements++;
    return () =>
      new SeededRandom((this.#seed ??= Uint8Array.from(seedOf(this.#entry))), `sql ${part} ${statement}`);
  }
}
