/** The latest results of the live views of one machine. Nothing depends on them: without one, the view runs again. */

import type { Reply } from '@gaios/handles/internal';
import type { GaiosError } from '@gaios/sm-base';
import type { Due } from '@gaios/engine/internal';
import { digest, type FairQueueParts, type LiveResult } from '@gaios/services/internal';
import { HintedView, type Hints } from './hints.ts';

/** A result that nobody asks for is dropped after one to two of these, ms. */
const LINGER_MS = 15_000;
/** Beyond this, only the tag of a result is kept. */
const BYTES_MAX = 32 * 1024 * 1024;

export interface Result extends LiveResult {
  /** The machine had made at least this many changes when the view ran. */
  position: number;
  readonly failure?: GaiosError;
  /** Stays the same from one result to the next. */
  readonly view: HintedView;
  wasUsed: boolean;
}

/** Where the results for one watcher are. */
export interface ResultKeys {
  /** The key of the view and its argument, for a run that has not read its caller. */
  readonly common: string;
  /** The key of the view, its argument and the whole caller. */
  readonly own: string;
}

export const keysOf = (view: string, argument: Uint8Array, caller: Uint8Array | undefined): ResultKeys => {
  const common = digest(view, argument);
  // No digest has a dot.
  return { common, own: caller === undefined ? `${common}.` : digest(common, caller) };
};

const bytesOf = (result: Result | undefined): number => result?.reply?.value.length ?? 0;

export class Results implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #parts: FairQueueParts;
  readonly #results = new Map<string, Result>();
  readonly #hints: Hints;
  #bytes = 0;

  constructor(parts: FairQueueParts, hints: Hints) {
    this.#hints = hints;
    this.#parts = parts;
  }

  /** The latest that this watcher may get. */
  find(keys: ResultKeys): Result | undefined {
    const common = this.#results.get(keys.common);
    const own = this.#results.get(keys.own);
    const found =
      own === undefined || (common !== undefined && common.position > own.position) ? common : own;
    if (found !== undefined) found.wasUsed = true;
    return found;
  }

  /** The result that this returns has the reply, even if there is no room to keep it. */
  add(keys: ResultKeys, changes: number, { status, value, isPublic }: Reply): Result {
    const key = isPublic === true ? keys.common : keys.own;
    const last = this.#results.get(key);
    if (last?.reply?.status === status && Buffer.compare(last.reply.value, value) === 0) {
      last.position = Math.max(last.position, changes);
      return last;
    }
    // A copy, since the value shares its memory with other replies.
    const reply = { status, value: new Uint8Array(value) };
    const view = last?.view ?? new HintedView();
    const result = { position: changes, tag: digest(status, value), reply, view, wasUsed: true };
    const hasRoom = this.#bytes - bytesOf(last) + value.length <= BYTES_MAX;
    this.#keep(key, hasRoom ? result : { ...result, reply: undefined });
    return result;
  }

  /** What a view throws may quote its caller, so a failure is never common. */
  addFailure(keys: ResultKeys, changes: number, failure: GaiosError): void {
    const view = this.#results.get(keys.own)?.view ?? new HintedView();
    this.#keep(keys.own, { position: changes, tag: 'failure', failure, view, wasUsed: true });
  }

  onDue(nowMs: number): void {
    for (const [key, result] of this.#results) {
      if (!result.wasUsed) {
        this.#results.delete(key);
        this.#hints.remove(result.view);
        this.#bytes -= bytesOf(result);
      }
      result.wasUsed = false;
    }
    if (this.#results.size > 0) this.#parts.deadlines.set(this, nowMs + LINGER_MS);
  }

  #keep(key: string, result: Result): void {
    const { clock, deadlines } = this.#parts;
    this.#bytes += bytesOf(result) - bytesOf(this.#results.get(key));
    this.#results.set(key, result);
    if (this.heapIndex < 0) deadlines.set(this, clock.monotonicMs() + LINGER_MS);
  }
}
