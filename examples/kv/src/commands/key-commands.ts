/** The commands that find, rename and delete keys. */

import {
  lower,
  NOT_AN_INTEGER,
  SYNTAX_ERROR,
  text,
  type Call,
  type Command,
  type Handler,
} from './command.ts';
import { allParts } from '../store/failures.ts';
import { parseInt64 } from '../resp/integer.ts';
import { SCAN_GROUPS_MAX, SCAN_KEYS_MAX } from '../resp/limits.ts';
import { encodeOperation, OPERATIONS, SET_IF_ABSENT } from '../machine/operations.ts';
import type { ScanPage } from '../machine/queries.ts';
import { bulk, ErrorReply, OK, withinBounds, type Reply } from '../resp/reply.ts';
import {
  ALL,
  allGroups,
  argument,
  atomicWrite,
  byGroup,
  firstError,
  NONE,
  ONE,
  read,
  readAll,
  readPart,
  row,
  sum,
  writePart,
  writeParts,
} from './routing.ts';

const del: Handler = async (call) => sum(await writeParts(call, OPERATIONS.delete, 1));

const exists: Handler = async (call) => {
  const parts = [...byGroup(call, 1)].map(([groupIdx, positions]) =>
    readPart(call, groupIdx, { kind: 'exists', keys: positions.map((index) => argument(call, index)) }),
  );
  return sum(await allParts(parts, 'read'));
};

const flushall: Handler = async (call) => {
  if (call.args.length > 2 || !['', 'async', 'sync'].includes(lower(call.args[1]))) return SYNTAX_ERROR;
  const operation = encodeOperation(OPERATIONS.flush);
  const parts = allGroups(call).map((groupIdx) => writePart(call, groupIdx, operation, OK));
  return firstError(await allParts(parts, 'write')) ?? OK;
};

interface ScanOptions {
  pattern: Buffer;
  count: number;
  type: string;
}

const parseScanOptions = ({ args }: Call): ScanOptions | ErrorReply => {
  const options: ScanOptions = { pattern: bulk('*'), count: 10, type: 'string' };
  for (let at = 2; at < args.length; at += 2) {
    const option = lower(args[at]);
    const value = args[at + 1];
    if (value === undefined) return SYNTAX_ERROR;
    if (option === 'match') options.pattern = value;
    else if (option === 'type') options.type = lower(value);
    else if (option === 'count') {
      const count = parseInt64(text(value));
      if (count === undefined) return NOT_AN_INTEGER;
      if (count < 1n) return SYNTAX_ERROR;
      options.count = Math.min(Number(count), SCAN_KEYS_MAX);
    } else return SYNTAX_ERROR;
  }
  return options;
};

/** Goes through one group after the other. The cursor is a group and a position in it, which every node understands. */
const scan: Handler = async (call) => {
  const word = text(call.args[1]);
  if (!/^\d{0,20}$/.test(word) || BigInt(word) >= 2n ** 64n) return new ErrorReply('ERR invalid cursor');
  const options = parseScanOptions(call);
  if (options instanceof ErrorReply) return options;
  if (options.type !== 'string') return [bulk('0'), []];
  const groupCount = BigInt(call.server.store.groupCount);
  const found: Buffer[] = [];
  let cursor = BigInt(word);
  let { count } = options;
  for (let visits = 0; visits < SCAN_GROUPS_MAX && count > 0; visits++) {
    const group = cursor % groupCount;
    const position = Number(cursor / groupCount);
    const page = await readPart(call, Number(group), {
      kind: 'scan',
      pattern: options.pattern,
      position,
      count,
    });
    if (page instanceof ErrorReply) return page;
    const [next, examined, keys] = page as ScanPage;
    found.push(...keys);
    count -= examined;
    cursor = next === 0 ? (group + 1n) % groupCount : BigInt(next) * groupCount + group;
    if (cursor === 0n) break;
  }
  return withinBounds([bulk(String(cursor)), found]);
};

const TWO = [1, 2, 1] as const;

export const keyCommands: readonly Command[] = [
  row(['del', -2], 'write', ALL, ['generic', 'Delete keys'], del),
  row(['unlink', -2], 'write fast', ALL, ['generic', 'The same as DEL'], del),
  row(['touch', -2], 'readonly fast', ALL, ['generic', 'The same as EXISTS'], exists),
  row(['type', 2], 'readonly fast', ONE, ['generic', 'Get the type of a key: string or none'], (call) =>
    read(call, { kind: 'type', key: argument(call, 1) }),
  ),
  row(['rename', 3], 'write', TWO, ['generic', 'Rename a key'], (call) =>
    atomicWrite(call, OPERATIONS.rename, 1),
  ),
  row(['renamenx', 3], 'write fast', TWO, ['generic', 'Rename a key if the new name is free'], (call) =>
    atomicWrite(call, OPERATIONS.rename, 1, SET_IF_ABSENT),
  ),
  row(['scan', -2], 'readonly', NONE, ['generic', 'List the keys, a few at a time'], scan),
  row(['exists', -2], 'readonly fast', ALL, ['generic', 'Count the keys that exist'], exists),
  row(['keys', 2], 'readonly', NONE, ['generic', 'List the keys that match a pattern'], async (call) => {
    const parts = await readAll(call, { kind: 'keys', pattern: argument(call, 1) });
    const keys = parts.flatMap((part) => (Array.isArray(part) ? (part as Reply[]) : []));
    return firstError(parts) ?? withinBounds(keys);
  }),
  row(['dbsize', 1], 'readonly fast', NONE, ['server', 'Count the keys'], async (call) =>
    sum(await readAll(call, { kind: 'dbsize' })),
  ),
  row(['flushall', -1], 'write', NONE, ['server', 'Delete all keys'], flushall),
  row(['flushdb', -1], 'write', NONE, ['server', 'The same as FLUSHALL'], flushall),
];
