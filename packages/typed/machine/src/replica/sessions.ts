/**
 * The rules of sessions, by which a command runs once and in call order (docs/internals/machines.md, "Sessions"). `owner`
 * is the subject that an entry of a strict machine names, or '' for none. Other machines pass undefined.
 */

import { InvariantViolation } from '@gaios/sm-base';
import type { CommandEntry } from '../protocol/entry-kinds.ts';
import {
  SESSION_WINDOW,
  WIDE_WINDOW,
  WIDE_WINDOW_BYTES,
  type Reply,
  type Sequence,
} from '@gaios/handles/internal';
import { EXPIRIES_PER_OPEN, quotaOf } from './limits.ts';
import { hashedName, isHashedName, statusReply, tombstoneOf } from './replies.ts';
import type { Header, Store, StoredSession, Table } from './store.ts';

/** What the sessions of one subject hold. */
interface Usage {
  readonly sessions: number;
  readonly bytes: number;
}

const usages = (store: Store): Table<Usage> => store.table('sessions of subjects');

export const openSession = (store: Store, header: Header, id: string, owner?: string): void => {
  // Only a copy of an entry's bytes has its nonce again. It must not reset the session.
  if (store.session(id) !== undefined) return;
  for (let count = 0; count < EXPIRIES_PER_OPEN; count++) {
    const oldest = store.oldestSession();
    if (oldest === undefined || !hasExpired(header, oldest)) break;
    end(store, header, oldest);
  }
  store.putSession({ id, owner, floor: 1, last: 0, usedMs: header.nowMs, bytes: 0 });
  header.sessions++;
  evict(store, header, owner, 1, 0);
};

export const closeSession = (store: Store, header: Header, id: string, owner?: string): void => {
  const session = sessionOf(store, header, id, owner);
  if (session !== undefined) end(store, header, session);
};

/** Calls `run` if it is the command's turn, and records the reply for repeats. */
export const runOnce = (
  store: Store,
  header: Header,
  command: CommandEntry,
  run: () => Reply,
  owner?: string,
): Reply => {
  const session = sessionOf(store, header, command.session, owner);
  if (session === undefined) return statusReply('expired');
  if (hasExpired(header, session)) {
    end(store, header, session);
    return statusReply('expired');
  }
  const isCounted = session.owner === owner;
  const bytesCounted = isCounted ? session.bytes : 0;
  session.owner = owner;
  session.usedMs = header.nowMs;
  if (command.floor > session.floor) {
    session.floor = command.floor;
    const ofAll = session.floor > session.last ? session.bytes : undefined;
    resize(header, session, -store.deleteRepliesBelow(session.id, session.floor, ofAll));
  }
  let reply = replyWithoutRunning(store, header, session, command.number);
  if (reply === undefined) {
    assertTurn(session, command.number);
    reply = run();
    session.last = command.number;
    store.putReply(session.id, command.number, reply);
    resize(header, session, reply.value.length);
  }
  assertBytes(header, session);
  store.putSession(session);
  evict(store, header, owner, isCounted ? 0 : 1, session.bytes - bytesCounted);
  return reply;
};

/** The reply that a repeat would get. It changes nothing, so it needs no entry. */
export const recordedReply = (
  store: Store,
  { session: { id }, number }: Sequence,
  owner: string,
): Reply | undefined => {
  const session = store.session(id);
  return session !== undefined && (session.owner ?? owner) === owner ? store.reply(id, number) : undefined;
};

/** For anybody else, the session does not exist. One from before the machine was strict goes to its next user. */
const sessionOf = (
  store: Store,
  header: Header,
  id: string,
  owner: string | undefined,
): StoredSession | undefined => {
  const session = store.session(id);
  if (session?.owner === undefined || session.owner === owner) return session;
  const isPurged = header.isPurged === true && owner !== undefined && session.owner === hashedName(owner);
  return isPurged ? rewrite(store, header, session, owner, (reply) => reply) : undefined;
};

/**
 * For a purge: ends the sessions that have expired. Those that were last used up to this time keep only tombstones, and the
 * hash of their owner. Each session goes to the end of the order of use once, which leaves that order as it was.
 */
export const eraseSessions = (store: Store, header: Header, beforeMs: number): void => {
  for (let left = header.sessions; left > 0; left--) {
    const session = store.oldestSession() as StoredSession;
    const { owner, usedMs } = session;
    if (hasExpired(header, session)) end(store, header, session);
    else if (usedMs > beforeMs) store.putSession(session);
    else
      rewrite(store, header, session, owner && !isHashedName(owner) ? hashedName(owner) : owner, tombstoneOf);
  }
};

const rewrite = (
  store: Store,
  header: Header,
  old: StoredSession,
  owner: string | undefined,
  change: (reply: Reply) => Reply,
): StoredSession => {
  const replies = new Map<number, Reply>();
  for (let number = old.floor; number <= old.last; number++) {
    const reply = store.reply(old.id, number);
    if (reply !== undefined) replies.set(number, change(reply));
  }
  end(store, header, old);
  const session = { ...old, owner, bytes: 0 };
  for (const { value } of replies.values()) resize(header, session, value.length);
  store.putSession(session);
  for (const [number, reply] of replies) store.putReply(session.id, number, reply);
  header.sessions++;
  if (owner) charge(store, owner, 1, session.bytes);
  return session;
};

const replyWithoutRunning = (
  store: Store,
  { limits }: Header,
  session: StoredSession,
  number: number,
): Reply | undefined => {
  if (number < session.floor) return statusReply('stale');
  if (number <= session.last) return store.reply(session.id, number);
  // The session in use is never evicted. So beyond the quota, its caller must first confirm the replies that it has.
  if (session.owner && session.bytes > quotaOf(limits, 'sessionBytesMax')) return statusReply('early');
  if (number - session.floor >= SESSION_WINDOW && session.bytes > WIDE_WINDOW_BYTES)
    return statusReply('early');
  return number === Math.max(session.last + 1, session.floor) ? undefined : statusReply('early');
};

const assertTurn = ({ floor, last }: StoredSession, number: number): void => {
  if (number > last && number - floor < WIDE_WINDOW) return;
  const sentence = 'C7: a command runs only after the last one of its session, and within the window';
  throw new InvariantViolation(sentence, { number, floor, last });
};

const assertBytes = ({ sessionBytes }: Header, { bytes }: StoredSession): void => {
  if (bytes >= 0 && bytes <= sessionBytes) return;
  throw new InvariantViolation('C8: no session has more bytes than all sessions together', {
    bytes,
    sessionBytes,
  });
};

const hasExpired = ({ nowMs, limits }: Header, { usedMs }: StoredSession): boolean =>
  nowMs - usedMs > limits.sessionTtlMs;

const resize = (header: Header, session: StoredSession, bytes: number): void => {
  session.bytes += bytes;
  header.sessionBytes += bytes;
};

/**
 * Counts what the session that was just used has added, and makes room: first among the sessions of its owner. Never ends
 * that session, since its caller may not have the reply yet.
 */
const evict = (
  store: Store,
  header: Header,
  owner: string | undefined,
  sessions: number,
  bytes: number,
): void => {
  const { limits } = header;
  if (owner && (sessions !== 0 || bytes !== 0)) {
    const [countMax, bytesMax] = [quotaOf(limits, 'sessionsMax'), quotaOf(limits, 'sessionBytesMax')];
    let usage = charge(store, owner, sessions, bytes);
    if (sessions > 0 && header.isPurged) evictPurged(store, header, owner, countMax - usage.sessions);
    while (usage.sessions > 1 && (usage.sessions > countMax || usage.bytes > bytesMax)) {
      end(store, header, store.oldestSession(owner) as StoredSession);
      usage = usages(store).get(owner) as Usage;
    }
  }
  const { sessionsMax, sessionBytesMax } = limits;
  while (header.sessions > 1 && (header.sessions > sessionsMax || header.sessionBytes > sessionBytesMax))
    end(store, header, store.oldestSession() as StoredSession);
};

/** A purge has put the older sessions of a subject under its hash. They share its quota, of which `room` is left. */
const evictPurged = (store: Store, header: Header, owner: string, room: number): void => {
  const hashed = hashedName(owner);
  for (let count = usages(store).get(hashed)?.sessions ?? 0; count > Math.max(0, room); count--)
    end(store, header, store.oldestSession(hashed) as StoredSession);
};

const charge = (store: Store, owner: string, sessions: number, bytes: number): Usage => {
  const table = usages(store);
  const before = table.get(owner);
  const usage = { sessions: (before?.sessions ?? 0) + sessions, bytes: (before?.bytes ?? 0) + bytes };
  if (usage.sessions === 0) table.delete(owner);
  else table.put(owner, usage);
  return usage;
};

const end = (store: Store, header: Header, { id, owner, bytes }: StoredSession): void => {
  store.deleteSession(id);
  header.sessions--;
  header.sessionBytes -= bytes;
  if (owner) charge(store, owner, -1, -bytes);
};
