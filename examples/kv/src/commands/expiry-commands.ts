/** The commands on deadlines. */

import { lower, NOT_AN_INTEGER, text, type Call, type Command, type Handler } from './command.ts';
import { isInt64, parseInt64 } from '../resp/integer.ts';
import {
  EXPIRE_IF_ANY,
  EXPIRE_IF_EARLIER,
  EXPIRE_IF_LATER,
  EXPIRE_IF_NONE,
  OPERATIONS,
  type Expiry,
} from '../machine/operations.ts';
import { bulk, ErrorReply } from '../resp/reply.ts';
import { argument, groupOfKey, ONE, plainWrite, readPart, row, write } from './routing.ts';

/** The four ways to give a time, by the names of SET's options. */
const TIME_UNITS = {
  ex: { ms: 1000, isRelative: true },
  px: { ms: 1, isRelative: true },
  exat: { ms: 1000, isRelative: false },
  pxat: { ms: 1, isRelative: false },
} as const;

export type TimeUnit = keyof typeof TIME_UNITS;

export const isTimeUnit = (word: string): word is TimeUnit => Object.hasOwn(TIME_UNITS, word);

/** Reads the time in the argument `at`. As in Redis, the deadline must fit into 64 bits. */
export const parseExpiry = (
  call: Call,
  at: number,
  unit: TimeUnit,
  allowed: 'positive' | 'any',
): Expiry | ErrorReply => {
  const amount = parseInt64(text(call.args[at]));
  if (amount === undefined) return NOT_AN_INTEGER;
  const { isRelative } = TIME_UNITS[unit];
  const ms = amount * BigInt(TIME_UNITS[unit].ms);
  const fromMs = isRelative ? BigInt(call.server.store.clock.nowMs(groupOfKey(call, 1))) : 0n;
  if ((allowed === 'positive' && ms <= 0n) || !isInt64(ms) || !isInt64(fromMs + ms)) {
    return new ErrorReply(`ERR invalid expire time in '${lower(call.args[0])}' command`);
  }
  return isRelative ? `in ${ms}` : `at ${ms}`;
};

const CONDITIONS = new Map([
  ['nx', EXPIRE_IF_NONE],
  ['xx', EXPIRE_IF_ANY],
  ['gt', EXPIRE_IF_LATER],
  ['lt', EXPIRE_IF_EARLIER],
]);

const parseConditions = (words: readonly Buffer[]): number | ErrorReply => {
  let flags = 0;
  for (const word of words) {
    const flag = CONDITIONS.get(lower(word));
    if (flag === undefined) return new ErrorReply(`ERR Unsupported option ${text(word)}`);
    flags |= flag;
  }
  if ((flags & EXPIRE_IF_NONE) !== 0 && flags !== EXPIRE_IF_NONE) {
    return new ErrorReply('ERR NX and XX, GT or LT options at the same time are not compatible');
  }
  if ((flags & EXPIRE_IF_LATER) !== 0 && (flags & EXPIRE_IF_EARLIER) !== 0) {
    return new ErrorReply('ERR GT and LT options at the same time are not compatible');
  }
  return flags;
};

const expire =
  (unit: TimeUnit): Handler =>
  (call) => {
    const flags = parseConditions(call.args.slice(3));
    if (flags instanceof ErrorReply) return flags;
    const expiry = parseExpiry(call, 2, unit, 'any');
    if (expiry instanceof ErrorReply) return expiry;
    return write(call, OPERATIONS.expire, [argument(call, 1), bulk(expiry)], flags);
  };

const ttl =
  (unit: TimeUnit): Handler =>
  async (call) => {
    const { ms, isRelative } = TIME_UNITS[unit];
    const key = argument(call, 1);
    const groupIdx = groupOfKey(call, 1);
    const nowMs = call.server.store.clock.nowMs(groupIdx);
    const reply = await readPart(
      call,
      groupIdx,
      isRelative ? { kind: 'ttl', key, nowMs } : { kind: 'deadline', key },
    );
    return typeof reply === 'number' && reply > 0 ? Math.round(reply / ms) : reply;
  };

const setter = (name: string, unit: TimeUnit, summary: string): Command =>
  row([name, -3], 'write fast', ONE, ['generic', summary], expire(unit));

const getter = (name: string, unit: TimeUnit, summary: string): Command =>
  row([name, 2], 'readonly fast', ONE, ['generic', summary], ttl(unit));

export const expiryCommands: readonly Command[] = [
  setter('expire', 'ex', 'Let a key expire after some seconds'),
  setter('pexpire', 'px', 'Let a key expire after some milliseconds'),
  setter('expireat', 'exat', 'Set the deadline of a key, in seconds since 1970'),
  setter('pexpireat', 'pxat', 'Set the deadline of a key, in milliseconds since 1970'),
  getter('ttl', 'ex', 'Get the seconds until a key expires'),
  getter('pttl', 'px', 'Get the milliseconds until a key expires'),
  getter('expiretime', 'exat', 'Get the deadline of a key, in seconds since 1970'),
  getter('pexpiretime', 'pxat', 'Get the deadline of a key, in milliseconds since 1970'),
  row(
    ['persist', 2],
    'write fast',
    ONE,
    ['generic', 'Remove the deadline of a key'],
    plainWrite(OPERATIONS.persist),
  ),
];
