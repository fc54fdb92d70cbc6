/** Keeps the first answer to each idempotency key of a subject, so that a repeat runs nothing (docs/clients.md). */

import { createHash } from 'node:crypto';
import { decodeValue, encodeValue } from '@gaios/codec';
import { decodeArgument } from '@gaios/codec/internal';
import type { ErrorCode } from '@gaios/sm-base';
import type { Caller } from '../protocol/callers.ts';
import type { Idempotency } from '../protocol/entry-kinds.ts';
import type { Reply } from '../protocol/service.ts';
import { limitOf, quotaOf } from '../replica/limits.ts';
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
}

/** By `idOf`, in order of expiry. */
const answers = (store: Store): Table<Answer> => store.table('idempotency keys');
/** The bytes of each subject's answers. */
const usages = (store: Store): Table<number> => store.table('idempotency keys of subjects');
/** No subject is empty, so this row has the bytes of all. */
const ALL = '';

/** What an answer counts besides its texts and its value. */
const ANSWER_BYTES = 256;
/** The most expired keys that one command deletes: more than it adds, and many more if it needs the room. */
const EXPIRIES = { usual: 4, whenFull: 1_000 };

/** Calls `run` unless the key has an answer, or there is no room for one. */
export const runKeyed = (store: Store, header: Header, command: KeyedCommand, run: () => Reply): Reply => {
  const { nowMs, limits } = header;
  const [key, fingerprint] = command.idempotency;
  const subject = subjectOf(command);
  const known = answers(store).get(idOf(subject, key));
  if (known !== undefined && known.expiresMs > nowMs) return replyTo(command, known);
  if (known !== undefined) forget(store, known);
  expire(store, nowMs, isFull(store, header, subject) ? EXPIRIES.whenFull : EXPIRIES.usual);
  if (isFull(store, header, subject)) return refusal('IDEMPOTENCY_KEYS_FULL', command);
  const reply = run();
  // The caller is told to try again, which must then be able to succeed.
  if (reply.status === 'backlog-full') return reply;
  const expiresMs = nowMs + limitOf(limits, 'idempotencyTtlMs');
  const answer = { subject, key, fingerprint, expiresMs, status: reply.status, value: reply.value };
  answers(store).put(idOf(subject, key), answer, expiresMs);
  charge(store, answer, 1);
  return reply;
};

/** What a repeat would get, if the key has an answer. */
export const answerTo = (store: Store, command: KeyedCommand): Reply | undefined => {
  const { strict, nowMs } = store.readHeader();
  const known = strict && answers(store).get(idOf(subjectOf(command), command.idempotency[0]));
  return known === undefined || known.expiresMs <= nowMs ? undefined : replyTo(command, known);
};

/**
 * It is stored, so it never changes. The order of an object's properties does not count, since a caller that encodes its
 * JSON again may not keep it.
 * @throws GaiosError NOT_DECODABLE, INVALID_ARGUMENT
 */
export const fingerprintOfCall = (name: string, input: Uint8Array): string =>
  createHash('sha256')
    .update(encodeValue(name))
    .update(encodeValue(sorted(decodeArgument(input)), { exact: true, bytesMax: Infinity }))
    .digest('base64')
    .slice(0, 22);

const sorted = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(sorted);
  if (value instanceof Map) return new Map(Array.from(value, ([key, each]) => [key, sorted(each)]));
  if (Object.prototype.toString.call(value) !== '[object Object]') return value;
  const entries = Object.entries(value as object).toSorted(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(entries.map(([key, each]) => [key, sorted(each)]));
};

const subjectOf = ({ caller }: KeyedCommand): string =>
  caller === undefined ? '' : (decodeValue(caller) as Caller).subject;

const idOf = (subject: string, key: string): string => `${subject.length}:${subject}${key}`;

const replyTo = (command: KeyedCommand, { fingerprint, status, value }: Answer): Reply =>
  fingerprint === command.idempotency[1] ? { status, value } : refusal('IDEMPOTENCY_KEY_REUSED', command);

const refusal = (code: ErrorCode, { name }: KeyedCommand): Reply => ({
  status: 'failed',
  value: encodeValue([code, name]),
});

const isFull = (store: Store, { limits }: Header, subject: string): boolean =>
  (usages(store).get(ALL) ?? 0) >= limitOf(limits, 'idempotencyBytesMax') ||
  (subject !== '' && (usages(store).get(subject) ?? 0) >= quotaOf(limits, 'idempotencyBytesMax'));

const expire = (store: Store, nowMs: number, countMax: number): void => {
  for (let count = 0; count < countMax; count++) {
    const [oldest] = answers(store).first(1);
    if (oldest === undefined || oldest.expiresMs > nowMs) return;
    forget(store, oldest);
  }
};

const forget = (store: Store, answer: Answer): void => {
  answers(store).delete(idOf(answer.subject, answer.key));
  charge(store, answer, -1);
};

const charge = (store: Store, { subject, key, value }: Answer, sign: 1 | -1): void => {
  const table = usages(store);
  for (const each of subject === '' ? [ALL] : [ALL, subject]) {
    const bytes = (table.get(each) ?? 0) + sign * (ANSWER_BYTES + subject.length + key.length + value.length);
    if (bytes === 0) table.delete(each);
    else table.put(each, bytes);
  }
};
