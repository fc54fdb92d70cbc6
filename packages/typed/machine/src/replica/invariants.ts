/**
 * What must hold for the counters of a machine after every entry. docs/internals/invariants.md lists these invariants by id.
 * They are cheap enough to be checked in production, where a violation stalls the replica.
 *
 * On SQLite, Gaios 0.2.0 did not restore the counters when a handler rolled back to a savepoint. Its databases must keep
 * working, so nothing here demands that `timers` is positive, or that `eventBytes` is a number.
 */

import { InvariantViolation } from '@gaios/sm-base';
import type { Header } from './store.ts';

interface Invariant {
  readonly id: string;
  readonly sentence: string;
  holds(header: Header): boolean;
}

const isSize = (count: number, bytes: number): boolean =>
  count > 0 ? bytes >= 0 : count === 0 && bytes === 0;

const invariants: readonly Invariant[] = [
  {
    id: 'C1',
    sentence: 'session counts and bytes are not negative, and no bytes remain without sessions',
    holds: ({ sessions, sessionBytes }) => isSize(sessions, sessionBytes),
  },
  {
    id: 'C2',
    sentence: 'the machine keeps its newest event until a purge, and no more events than it has emitted',
    holds: ({ events, eventBytes, eventsEmitted, isPurged }) =>
      events <= eventsEmitted && events >= Math.min(isPurged ? 0 : 1, eventsEmitted) && !(eventBytes < 0),
  },
  {
    id: 'C3',
    sentence: 'the outbox has no more effects than were added, and no bytes without effects',
    holds: ({ effects, effectBytes, effectsAdded }) =>
      effects <= effectsAdded && isSize(effects, effectBytes),
  },
  {
    id: 'C4',
    sentence: 'there are no more messages and dead letters than were added, and no bytes remain without them',
    holds: ({ strict }) =>
      strict === undefined ||
      (strict.messages <= strict.messagesSent &&
        isSize(strict.messages, strict.messageBytes) &&
        strict.deadLetters <= strict.deadLettersAdded &&
        isSize(strict.deadLetters, strict.deadLetterBytes)),
  },
  {
    id: 'C5',
    sentence: 'no count of waiting timers or of durations is negative',
    holds: ({ strict }) =>
      strict === undefined ||
      (strict.timersWaiting >= 0 && strict.durationsStarting >= 0 && strict.durationsRunning >= 0),
  },
];

/**
 * `emittedBefore` is `eventsEmitted` before the entry. Watchers may have it as their cursor.
 * @throws InvariantViolation
 */
export const assertInvariants = (header: Header, emittedBefore: number): void => {
  for (const invariant of invariants)
    if (!invariant.holds(header))
      throw new InvariantViolation(`${invariant.id}: ${invariant.sentence}`, { header });
  if (header.eventsEmitted < emittedBefore)
    throw new InvariantViolation('C6: the cursor of the events never goes back', { header, emittedBefore });
};
