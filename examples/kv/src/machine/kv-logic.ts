/**
 * Executes operations, on entries in memory or in a database. All checks of a command are made here, in the order of
 * the log: does the key exist, is it a number, does it overflow? So each command is atomic.
 */

import { createHash } from 'node:crypto';

import { addDecimals, parseDecimal } from '../resp/decimal.ts';
import { isInt64, parseInt64 } from '../resp/integer.ts';
import { Keyspace } from './keyspace.ts';
import { NEVER, type Entries, type Entry, type ReadEntries } from './kv-entries.ts';
import { BULK_BYTES_MAX, REPLY_BYTES_MAX, SWEEP_KEYS_MAX } from '../resp/limits.ts';
import {
  decodeOperation,
  EXPIRE_IF_ANY,
  EXPIRE_IF_EARLIER,
  EXPIRE_IF_LATER,
  EXPIRE_IF_NONE,
  OPERATIONS,
  SET_IF_ABSENT,
  SET_IF_PRESENT,
  SET_RETURNS_COUNT,
  SET_RETURNS_OLD,
  type Operation,
} from './operations.ts';
import { answerQuery, decodeQuery } from './queries.ts';
import { bulk, bytesIn, bytesOf, ErrorReply, OK, REPLY_TOO_LARGE, type Reply } from '../resp/reply.ts';

export type { KvQuery } from './queries.ts';

/** Id of the state machine with the keys, in both versions. */
export const KV_SM_ID = 1;

const NOT_AN_INTEGER = new ErrorReply('ERR value is not an integer or out of range');
const NOT_A_FLOAT = new ErrorReply('ERR value is not a valid float');
const NOT_FINITE = new ErrorReply('ERR increment would produce NaN or Infinity');
const NO_SUCH_KEY = new ErrorReply('ERR no such key');
const OVERFLOW = new ErrorReply('ERR increment or decrement would overflow');
const TOO_LONG = new ErrorReply('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
const UNKNOWN_OPERATION = new ErrorReply('ERR the operation in the log is unknown to this version');

const is = (flags: number, flag: number): boolean => (flags & flag) !== 0;

const valueOf = (entry: Entry | undefined, absent: string): Buffer => bytesOf(entry?.value ?? bulk(absent));

/** Executes an encoded operation from the log, at its agreed time. */
export const applyOperation = (entries: Entries, value: Uint8Array, nowMs: number): Reply => {
  const operation = decodeOperation(value);
  const key = operation?.fields[0];
  const plain = operation?.code === OPERATIONS.set && operation.flags === 0 ? operation.fields[1] : undefined;
  if (key === undefined || plain === undefined)
    return apply(new Keyspace(entries, Math.floor(nowMs)), operation);
  // A plain SET does the same whether the key has expired or not, so it need not pay for the time.
  entries.set(key, plain, false);
  return OK;
};

const apply = (keys: Keyspace, operation: Operation | undefined): Reply => {
  if (operation === undefined) return UNKNOWN_OPERATION;
  const { code, flags, fields } = operation;
  const [first, second, third] = fields;
  switch (code) {
    case OPERATIONS.delete:
      return fields.filter((key) => keys.delete(key)).length;
    case OPERATIONS.setMany:
      return setMany(keys, fields);
    case OPERATIONS.setManyIfAbsent:
      if (fields.some((key, index) => index % 2 === 0 && keys.has(key))) return 0;
      return setMany(keys, fields) === OK ? 1 : UNKNOWN_OPERATION;
    case OPERATIONS.flush:
      keys.entries.clear();
      return OK;
    case OPERATIONS.transaction:
      return transact(keys, fields);
    case OPERATIONS.query: {
      const query = decodeQuery(fields);
      return query === undefined ? UNKNOWN_OPERATION : answerQuery(keys, query);
    }
    case OPERATIONS.sweep:
      keys.entries.deleteExpired(keys.nowMs, SWEEP_KEYS_MAX);
      return keys.nowMs;
    default:
  }
  if (first === undefined) return UNKNOWN_OPERATION;
  if (code === OPERATIONS.getDelete) return getDelete(keys, first);
  if (code === OPERATIONS.persist) return persist(keys, first);
  if (second === undefined) return UNKNOWN_OPERATION;
  switch (code) {
    case OPERATIONS.set:
      return setOne(keys, first, second, flags, NEVER);
    case OPERATIONS.increment:
      return increment(keys, first, second);
    case OPERATIONS.incrementFloat:
      return incrementFloat(keys, first, second);
    case OPERATIONS.append:
      return append(keys, first, second);
    case OPERATIONS.expire:
      return expire(keys, first, second, flags);
    case OPERATIONS.getExpiring:
      return getExpiring(keys, first, second);
    case OPERATIONS.rename:
      return rename(keys, first, second, is(flags, SET_IF_ABSENT));
    default:
  }
  if (third === undefined) return UNKNOWN_OPERATION;
  switch (code) {
    case OPERATIONS.setExpiring:
      return setOne(keys, first, second, flags, deadlineFrom(keys, first, third));
    case OPERATIONS.compareAndSet:
      return compareAndSet(keys, first, second, third);
    case OPERATIONS.setRange:
      return setRange(keys, first, second, third);
    default:
      return UNKNOWN_OPERATION;
  }
};

/** As in Redis, an error does not stop the operations behind it, and undoes nothing. */
const transact = (keys: Keyspace, operations: readonly Buffer[]): Reply => {
  if (operations.some((each) => each[0] === OPERATIONS.transaction)) return UNKNOWN_OPERATION;
  let bytes = 0;
  return operations.map((operation) => {
    const reply = apply(keys, decodeOperation(operation));
    if (bytes + bytesIn(reply) > REPLY_BYTES_MAX) return REPLY_TOO_LARGE;
    bytes += bytesIn(reply);
    return reply;
  });
};

/** The deadline that a field of the type `Expiry` gives to a key. */
const deadlineFrom = (keys: Keyspace, key: Buffer, expiry: Buffer): number => {
  const [, word, ms = '0'] = /^(in|at|keep)(?: (-?\d{1,19}))?$/.exec(expiry.toString('latin1')) ?? [];
  if (word === undefined) return NEVER;
  if (word === 'keep') return keys.deadlineOf(key) ?? NEVER;
  return Math.min((word === 'in' ? keys.nowMs : 0) + Number(ms), Number.MAX_SAFE_INTEGER);
};

const setOne = (keys: Keyspace, key: Buffer, value: Buffer, flags: number, deadlineMs: number): Reply => {
  // Without flags, the old value is not needed.
  const old = flags === 0 ? null : (keys.get(key)?.value ?? null);
  const refused = old === null ? is(flags, SET_IF_PRESENT) : is(flags, SET_IF_ABSENT);
  if (!refused) {
    keys.set(key, value);
    if (deadlineMs !== NEVER) keys.setDeadline(key, deadlineMs);
  }
  if (is(flags, SET_RETURNS_OLD)) return old;
  if (is(flags, SET_RETURNS_COUNT)) return refused ? 0 : 1;
  return refused ? null : OK;
};

const setMany = (keys: Keyspace, fields: readonly Buffer[]): Reply => {
  if (fields.length % 2 !== 0) return UNKNOWN_OPERATION;
  for (const [index, value] of fields.entries()) {
    const key = fields[index - 1];
    if (index % 2 === 1 && key !== undefined) keys.set(key, value);
  }
  return OK;
};

const getDelete = (keys: Keyspace, key: Buffer): Reply => {
  const old = keys.get(key)?.value ?? null;
  keys.delete(key);
  return old;
};

const increment = (keys: Keyspace, key: Buffer, by: Buffer): Reply => {
  const old = keys.get(key);
  const present = parseInt64(valueOf(old, '0').toString('latin1'));
  const delta = parseInt64(by.toString('latin1'));
  if (present === undefined || delta === undefined) return NOT_AN_INTEGER;
  const sum = present + delta;
  if (!isInt64(sum)) return OVERFLOW;
  keys.update(key, old, bulk(String(sum)));
  return sum;
};

const incrementFloat = (keys: Keyspace, key: Buffer, by: Buffer): Reply => {
  const old = keys.get(key);
  const present = parseDecimal(valueOf(old, '0').toString('latin1'));
  const delta = parseDecimal(by.toString('latin1'));
  if (present === undefined || delta === undefined) return NOT_A_FLOAT;
  const sum = addDecimals(present, delta);
  if (sum === undefined) return NOT_FINITE;
  keys.update(key, old, bulk(sum));
  return bulk(sum);
};

const append = (keys: Keyspace, key: Buffer, tail: Buffer): Reply => {
  const old = keys.get(key);
  const value = Buffer.concat([valueOf(old, ''), tail]);
  if (value.length > BULK_BYTES_MAX) return TOO_LONG;
  keys.update(key, old, value);
  return value.length;
};

const setRange = (keys: Keyspace, key: Buffer, offset: Buffer, part: Buffer): Reply => {
  const start = Number(parseInt64(offset.toString('latin1')) ?? -1);
  if (start < 0) return UNKNOWN_OPERATION;
  const old = keys.get(key);
  const present = valueOf(old, '');
  if (part.length === 0) return present.length;
  if (start + part.length > BULK_BYTES_MAX) return TOO_LONG;
  const value = Buffer.alloc(Math.max(present.length, start + part.length));
  value.set(present);
  value.set(part, start);
  keys.update(key, old, value);
  return value.length;
};

const compareAndSet = (keys: Keyspace, key: Buffer, expected: Buffer, value: Buffer): Reply => {
  const old = keys.get(key);
  if (old === undefined || !bytesOf(old.value).equals(expected)) return 0;
  keys.update(key, old, value);
  return 1;
};

const rename = (keys: Keyspace, from: Buffer, to: Buffer, ifAbsent: boolean): Reply => {
  const old = keys.get(from);
  if (old === undefined) return NO_SUCH_KEY;
  if (ifAbsent && keys.has(to)) return 0;
  if (!from.equals(to)) {
    const { value, deadlineMs } = old;
    keys.delete(from);
    setOne(keys, to, bytesOf(value), 0, deadlineMs);
  }
  return ifAbsent ? 1 : OK;
};

const expire = (keys: Keyspace, key: Buffer, expiry: Buffer, flags: number): Reply => {
  const presentMs = keys.deadlineOf(key);
  if (presentMs === undefined) return 0;
  const deadlineMs = deadlineFrom(keys, key, expiry);
  const refused =
    is(flags, presentMs === NEVER ? EXPIRE_IF_ANY : EXPIRE_IF_NONE) ||
    (is(flags, EXPIRE_IF_LATER) && deadlineMs <= presentMs) ||
    (is(flags, EXPIRE_IF_EARLIER) && deadlineMs >= presentMs);
  if (refused) return 0;
  keys.setDeadline(key, deadlineMs);
  return 1;
};

const persist = (keys: Keyspace, key: Buffer): Reply => {
  if ((keys.deadlineOf(key) ?? NEVER) === NEVER) return 0;
  keys.setDeadline(key, NEVER);
  return 1;
};

const getExpiring = (keys: Keyspace, key: Buffer, expiry: Buffer): Reply => {
  const old = keys.get(key)?.value ?? null;
  if (old !== null) keys.setDeadline(key, deadlineFrom(keys, key, expiry));
  return old;
};

/** Equal states have the same hash, in memory and in a database. Without deadlines, it is that of the first release. */
export const hashEntries = (entries: ReadEntries): Uint8Array => {
  const hash = createHash('sha256');
  const length = Buffer.alloc(8);
  const hasDeadlines = entries.earliestMs !== NEVER;
  if (hasDeadlines) hash.update(`${entries.clockMs};`);
  for (const [key, value] of entries.sorted()) {
    length.writeUInt32BE(key.length, 0);
    length.writeUInt32BE(value.length, 4);
    hash.update(length).update(key).update(value);
    if (hasDeadlines) hash.update(`${entries.deadlineOf(key)};`);
  }
  return hash.digest();
};
