/**
 * Executes operations and queries, on entries in memory or in a database. All checks of a command are made here, in the
 * order of the log: does the key exist, is it a number, does it overflow? So each command is atomic.
 */

import { createHash } from 'node:crypto';

import { globMatches } from '../resp/glob.ts';
import { isInt64, parseInt64 } from '../resp/integer.ts';
import type { Entries, ReadEntries } from './kv-entries.ts';
import { BULK_BYTES_MAX, REPLY_BYTES_MAX } from '../resp/limits.ts';
import {
  decodeOperation,
  OPERATIONS,
  SET_IF_ABSENT,
  SET_IF_PRESENT,
  SET_RETURNS_COUNT,
  SET_RETURNS_OLD,
} from './operations.ts';
import { bulk, bytesOf, ErrorReply, OK, REPLY_TOO_LARGE, type Reply } from '../resp/reply.ts';

/** Id of the state machine with the keys, in both versions. */
export const KV_SM_ID = 1;

/** One query. `StateMachine.query` gets a list of them, because many GETs may share one read of the group. */
export type KvQuery =
  | { readonly kind: 'get' | 'strlen'; readonly key: Buffer }
  | { readonly kind: 'mget' | 'exists'; readonly keys: readonly Buffer[] }
  | { readonly kind: 'keys'; readonly pattern: Buffer }
  | { readonly kind: 'dbsize' };

const NOT_AN_INTEGER = new ErrorReply('ERR value is not an integer or out of range');
const OVERFLOW = new ErrorReply('ERR increment or decrement would overflow');
const TOO_LONG = new ErrorReply('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
const UNKNOWN_OPERATION = new ErrorReply('ERR the operation in the log is unknown to this version');

const is = (flags: number, flag: number): boolean => (flags & flag) !== 0;

/** Executes an encoded operation from the log. */
export const applyOperation = (entries: Entries, value: Uint8Array): Reply => {
  const operation = decodeOperation(value);
  if (operation === undefined) return UNKNOWN_OPERATION;
  const { code, flags, fields } = operation;
  const [first, second, third] = fields;
  switch (code) {
    case OPERATIONS.delete:
      return fields.filter((key) => entries.delete(key)).length;
    case OPERATIONS.setMany:
      return setMany(entries, fields);
    case OPERATIONS.flush:
      entries.clear();
      return OK;
    default:
  }
  if (first === undefined) return UNKNOWN_OPERATION;
  if (code === OPERATIONS.getDelete) return getDelete(entries, first);
  if (second === undefined) return UNKNOWN_OPERATION;
  switch (code) {
    case OPERATIONS.set:
      return setOne(entries, first, second, flags);
    case OPERATIONS.increment:
      return increment(entries, first, second);
    case OPERATIONS.append:
      return append(entries, first, second);
    case OPERATIONS.compareAndSet:
      return third === undefined ? UNKNOWN_OPERATION : compareAndSet(entries, first, second, third);
    default:
      return UNKNOWN_OPERATION;
  }
};

const setOne = (entries: Entries, key: Buffer, value: Buffer, flags: number): Reply => {
  if (flags === 0) {
    // A plain SET does not need the old value.
    entries.set(key, value);
    return OK;
  }
  const old = entries.get(key) ?? null;
  const refused = old === null ? is(flags, SET_IF_PRESENT) : is(flags, SET_IF_ABSENT);
  if (!refused) entries.set(key, value);
  if (is(flags, SET_RETURNS_OLD)) return old;
  if (is(flags, SET_RETURNS_COUNT)) return refused ? 0 : 1;
  return refused ? null : OK;
};

const setMany = (entries: Entries, fields: readonly Buffer[]): Reply => {
  if (fields.length % 2 !== 0) return UNKNOWN_OPERATION;
  for (const [index, value] of fields.entries()) {
    const key = fields[index - 1];
    if (index % 2 === 1 && key !== undefined) entries.set(key, value);
  }
  return OK;
};

const getDelete = (entries: Entries, key: Buffer): Reply => {
  const old = entries.get(key) ?? null;
  entries.delete(key);
  return old;
};

const increment = (entries: Entries, key: Buffer, by: Buffer): Reply => {
  const present = parseInt64(bytesOf(entries.get(key) ?? bulk('0')).toString('latin1'));
  const delta = parseInt64(by.toString('latin1'));
  if (present === undefined || delta === undefined) return NOT_AN_INTEGER;
  const sum = present + delta;
  if (!isInt64(sum)) return OVERFLOW;
  entries.set(key, bulk(String(sum)));
  return sum;
};

const append = (entries: Entries, key: Buffer, tail: Buffer): Reply => {
  const value = Buffer.concat([bytesOf(entries.get(key) ?? bulk('')), tail]);
  if (value.length > BULK_BYTES_MAX) return TOO_LONG;
  entries.set(key, value);
  return value.length;
};

const compareAndSet = (entries: Entries, key: Buffer, expected: Buffer, value: Buffer): Reply => {
  const old = entries.get(key);
  if (old === undefined || !bytesOf(old).equals(expected)) return 0;
  entries.set(key, value);
  return 1;
};

/** Answers the queries of one read. */
export const answerQueries = (entries: ReadEntries, query: unknown): Reply[] =>
  (query as readonly KvQuery[]).map((each) => answer(entries, each));

/** Stops as soon as the reply is too large, because each value from a database is a new copy. */
const getMany = (entries: ReadEntries, keys: readonly Buffer[]): Reply => {
  const values: Reply[] = [];
  let bytes = 0;
  for (const key of keys) {
    const value = entries.get(key) ?? null;
    bytes += value?.length ?? 0;
    if (bytes > REPLY_BYTES_MAX) return REPLY_TOO_LARGE;
    values.push(value);
  }
  return values;
};

const answer = (entries: ReadEntries, query: KvQuery): Reply => {
  switch (query.kind) {
    case 'get':
      return entries.get(query.key) ?? null;
    case 'strlen':
      return entries.get(query.key)?.length ?? 0;
    case 'mget':
      return getMany(entries, query.keys);
    case 'exists':
      return query.keys.filter((key) => entries.has(key)).length;
    case 'keys': {
      const pattern = query.pattern.toString('latin1');
      return entries.keys().filter((key) => globMatches(pattern, key.toString('latin1')));
    }
    case 'dbsize':
      return entries.size;
    default:
      return UNKNOWN_OPERATION;
  }
};

/** Equal entries have the same hash, in memory and in a database. */
export const hashEntries = (entries: ReadEntries): Uint8Array => {
  const hash = createHash('sha256');
  const length = Buffer.alloc(8);
  for (const [key, value] of entries.sorted()) {
    length.writeUInt32BE(key.length, 0);
    length.writeUInt32BE(value.length, 4);
    hash.update(length).update(key).update(value);
  }
  return hash.digest();
};
