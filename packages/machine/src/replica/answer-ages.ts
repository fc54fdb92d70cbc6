/**
 * A purge takes the age of an idempotency answer from its expiry and the present `idempotencyTtlMs`. After that limit was
 * lowered, old answers look new, and the node that proposes the purge must have all answers erased. This is not replicated.
 */

import { limitOf } from './limits.ts';
import type { Header, Store } from './store.ts';

/** The table of the answers. Their rank is their expiry. */
export const ANSWERS = 'idempotency keys';

export class AnswerAges {
  /** As of the last entry that this process has executed. */
  #ttlMs = 0;
  /** When the last answer expires that is known to have been given under a higher limit. */
  #unknownUntilMs = -Infinity;

  executed(store: Store, header: Header, isPurge: boolean): void {
    const ttlMs = limitOf(header.limits, 'idempotencyTtlMs');
    if (ttlMs < this.#ttlMs) this.#unknownUntilMs = lastExpiry(store, header);
    else if (isPurge && this.#unknownUntilMs > header.nowMs)
      this.#unknownUntilMs = Math.min(this.#unknownUntilMs, lastExpiry(store, header));
    this.#ttlMs = ttlMs;
  }

  /** A change before this process began shows in answers that would outlast a new one. */
  areKnown(store: Store): boolean {
    const header = store.readHeader();
    const { nowMs, limits } = header;
    return (
      this.#unknownUntilMs <= nowMs &&
      lastExpiry(store, header) <= nowMs + limitOf(limits, 'idempotencyTtlMs')
    );
  }
}

const lastExpiry = (store: Store, { strict }: Header): number =>
  strict === undefined ? -Infinity : store.table(ANSWERS).lastRank();
