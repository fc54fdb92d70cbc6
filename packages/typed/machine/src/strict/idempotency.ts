/** Keeps the first answer to each idempotency key of a subject, so that a repeat runs nothing (docs/clients.md). */

import { decodeValue, encodeValue } from '@gaios/codec';
import type { ErrorCode } from '@gaios/sm-base';
import type { Caller, Reply, Idempotency } from '@gaios/handles/internal';
import { ANSWERS } from '../replica/purge.ts';
import { limitOf, quotaOf } from '../replica/limits.ts';
import { hashedName, tombstoneOf } from '../replica/replies.ts';
import type { Header, Store, Table } from '../replica/store.ts';

export interface KeyedCommand {
  readonly name: string;
  readonly idempotency: Idempotency;
  /** The encoded `Caller`. Calls without one share their keys. */
  readonly caller: Uint8Array | undefined;
}

interface Answer extends Pick<Reply, 'status' | 'value'> {
  readonly subject: string;
  readonly key: string;
  readonly fingerprint: string;
  readonly expiresMs: number;
  /** After a purge, the subject is empty, and the key is the hash of subject and key. */
  readonly isPurged?: true;
}

/** By `idOf`, in order of expiry. */
const answers = (store: Store): Table<Answer> => store.table(ANSWERS);
/** The same for the answers that a purge has erased. */
const tombstones = (store: Store): Table<Answer> => store.table('purged idempotency keys');
/** The table with the bytes of each subject's answers. It is only read by key. */
export const KEY_BYTES = 'idempotency keys of subjects';
const usages = (store: Store): Table<number> => store.table(KEY_BYTES);
/** No subject is empty, so this row has the bytes of all. */
const ALL = '';

/** What an answer counts besides its texts and its value. */
const ANSWER_BYTES = 256;
/** The most expired keys that one command deletes: more than it adds, and many more if it needs the room. */
const EXPIRIES = { usual: 4, whenFull: 1_000 };
/** The most keys that one `purge` entry erases or deletes, which bounds the time that it takes. */
const ERASURES_MAX = 1_000;

/** Calls `run` unless the key has an answer, or there is no room for one. */
export const runKeyed = (store: Store, header: Header, command: KeyedCommand, run: () => Reply): Reply => {
  const { nowMs, limits } = header;
  const [key, fingerprint] = command.idempotency;
  const subject = subjectOf(command);
  const known = find(store, header, idOf(subject, key));
  if (known !== undefined && known.expiresMs > nowMs) return replyTo(command, known);
  if (known !== undefined) forget(store, known);
  let usage = usageOf(store, subject);
  const expiries = isFull(usage, header) ? EXPIRIES.whenFull : EXPIRIES.usual;
  const expired =
    expire(store, answers(store), nowMs, expiries) +
    (header.isPurged ? expire(store, tombstones(store), nowMs, expiries) : 0);
  if (expired > 0) usage = usageOf(store, subject);
  if (isFull(usage, header)) return refusal('IDEMPOTENCY_KEYS_FULL', command);
  const reply = run();
  // The caller is told to try again, which must then be able to succeed.
  if (reply.status === 'backlog-full') return reply;
  const expiresMs = nowMs + limitOf(limits, 'idempotencyTtlMs');
  const answer = { subject, key, fingerprint, expiresMs, status: reply.status, value: reply.value };
  answers(store).put(idOf(subject, key), answer, expiresMs);
  charge(store, answer, 1, usage);
  return reply;
};

/** What a repeat would get, if the key has an answer. Pass `nowMs` if the state's own time may be old. */
export const answerTo = (store: Store, command: KeyedCommand, nowMs = 0): Reply | undefined => {
  const header = store.readHeader();
  const known = header.strict && find(store, header, idOf(subjectOf(command), command.idempotency[0]));
  return known === undefined || known.expiresMs <= Math.max(nowMs, header.nowMs)
    ? undefined
    : replyTo(command, known);
};

/**
 * For a purge: deletes the keys that have expired, and turns the answers that were given up to this time into tombstones.
 * Returns false if some may be left. The time of an answer follows from its expiry and the present `idempotencyTtlMs`.
 */
export const eraseAnswers = (store: Store, { nowMs, limits }: Header, beforeMs: number): boolean => {
  const upToMs = Math.max(nowMs, beforeMs + limitOf(limits, 'idempotencyTtlMs'));
  for (let count = expire(store, tombstones(store), nowMs, ERASURES_MAX); count < ERASURES_MAX; count++) {
    const [oldest] = answers(store).first(1);
    if (oldest === undefined || oldest.expiresMs > upToMs) return true;
    forget(store, oldest);
    const { subject, fingerprint, expiresMs } = oldest;
    if (expiresMs <= nowMs) continue;
    const key = hashedName(idOf(subject, oldest.key));
    const tombstone = {
      subject: '',
      key,
      fingerprint,
      expiresMs,
      isPurged: true,
      ...tombstoneOf(oldest),
    } as const;
    tombstones(store).put(key, tombstone, expiresMs);
    charge(store, tombstone, 1);
  }
  return false;
};

const find = (store: Store, { isPurged }: Header, id: string): Answer | undefined =>
  answers(store).get(id) ?? (isPurged && tombstones(store).get(hashedName(id)));

const subjectOf = ({ caller }: KeyedCommand): string =>
  caller === undefined ? '' : (decodeValue(caller) as Caller).subject;

const idOf = (subject: string, key: string): string => `${subject.length}:${subject}${key}`;

const replyTo = (command: KeyedCommand, { fingerprint, status, value }: Answer): Reply =>
  fingerprint === command.idempotency[1] ? { status, value } : refusal('IDEMPOTENCY_KEY_REUSED', command);

const refusal = (code: ErrorCode, { name }: KeyedCommand): Reply => ({
  status: 'failed',
  value: encodeValue([code, name]),
});

/** The bytes of all answers, and those of the subject if there is one. */
type Usage = readonly (readonly [subject: string, bytes: number])[];

const usageOf = (store: Store, subject: string): Usage =>
  (subject === '' ? [ALL] : [ALL, subject]).map((each) => [each, usages(store).get(each) ?? 0]);

const isFull = (usage: Usage, { limits }: Header): boolean =>
  usage.some(([each, bytes]) => bytes >= (each === ALL ? limitOf : quotaOf)(limits, 'idempotencyBytesMax'));

/** Returns how many it has deleted. */
const expire = (store: Store, table: Table<Answer>, nowMs: number, countMax: number): number => {
  for (let count = 0; count < countMax; count++) {
    const [oldest] = table.first(1);
    if (oldest === undefined || oldest.expiresMs > nowMs) return count;
    forget(store, oldest);
  }
  return countMax;
};

const forget = (store: Store, answer: Answer): void => {
  if (answer.isPurged) tombstones(store).delete(answer.key);
  else answers(store).delete(idOf(answer.subject, answer.key));
  charge(store, answer, -1);
};

const charge = (
  store: Store,
  { subject, key, value }: Answer,
  sign: 1 | -1,
  usage = usageOf(store, subject),
): void => {
  const table = usages(store);
  for (const [each, before] of usage) {
    const bytes = before + sign * (ANSWER_BYTES + subject.length + key.length + value.length);
    if (bytes === 0) table.delete(each);
    else table.put(each, bytes);
  }
};
