/** Executes a `purge` entry (packages/operations/README.md, "Purges"). The rules are the same for all classes. */

import type { PurgedFiles } from '@gaios/sm-base/internal';
import type { PurgeEntry } from '../protocol/entry-kinds.ts';
import { dropEvents } from './feed.ts';
import { limitOf } from './limits.ts';
import type { Operation, Rules } from './rules.ts';
import { eraseSessions } from './sessions.ts';
import { lastRankOf, type Header, type Store } from './store.ts';

/** What a purge does beyond the store, for a machine that keeps its state in files. */
export interface PurgeOfFiles {
  /** Called within the last entry of a purge. */
  readonly inEntry: () => void;
  readonly of: (groupIdx: number) => PurgedFiles;
  /** The paths of the states that were set aside, in all groups. */
  readonly setAside: () => readonly string[];
}

/** Returns whether the purge is complete. Otherwise it needs another entry. */
export const purge = (
  rules: Rules,
  operation: Operation,
  { ageMs, events }: PurgeEntry,
  files?: PurgeOfFiles,
): boolean => {
  const { store, header, observer, instanceId } = operation;
  const beforeMs = ageMs === 0 ? Infinity : header.nowMs - ageMs;
  header.isPurged = true;
  if (rules.eraseAnswers?.(store, header, beforeMs) === false) return false;
  eraseSessions(store, header, beforeMs);
  dropEvents(store, header, events);
  files?.inEntry();
  observer.purged?.(instanceId);
  return true;
};

/** The table of the answers. Their rank is their expiry. */
export const ANSWERS = 'idempotency keys';

/**
 * A purge takes the age of an idempotency answer from its expiry and the present `idempotencyTtlMs`. After that limit was
 * lowered, old answers look new, and the node that proposes the purge must have all answers erased. This is not replicated.
 */
export class AnswerAges {
  /**
   * `idempotencyTtlMs` at the last entry that this process has executed. Before the first, the limit may have had any
   * value.
   */
  #ttlMs = Infinity;
  /** When the last answer expires that may have been given under a higher limit. */
  #unknownUntilMs = -Infinity;

  /** The state was replaced, so its history is unknown. */
  clear(): void {
    this.#ttlMs = Infinity;
    this.#unknownUntilMs = -Infinity;
  }

  executed(store: Store, header: Header, isPurge: boolean): void {
    if (this.#mayBeLowered(header)) this.#unknownUntilMs = lastExpiry(store, header);
    else if (isPurge && this.#unknownUntilMs > header.nowMs)
      this.#unknownUntilMs = Math.min(this.#unknownUntilMs, lastExpiry(store, header));
    this.#ttlMs = limitOf(header.limits, 'idempotencyTtlMs');
  }

  /** Whether a purge can trust the ages of the answers. False if a lowered limit makes some look too young to purge. */
  areKnown(store: Store, ageMs: number): boolean {
    const header = store.readHeader();
    const lastMs = lastExpiry(store, header);
    const newExpiryMs = header.nowMs + limitOf(header.limits, 'idempotencyTtlMs');
    const unknownUntilMs = this.#mayBeLowered(header) ? lastMs : this.#unknownUntilMs;
    return lastMs <= newExpiryMs && unknownUntilMs <= Math.max(header.nowMs, newExpiryMs - ageMs);
  }

  /** A header has the limit only once it was set. */
  #mayBeLowered({ limits }: Header): boolean {
    return Object.hasOwn(limits, 'idempotencyTtlMs') && limitOf(limits, 'idempotencyTtlMs') < this.#ttlMs;
  }
}

const lastExpiry = (store: Store, { strict }: Header): number =>
  strict === undefined ? -Infinity : lastRankOf(store.table(ANSWERS));
