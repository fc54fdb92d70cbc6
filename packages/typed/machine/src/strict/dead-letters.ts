/**
 * Work that no caller waits for, and that could not be done: its handler has failed, or an upgrade has removed its name.
 * It stays until an operator retries or drops it (docs/typed/failures.md).
 */

import { decodeState } from '@gaios/codec';
import type { DeadLetter } from '@gaios/handles/internal';
import { strictOf, type Header, type Store, type Table } from '../replica/store.ts';

/** What was to be done. */
export type Work = { readonly name: string; readonly payload: Uint8Array } & (
  | { readonly kind: 'timer'; readonly key: string }
  /** An entry of the outbox that was not performed. `key` is its id. */
  | { readonly kind: 'effect'; readonly key: string }
  /** The continuation of an effect, or that of a message. `key` is its id. */
  | { readonly kind: 'continuation' | 'message'; readonly key: string; readonly outcome: Uint8Array }
);

export type StoredDeadLetter = Work & { readonly id: number; readonly failedMs: number };

const letters = (store: Store): Table<StoredDeadLetter> => store.table('dead letters');

const bytesOf = (work: Work): number => work.payload.length + ('outcome' in work ? work.outcome.length : 0);

export const addDeadLetter = (store: Store, header: Header, work: Work): void => {
  const strict = strictOf(header);
  const id = ++strict.deadLettersAdded;
  letters(store).put(`${id}`, { ...work, id, failedMs: header.nowMs });
  strict.deadLetters++;
  strict.deadLetterBytes += bytesOf(work);
};

export const findDeadLetter = (store: Store, id: number): StoredDeadLetter | undefined =>
  letters(store).get(`${id}`);

export const removeDeadLetter = (store: Store, header: Header, letter: StoredDeadLetter): void => {
  const strict = strictOf(header);
  letters(store).delete(`${letter.id}`);
  strict.deadLetters--;
  strict.deadLetterBytes -= bytesOf(letter);
};

const oldestAfter = (store: Store, afterId: number, countMax: number): readonly StoredDeadLetter[] => {
  const { strict } = store.readHeader();
  if (strict === undefined) return [];
  if (afterId === 0) return letters(store).first(countMax);
  const found: StoredDeadLetter[] = [];
  const [{ id: firstId } = { id: Infinity }] = letters(store).first(1);
  for (
    let id = Math.max(firstId, afterId + 1);
    id <= strict.deadLettersAdded && found.length < countMax;
    id++
  ) {
    const letter = findDeadLetter(store, id);
    if (letter !== undefined) found.push(letter);
  }
  return found;
};

/** The oldest ones with an id above `afterId`, decoded. */
export const listDeadLetters = (store: Store, countMax: number, afterId = 0): DeadLetter[] =>
  oldestAfter(store, afterId, countMax).map((letter) => ({
    ...letter,
    payload: decodeState(letter.payload),
    ...('outcome' in letter ? { outcome: decodeState(letter.outcome) } : {}),
  }));
