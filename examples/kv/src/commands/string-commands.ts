/** The commands on values. Each one selects its groups. The state machine decides what it does there. */

import {
  lower,
  NOT_AN_INTEGER,
  SYNTAX_ERROR,
  text,
  wrongArity,
  type Call,
  type Command,
  type Handler,
} from './command.ts';
import { isTimeUnit, parseExpiry, type TimeUnit } from './expiry-commands.ts';
import { allParts } from '../store/failures.ts';
import { INT64_MIN, parseInt64 } from '../resp/integer.ts';
import {
  OPERATIONS,
  SET_IF_ABSENT,
  SET_IF_PRESENT,
  SET_RETURNS_COUNT,
  SET_RETURNS_OLD,
  type Expiry,
} from '../machine/operations.ts';
import { bulk, ErrorReply, OK, withinBounds, type Reply } from '../resp/reply.ts';
import {
  ALL,
  argument,
  atomicWrite,
  byGroup,
  firstError,
  ONE,
  plainWrite,
  read,
  readPart,
  row,
  write,
  writeParts,
} from './routing.ts';

/** The options of a command that take no argument: flags, and what becomes of the deadline. */
type Switches = ReadonlyMap<string, number | Expiry>;

const SET_SWITCHES: Switches = new Map<string, number | Expiry>([
  ['nx', SET_IF_ABSENT],
  ['xx', SET_IF_PRESENT],
  ['get', SET_RETURNS_OLD],
  ['keepttl', 'keep'],
]);
const GETEX_SWITCHES: Switches = new Map([['persist', 'never']]);

/** As in Redis, an option may be repeated, but two different ones must not both say what becomes of the deadline. */
const parseOptions = (
  call: Call,
  from: number,
  switches: Switches,
): { flags: number; expiry: Expiry | undefined } | ErrorReply => {
  let flags = 0;
  let chosen: string | undefined;
  let expiry: Expiry | ErrorReply | undefined;
  for (let at = from; at < call.args.length; at++) {
    const option = lower(call.args[at]);
    const meaning = switches.get(option);
    if (typeof meaning === 'number') {
      flags |= meaning;
      continue;
    }
    if ((chosen ??= option) !== option) return SYNTAX_ERROR;
    if (meaning !== undefined) expiry = meaning;
    else if (isTimeUnit(option) && ++at < call.args.length)
      expiry = parseExpiry(call, at, option, 'positive');
    else return SYNTAX_ERROR;
  }
  if ((flags & SET_IF_ABSENT) !== 0 && (flags & SET_IF_PRESENT) !== 0) return SYNTAX_ERROR;
  return expiry instanceof ErrorReply ? expiry : { flags, expiry };
};

const set: Handler = (call) => {
  if (call.args.length === 3) return write(call, OPERATIONS.set, call.args.slice(1));
  const options = parseOptions(call, 3, SET_SWITCHES);
  if (options instanceof ErrorReply) return options;
  const { flags, expiry } = options;
  const fields = call.args.slice(1, 3);
  if (expiry === undefined) return write(call, OPERATIONS.set, fields, flags);
  return write(call, OPERATIONS.setExpiring, [...fields, bulk(expiry)], flags);
};

const setex =
  (unit: TimeUnit): Handler =>
  (call) => {
    const expiry = parseExpiry(call, 2, unit, 'positive');
    if (expiry instanceof ErrorReply) return expiry;
    return write(call, OPERATIONS.setExpiring, [argument(call, 1), argument(call, 3), bulk(expiry)]);
  };

const get: Handler = (call) => read(call, { kind: 'get', key: argument(call, 1) });

const getex: Handler = (call) => {
  const options = parseOptions(call, 2, GETEX_SWITCHES);
  if (options instanceof ErrorReply) return options;
  if (options.expiry === undefined) return get(call);
  return write(call, OPERATIONS.getExpiring, [argument(call, 1), bulk(options.expiry)]);
};

const getrange: Handler = (call) => {
  const [start, end] = call.args.slice(2).map((word) => parseInt64(text(word)));
  if (start === undefined || end === undefined) return NOT_AN_INTEGER;
  return read(call, { kind: 'getrange', key: argument(call, 1), start: Number(start), end: Number(end) });
};

const setrange: Handler = (call) => {
  const offset = parseInt64(text(call.args[2]));
  if (offset === undefined) return NOT_AN_INTEGER;
  if (offset < 0n) return new ErrorReply('ERR offset is out of range');
  return write(call, OPERATIONS.setRange, call.args.slice(1));
};

const increment =
  (sign: 1n | -1n, fixed?: bigint): Handler =>
  (call) => {
    const amount = fixed ?? parseInt64(text(call.args[2]));
    if (amount === undefined) return NOT_AN_INTEGER;
    if (sign === -1n && amount === INT64_MIN) return new ErrorReply('ERR decrement would overflow');
    return write(call, OPERATIONS.increment, [argument(call, 1), bulk(String(sign * amount))]);
  };

const mset: Handler = async (call) => {
  if (call.args.length % 2 === 0) return wrongArity('mset');
  const replies = await writeParts(call, OPERATIONS.setMany, 2, OK);
  return firstError(replies) ?? OK;
};

const mget: Handler = async (call) => {
  const groups = [...byGroup(call, 1)];
  const parts = groups.map(([groupIdx, positions]) =>
    readPart(call, groupIdx, { kind: 'mget', keys: positions.map((index) => argument(call, index)) }),
  );
  const values: Reply[] = Array.from({ length: call.args.length - 1 }, () => null);
  const replies = await allParts(parts, 'read');
  const error = firstError(replies);
  if (error !== undefined) return error;
  for (const [part, [, positions]] of groups.entries()) {
    const found = replies[part] as readonly Reply[];
    for (const [index, position] of positions.entries()) values[position - 1] = found[index] ?? null;
  }
  return withinBounds(values);
};

const msetnx: Handler = (call) =>
  call.args.length % 2 === 0 ? wrongArity('msetnx') : atomicWrite(call, OPERATIONS.setManyIfAbsent, 2);

export const stringCommands: readonly Command[] = [
  row(['get', 2], 'readonly fast', ONE, ['string', 'Get the value of a key'], get),
  row(['getex', -2], 'write fast', ONE, ['string', 'Get the value of a key and set its deadline'], getex),
  row(['getrange', 4], 'readonly', ONE, ['string', 'Get a part of the value of a key'], getrange),
  row(['substr', 4], 'readonly', ONE, ['string', 'The old name of GETRANGE'], getrange),
  row(['setrange', 4], 'write denyoom', ONE, ['string', 'Overwrite a part of the value of a key'], setrange),
  row(['setex', 4], 'write denyoom', ONE, ['string', 'Set a key for some seconds'], setex('ex')),
  row(['psetex', 4], 'write denyoom', ONE, ['string', 'Set a key for some milliseconds'], setex('px')),
  row(['strlen', 2], 'readonly fast', ONE, ['string', 'Get the length of the value of a key'], (call) =>
    read(call, { kind: 'strlen', key: argument(call, 1) }),
  ),
  row(['set', -3], 'write denyoom', ONE, ['string', 'Set the value of a key'], set),
  row(
    ['setnx', 3],
    'write denyoom fast',
    ONE,
    ['string', 'Set the value of a key that does not exist'],
    plainWrite(OPERATIONS.set, SET_IF_ABSENT | SET_RETURNS_COUNT),
  ),
  row(
    ['getset', 3],
    'write denyoom fast',
    ONE,
    ['string', 'Set the value of a key and return the old one'],
    plainWrite(OPERATIONS.set, SET_RETURNS_OLD),
  ),
  row(
    ['getdel', 2],
    'write fast',
    ONE,
    ['string', 'Delete a key and return its value'],
    plainWrite(OPERATIONS.getDelete),
  ),
  row(
    ['append', 3],
    'write denyoom fast',
    ONE,
    ['string', 'Append to the value of a key'],
    plainWrite(OPERATIONS.append),
  ),
  row(['incr', 2], 'write denyoom fast', ONE, ['string', 'Add one to an integer'], increment(1n, 1n)),
  row(['decr', 2], 'write denyoom fast', ONE, ['string', 'Subtract one from an integer'], increment(-1n, 1n)),
  row(['incrby', 3], 'write denyoom fast', ONE, ['string', 'Add to an integer'], increment(1n)),
  row(['decrby', 3], 'write denyoom fast', ONE, ['string', 'Subtract from an integer'], increment(-1n)),
  row(
    ['gaios.cas', 4],
    'write denyoom fast',
    ONE,
    ['string', 'Set a key if its value is the old one: 1 done, 0 not'],
    plainWrite(OPERATIONS.compareAndSet),
  ),
  row(['mget', -2], 'readonly fast', ALL, ['string', 'Get the values of several keys'], mget),
  row(['mset', -3], 'write denyoom', [1, -1, 2], ['string', 'Set several keys'], mset),
  row(['msetnx', -3], 'write denyoom', [1, -1, 2], ['string', 'Set several keys if none exists'], msetnx),
  row(
    ['incrbyfloat', 3],
    'write denyoom fast',
    ONE,
    ['string', 'Add to a decimal number'],
    plainWrite(OPERATIONS.incrementFloat),
  ),
];
