/** Takes a command to its groups: to that of its first key, to those of several keys, or to all. */

import type { Call, Command, Handler } from './command.ts';
import { allParts, CommandFailure } from '../store/failures.ts';
import { encodeOperation, OPERATIONS, type OperationCode } from '../machine/operations.ts';
import type { KvQuery } from '../machine/queries.ts';
import { ErrorReply, OK, type Reply } from '../resp/reply.ts';
import type { Asker } from '../store/store.ts';

export const CROSSSLOT = new ErrorReply("CROSSSLOT Keys in request don't hash to the same slot");

export const argument = (call: Call, index: number): Buffer => call.args[index] ?? Buffer.alloc(0);

export const groupOfKey = (call: Call, index: number): number =>
  call.server.store.groupOf(argument(call, index));

/** Writes to the group of the first argument. */
export const write = (call: Call, code: OperationCode, fields: readonly Buffer[], flags = 0): undefined => {
  const { store } = call.server;
  const certain =
    (code === OPERATIONS.set || code === OPERATIONS.setExpiring) && flags === 0 ? OK : undefined;
  store.write(call, groupOfKey(call, 1), encodeOperation(code, fields, flags), certain);
};

/** A write whose operation has the same arguments as the command. */
export const plainWrite =
  (code: OperationCode, flags = 0): Handler =>
  (call) =>
    write(call, code, call.args.slice(1), flags);

/** The same for several keys, which must be in one group. */
export const atomicWrite = (call: Call, code: OperationCode, step: 1 | 2, flags = 0): Reply | undefined =>
  byGroup(call, step).size > 1 ? CROSSSLOT : write(call, code, call.args.slice(1), flags);

/** Reads from the group of the first argument. */
export const read = (call: Call, query: KvQuery): undefined => {
  call.server.store.read(call, groupOfKey(call, 1), query);
};

/** Runs the part of a command that belongs to one group. */
const inOneGroup = ({ client, arrivedAtMs }: Call, start: (asker: Asker) => void): Promise<Reply> =>
  new Promise((resolve, reject) => start({ client, arrivedAtMs, answer: resolve, fail: reject }));

export const writePart = (call: Call, groupIdx: number, operation: Buffer, certain?: Reply): Promise<Reply> =>
  inOneGroup(call, (asker) => call.server.store.write(asker, groupIdx, operation, certain));

export const readPart = (call: Call, groupIdx: number, query: KvQuery): Promise<Reply> =>
  inOneGroup(call, (asker) => call.server.store.read(asker, groupIdx, query));

/** The positions of the keys in the command, by group. */
export const byGroup = (call: Call, step: number): Map<number, number[]> => {
  const groups = new Map<number, number[]>();
  for (let index = 1; index < call.args.length; index += step) {
    const groupIdx = groupOfKey(call, index);
    const positions = groups.get(groupIdx);
    if (positions === undefined) groups.set(groupIdx, [index]);
    else positions.push(index);
  }
  return groups;
};

/** Writes to several groups at once. The part of each group is one operation, and so it is atomic. */
export const writeParts = (
  call: Call,
  code: OperationCode,
  step: 1 | 2,
  certain?: Reply,
): Promise<Reply[]> => {
  const operations = [...byGroup(call, step)].map(([groupIdx, positions]) => {
    const fields = positions.flatMap((index) => call.args.slice(index, index + step));
    return { groupIdx, operation: encodeOperation(code, fields) };
  });
  const large = operations.find(({ operation }) => operation.length > call.server.operationBytesMax);
  if (large !== undefined && operations.length > 1) {
    // The node would refuse only this part, and the other parts would be executed.
    const size = `${large.operation.length} bytes for one group, at most ${call.server.operationBytesMax}`;
    throw new CommandFailure(`ERR the command is too large: ${size}; nothing was executed`, true);
  }
  const parts = operations.map(({ groupIdx, operation }) => writePart(call, groupIdx, operation, certain));
  return allParts(parts, 'write');
};

export const sum = (replies: readonly Reply[]): Reply => {
  let total = 0;
  for (const reply of replies) {
    if (typeof reply !== 'number') return reply;
    total += reply;
  }
  return total;
};

export const firstError = (replies: readonly Reply[]): Reply | undefined =>
  replies.find((reply) => reply instanceof ErrorReply);

export const allGroups = (call: Call): number[] =>
  Array.from({ length: call.server.store.groupCount }, (_, index) => index);

export const readAll = (call: Call, query: KvQuery): Promise<Reply[]> =>
  allParts(
    allGroups(call).map((groupIdx) => readPart(call, groupIdx, query)),
    'read',
  );

export const row = (
  [name, arity]: readonly [string, number],
  flags: string,
  keys: Command['keys'],
  [group, summary]: readonly [Command['group'], string],
  run: Handler,
): Command => ({ name, arity, flags: flags.split(' '), keys, group, summary, run });

export const ONE = [1, 1, 1] as const;
export const ALL = [1, -1, 1] as const;
export const NONE = [0, 0, 0] as const;
