/** Compares the model of one group with its replicas, and with what performers and operators saw. */

import { isDeepStrictEqual } from 'node:util';
import { listDeadLetters, type MachineReplica } from '@gaios/machine';
import { violated } from '@gaios/testkit-base/internal';
import type { Digest } from '@gaios/verify/harness/attachments';
import type { DeadLetter, EffectOutcome } from 'gaios';
import { checkAttachment, checkDigest } from '../harness/attachment-checker.ts';
import type { Model } from './model.ts';
import type { Line, Payload } from './tasks.ts';

export interface Attempt {
  readonly id: string;
  /** The position of the line that added the effect. */
  readonly from: number;
  readonly digest: Digest | undefined;
  /** What the performer has returned before its signal aborted. */
  outcome?: EffectOutcome;
}

/** The attempts after which `oldNotify` is given up. */
export const ATTEMPTS_MAX = 2;

const textOf = (value: unknown): string => JSON.stringify(value);

const asInModel = (line: Line): Line => {
  if (line.kind === 'add') return { ...line, id: '' };
  return line.kind === 'draw' ? { ...line, values: [] } : line;
};

export const checkJournal = (model: Model, journal: readonly Line[]): void => {
  for (let at = 0; at < Math.max(journal.length, model.journal.length); at++) {
    const [line, expected] = [journal[at], model.journal[at]];
    if (!isDeepStrictEqual(line && asInModel(line), expected))
      violated('model', `line ${at} of the journal is ${textOf(line)} instead of ${textOf(expected)}`);
  }
};

/** No random number, UUID or id of an effect comes twice. */
export const checkDraws = (journal: readonly Line[]): void => {
  const drawn = new Set<unknown>();
  for (const [at, line] of journal.entries()) {
    for (const value of line.kind === 'draw' ? line.values : line.kind === 'add' ? [line.id] : []) {
      if (drawn.has(value)) violated('chance', `line ${at} has ${textOf(value)}, which was drawn before`);
      drawn.add(value);
    }
  }
};

/** An effect leaves the outbox only with the outcome of one of its own attempts. */
export const checkOutcomes = (model: Model, journal: readonly Line[], attempts: readonly Attempt[]): void => {
  for (const { id, from, digest } of attempts) {
    checkDigest(`the effect of line ${from}`, digest);
    if (!isDeepStrictEqual(journal[from], { kind: 'add', id }))
      violated('effects', `${id} is performed, but line ${from} did not add it`);
  }
  for (const { name, payload, outcome } of model.removals) {
    const own = attempts.filter(({ from }) => from === payload.from);
    const outcomes = own.flatMap((attempt) => attempt.outcome ?? []);
    if (name === 'oldNotify' && own.length >= ATTEMPTS_MAX)
      outcomes.push({ status: 'unknown', reason: 'attempts' });
    if (!outcomes.some((each) => outcome === undefined || isDeepStrictEqual(each, outcome)))
      violated(
        'effects',
        `the effect of line ${payload.from} ends with ${textOf(outcome)}, as no attempt did`,
      );
  }
};

const brief = ({ id, kind, name, payload, outcome }: Omit<DeadLetter, 'key' | 'failedMs'>): string =>
  textOf({ id, kind, name, from: (payload as Payload).from, outcome });

/** `listed` is what operators were shown at any time. */
export const checkListed = (model: Model, listed: readonly DeadLetter[]): void => {
  for (const letter of listed) {
    const expected = model.deadLetters[letter.id - 1];
    if (expected === undefined || brief(letter) !== brief(expected))
      violated('dead letters', `an operator is shown ${brief(letter)}, which never was one`);
    checkAttachment(`dead letter ${letter.id}`, (letter.payload as Payload).attachment);
  }
};

/** A replica has all the work that is neither done nor dropped, and no other. */
export const checkPending = (model: Model, replica: MachineReplica, groupIdx: number): void => {
  const { timers, waiting, outbox } = model.contents;
  const letters = model.deadLetters.filter(({ isGone }) => !isGone).map(brief);
  const status = replica.status(groupIdx, 0);
  const found = {
    timers: status.timers,
    effects: status.effects,
    deadLetters: status.deadLetters,
    letters: replica.read(groupIdx, (store) => listDeadLetters(store, Infinity)).map(brief),
  };
  const expected = {
    timers: timers.length + waiting.length,
    effects: outbox.length,
    deadLetters: letters.length,
    letters,
  };
  if (textOf(found) !== textOf(expected))
    violated('model', `a replica ends with ${textOf(found)} instead of ${textOf(expected)}`);
};
