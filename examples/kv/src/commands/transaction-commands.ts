/** MULTI and EXEC. The commands between them become one operation, so their keys must be in one group. */

import { keysOf, replyOf, runHandler, type Call, type Command, type Handler, type Multi } from './command.ts';
import { ErrorReply, OK, type Reply } from '../resp/reply.ts';
import { allGroups, CROSSSLOT, NONE, row } from './routing.ts';
import { Transaction } from '../store/transaction.ts';

const ABORTED = new ErrorReply('EXECABORT Transaction discarded because of previous errors.');
const NO_WATCH = new ErrorReply('ERR WATCH is not supported; use GAIOS.CAS or SET with NX');

const multi: Handler = ({ client }) => {
  if (client.multi !== undefined) return new ErrorReply('ERR MULTI calls can not be nested');
  client.multi = { queued: [], bytes: 0, isAborted: false };
  return OK;
};

const discard: Handler = ({ client }) => {
  if (client.multi === undefined) return new ErrorReply('ERR DISCARD without MULTI');
  client.multi = undefined;
  return OK;
};

/** A command that reads or writes, but names no key, concerns all groups. */
const groupsOf = (call: Call, { command, args }: Multi['queued'][number]): number[] => {
  const keys = keysOf(command, args);
  if (keys.length > 0) return keys.map((key) => call.server.store.groupOf(key));
  return command.flags.includes('readonly') || command.flags.includes('write') ? allGroups(call) : [];
};

const exec: Handler = (call) => {
  const { client, arrivedAtMs } = call;
  if (client.multi === undefined) return new ErrorReply('ERR EXEC without MULTI');
  const { queued, isAborted } = client.multi;
  client.multi = undefined;
  if (isAborted) return ABORTED;
  const groups = new Set<number>();
  for (const each of queued) {
    for (const groupIdx of groupsOf(call, each)) groups.add(groupIdx);
    if (groups.size > 1) return CROSSSLOT;
  }
  // Every handler calls the store before it awaits anything, so the transaction has the commands in order.
  const store = new Transaction(call.server.store);
  const server = { ...call.server, store };
  const replies = queued.map(
    ({ run, args }) =>
      new Promise<Reply>((answer) => {
        runHandler(run, {
          args,
          client,
          server,
          arrivedAtMs,
          answer,
          fail: (error) => answer(replyOf(error)),
        });
      }),
  );
  // If this fails, it answers the call, and the replies never come.
  store.commit(call);
  return Promise.all(replies);
};

export const transactionCommands: readonly Command[] = [
  row(['multi', 1], 'fast', NONE, ['transactions', 'Begin a transaction'], multi),
  row(['exec', 1], 'loading', NONE, ['transactions', 'Execute the commands since MULTI at once'], exec),
  row(['discard', 1], 'fast', NONE, ['transactions', 'Drop the commands since MULTI'], discard),
  row(['watch', -2], 'fast', NONE, ['transactions', 'Not supported'], () => NO_WATCH),
  row(['unwatch', 1], 'fast', NONE, ['transactions', 'Do nothing, since no key is watched'], () => OK),
];
