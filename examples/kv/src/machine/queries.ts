/** Reads: what they ask, how they are answered, and their encoding for when they go through the log. */

import { globMatches } from '../resp/glob.ts';
import { ReadKeyspace } from './keyspace.ts';
import { NEVER, type ReadEntries } from './kv-entries.ts';
import { REPLY_BYTES_MAX } from '../resp/limits.ts';
import { encodeOperation, OPERATIONS } from './operations.ts';
import { bytesOf, REPLY_TOO_LARGE, type Reply } from '../resp/reply.ts';

/** One query. `StateMachine.query` gets a list of them, because many GETs may share one read of the group. */
export type KvQuery =
  | { readonly kind: 'get' | 'strlen' | 'type' | 'deadline'; readonly key: Buffer }
  /** `nowMs` is the reader's estimate of the agreed time. */
  | { readonly kind: 'ttl'; readonly key: Buffer; readonly nowMs: number }
  | { readonly kind: 'getrange'; readonly key: Buffer; readonly start: number; readonly end: number }
  | { readonly kind: 'mget' | 'exists'; readonly keys: readonly Buffer[] }
  | { readonly kind: 'keys'; readonly pattern: Buffer }
  | { readonly kind: 'scan'; readonly pattern: Buffer; readonly position: number; readonly count: number }
  /** `expires` counts the keys that will expire. `earliest` is null, or the earliest deadline and the recorded time. */
  | { readonly kind: 'dbsize' | 'expires' | 'earliest' };

/** The reply to `scan`. */
export type ScanPage = readonly [next: number, examined: number, keys: readonly Buffer[]];

/** A reply that rests on keys with deadlines. The reader has to judge whether the agreed time may have reached them. */
export class Expiring {
  readonly reply: Reply;
  readonly validUntilMs: number;

  constructor(reply: Reply, validUntilMs: number) {
    this.reply = reply;
    this.validUntilMs = validUntilMs;
  }
}

export type Answer = Reply | Expiring;

/** For readers that do not mind a key whose deadline has just passed. */
export const replyIn = (answer: Answer): Reply => (answer instanceof Expiring ? answer.reply : answer);

/** Answers the queries of one read. */
export const answerQueries = (entries: ReadEntries, queries: unknown): Answer[] => {
  const keys = new ReadKeyspace(entries, entries.clockMs);
  return (queries as readonly KvQuery[]).map((query) => {
    keys.validUntilMs = NEVER;
    const reply = answerQuery(keys, query);
    return keys.validUntilMs === NEVER ? reply : new Expiring(reply, keys.validUntilMs);
  });
};

export const answerQuery = (keys: ReadKeyspace, query: KvQuery): Reply => {
  const { entries } = keys;
  switch (query.kind) {
    case 'get':
      return keys.get(query.key)?.value ?? null;
    case 'strlen':
      return keys.get(query.key)?.value.length ?? 0;
    case 'type':
      return keys.has(query.key) ? 'string' : 'none';
    case 'deadline':
      return timeLeft(keys.deadlineOf(query.key), 0);
    case 'ttl':
      return timeLeft(keys.deadlineOf(query.key), Math.max(keys.nowMs, query.nowMs));
    case 'getrange':
      return range(bytesOf(keys.get(query.key)?.value ?? EMPTY), query);
    case 'mget':
      return getMany(keys, query.keys);
    case 'exists':
      return query.keys.filter((key) => keys.has(key)).length;
    case 'keys':
      return keys.live(matching(entries.keys(), query.pattern));
    case 'scan': {
      const page = entries.page(query.position, query.count);
      return [page.next, page.keys.length, keys.live(matching(page.keys, query.pattern))] satisfies ScanPage;
    }
    case 'dbsize':
      return keys.count();
    case 'expires':
      return entries.countDeadlines(NEVER) - entries.countDeadlines(keys.nowMs);
    case 'earliest':
      return entries.earliestMs === NEVER ? null : [entries.earliestMs, keys.nowMs];
    default:
      return null;
  }
};

const EMPTY = Buffer.alloc(0);

/** As in Redis: -2 without a key, and -1 without a deadline. */
const timeLeft = (deadlineMs: number | undefined, nowMs: number): number => {
  if (deadlineMs === undefined) return -2;
  return deadlineMs === NEVER ? -1 : Math.max(0, deadlineMs - nowMs);
};

/** Both ends are included. Negative ones count from the end of the value. */
const range = (value: Buffer, { start, end }: { start: number; end: number }): Buffer => {
  if (start < 0 && end < 0 && start > end) return EMPTY;
  const indexOf = (at: number): number => (at < 0 ? Math.max(0, value.length + at) : at);
  return value.subarray(indexOf(start), indexOf(end) + 1);
};

const matching = (keys: readonly Buffer[], pattern: Buffer): Buffer[] => {
  const glob = pattern.toString('latin1');
  return keys.filter((key) => globMatches(glob, key.toString('latin1')));
};

/** Stops as soon as the reply is too large, because each value from a database is a new copy. */
const getMany = (keys: ReadKeyspace, wanted: readonly Buffer[]): Reply => {
  const values: Reply[] = [];
  let bytes = 0;
  for (const key of wanted) {
    const value = keys.get(key)?.value ?? null;
    bytes += value?.length ?? 0;
    if (bytes > REPLY_BYTES_MAX) return REPLY_TOO_LARGE;
    values.push(value);
  }
  return values;
};

const operandsOf = (query: KvQuery): readonly (Buffer | number)[] => {
  if (query.kind === 'getrange') return [query.key, query.start, query.end];
  if (query.kind === 'scan') return [query.pattern, query.position, query.count];
  if ('key' in query) return [query.key];
  if ('keys' in query) return query.keys;
  return 'pattern' in query ? [query.pattern] : [];
};

/** The fields are the name of the kind, which must therefore never change, and the operands. */
export const encodeQuery = (query: KvQuery): Buffer =>
  encodeOperation(
    OPERATIONS.query,
    [query.kind, ...operandsOf(query)].map((each) => (Buffer.isBuffer(each) ? each : Buffer.from(`${each}`))),
  );

export const decodeQuery = ([name, ...operands]: readonly Buffer[]): KvQuery | undefined => {
  const kind = name?.toString('latin1') ?? '';
  const [key = EMPTY] = operands;
  const numberAt = (index: number): number => Math.trunc(Number(operands[index]?.toString('latin1'))) || 0;
  switch (kind) {
    case 'get':
    case 'strlen':
    case 'type':
    case 'deadline':
      return { kind, key };
    case 'ttl':
      // An operation has the agreed time, and needs no estimate.
      return { kind, key, nowMs: 0 };
    case 'getrange':
      return { kind, key, start: numberAt(1), end: numberAt(2) };
    case 'mget':
    case 'exists':
      return { kind, keys: operands };
    case 'keys':
      return { kind, pattern: key };
    case 'scan':
      return { kind, pattern: key, position: numberAt(1), count: numberAt(2) };
    case 'dbsize':
      return { kind };
    default:
      return undefined;
  }
};
