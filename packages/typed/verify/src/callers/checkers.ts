/** Compares what the callers of one group were told with its letters (verify/README.md, "Callers"). */

import { decodeEntry, nonceOf, type Store } from '@gaios/machine';
import type { ExecutedOperation } from '@gaios/testkit/sim';
import { violated } from '@gaios/testkit-base/internal';
import type { Letter } from './post.ts';

export interface Sent {
  readonly subject: string;
  readonly id: string;
  readonly key: string | undefined;
  /** The reply, or the code of an error whose outcome is `not-executed`. */
  ending?: Letter | string;
  /** It was told that it has run, and that a purge has erased its reply. */
  isErased?: boolean;
}

export interface Watched {
  readonly subject: string;
  readonly feed: string;
  /** How many letters there were at its cursor. Undefined if it began at the present. */
  readonly after: number | undefined;
  readonly letters: Letter[];
}

export interface Seen {
  readonly sent: Sent[];
  readonly watched: Watched[];
}

/** Not `isDeepStrictEqual`: under jest, the rows of SQLite belong to another realm. */
const areEqual = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);

/** A letter is from whoever has sent it, and only its sender gets it as a reply. */
export const checkReplies = (letters: readonly Letter[], { sent }: Seen): void => {
  const calls = new Map(sent.map((call) => [call.id, call]));
  for (const { id, from } of letters) {
    const subject = calls.get(id)?.subject;
    if (from !== subject) violated('callers', `the command ${id} of ${subject} has run for ${from}`);
  }
  for (const { subject, id, key, ending, isErased } of sent) {
    if (isErased === true && !letters.some((letter) => letter.id === id))
      violated('purges', `the command ${id} has a tombstone, but has not run`);
    if (typeof ending === 'object' && ending.from !== subject)
      violated('callers', `${subject} has got a reply that was meant for ${ending.from}`);
    if (typeof ending === 'object' && (ending.id !== id || !areEqual(letters[ending.position - 1], ending)))
      violated('callers', `${subject} has got the reply ${JSON.stringify(ending)} to ${id}`);
    const runs = key === undefined ? letters.filter((letter) => letter.id === id).length : 0;
    if (runs > (typeof ending === 'string' ? 0 : 1))
      violated('callers', `the command ${id} has run ${runs} times`);
  }
};

/** A key runs once for each subject, and is refused only if that run had another input. */
export const checkKeys = (letters: readonly Letter[], { sent }: Seen): void => {
  const keys = new Map(sent.map(({ id, key }) => [id, key]));
  const runs = new Map<string, Letter>();
  for (const letter of letters.filter(({ id }) => keys.get(id) !== undefined)) {
    const name = `${keys.get(letter.id)} of ${letter.from}`;
    if (runs.has(name)) violated('keys', `the key ${name} has run twice`);
    runs.set(name, letter);
  }
  for (const { subject, id, key } of sent.filter(({ ending }) => ending === 'IDEMPOTENCY_KEY_REUSED')) {
    const name = `${key} of ${subject}`;
    if ((runs.get(name)?.id ?? id) === id)
      violated('keys', `the key ${name} was refused, though no other input had used it`);
  }
};

/** A watcher gets the letters to its subject, and no others, without a gap or a repeat. */
export const checkFeeds = (letters: readonly Letter[], { watched }: Seen): void => {
  for (const { subject, feed, after, letters: got } of watched) {
    const foreign = got.find(({ to }) => to !== subject);
    if (foreign !== undefined) violated('feeds', `${subject} has got a letter to ${foreign.to} from ${feed}`);
    const start = after ?? (got[0]?.position ?? 1) - 1;
    const due = letters.filter(({ to, position }) => to === subject && position > start).slice(0, got.length);
    if (areEqual(got, due)) continue;
    const positions = (all: readonly Letter[]): string => all.map(({ position }) => position).join(', ');
    violated(
      'feeds',
      `${subject} has got the letters ${positions(got)} from ${feed}, and not ${positions(due)}`,
    );
  }
};

/** Of the sessions that the log has opened for a subject, no more than its quota are left. */
export const checkQuotas = (history: readonly ExecutedOperation[], store: Store, quota: number): void => {
  const counts = new Map<string, number>();
  for (const value of new Set(history.map((operation) => operation.value))) {
    const bytes = Buffer.from(value, 'latin1');
    const entry = decodeEntry(bytes);
    if (entry?.kind !== 'open' || !entry.owner || store.session(nonceOf(bytes)) === undefined) continue;
    const count = (counts.get(entry.owner) ?? 0) + 1;
    if (count > quota) violated('quotas', `${entry.owner} has more than ${quota} sessions`);
    counts.set(entry.owner, count);
  }
};

/** `checkReplies` proves something about these only if a run has any. */
export const sharedEntriesIn = (history: readonly ExecutedOperation[]): readonly ExecutedOperation[] =>
  history.filter(({ value }) => decodeEntry(Buffer.from(value, 'latin1'))?.kind === 'shared');
