/** Commands for the read level of a connection. */

import { lower, text, type Call, type Command } from './command.ts';
import { LEVELS_TEXT, parseLevel, textOfLevel } from '../store/read-level.ts';
import { bulk, ErrorReply, OK, type Reply } from '../resp/reply.ts';

/** GAIOS.READLEVEL [level [milliseconds | token]] */
const readLevel = ({ args, client, server }: Call): Reply => {
  const { reads } = client;
  const words = args.slice(1).map(lower);
  if (words.length === 0) return bulk(textOfLevel(reads.level));
  if (words[0] === 'default' && words.length === 1) {
    reads.level = server.readLevel;
    return OK;
  }
  const token = words[0] === 'session' && words.length === 2 ? text(args[2]) : undefined;
  const level = parseLevel(token === undefined ? words : words.slice(0, 1));
  if (level === undefined) return new ErrorReply(`ERR the read level must be ${LEVELS_TEXT}, or default`);
  if (token !== undefined && !reads.resume(token, server.store.groupCount)) {
    return new ErrorReply('ERR this is not a token from GAIOS.SESSION');
  }
  reads.level = level;
  return OK;
};

const CONNECTION = { keys: [0, 0, 0], group: 'connection', flags: ['fast', 'no_multi'] } as const;

export const readCommands: readonly Command[] = [
  {
    name: 'gaios.readlevel',
    arity: -1,
    ...CONNECTION,
    run: readLevel,
    summary: 'Get or set the read level of this connection',
  },
  {
    name: 'gaios.session',
    arity: 1,
    ...CONNECTION,
    run: ({ client }: Call): Reply => bulk(client.reads.token),
    summary: 'Get the session of this connection as a token for GAIOS.READLEVEL session',
  },
];
