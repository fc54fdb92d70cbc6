/** Commands about the connection itself, which clients send when they connect. */

import { createHash, timingSafeEqual } from 'node:crypto';

import {
  lower,
  NOT_AN_INTEGER,
  SYNTAX_ERROR,
  text,
  type Call,
  type Client,
  type Command,
  type Handler,
} from './command.ts';
import { parseInt64 } from '../resp/integer.ts';
import { bulk, ErrorReply, MapReply, OK, VerbatimText, type Reply } from '../resp/reply.ts';

/** The version of Redis whose behaviour this server follows. Clients choose their features by it. */
export const REDIS_VERSION = '7.0.15';

const BAD_NAME = new ErrorReply('ERR Client names cannot contain spaces, newlines or special characters.');

/** As in Redis: printable ASCII characters without spaces. */
const isName = (name: string): boolean => /^[!-~]*$/.test(name);

const setName = (client: Client, name: string): Reply => {
  if (!isName(name)) return BAD_NAME;
  client.name = name;
  return OK;
};

const ping: Handler = ({ args }) => {
  if (args.length > 2) return new ErrorReply("ERR wrong number of arguments for 'ping' command");
  return args[1] ?? 'PONG';
};

const select: Handler = ({ args }) => {
  const index = parseInt64(text(args[1]));
  if (index === undefined) return NOT_AN_INTEGER;
  return index === 0n ? OK : new ErrorReply('ERR DB index is out of range');
};

const WRONG_PASSWORD = new ErrorReply('WRONGPASS invalid username-password pair or user is disabled.');
const NO_PASSWORD = new ErrorReply(
  'ERR AUTH <password> called without any password configured for the default user. ' +
    'Are you sure your configuration is correct?',
);
const HELLO_NEEDS_AUTH = new ErrorReply(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> ' +
    'option can be used to authenticate the client and select the RESP protocol version at the same time',
);

const digest = (secret: Buffer | string): Buffer => createHash('sha256').update(secret).digest();

/**
 * The only user is `default`. If the server has no password, any is accepted, as in Redis. Digests are compared, so
 * that the time tells nothing about the password, not even its length.
 */
const logIn = ({ client, server }: Call, user: string, given: Buffer | undefined): boolean => {
  const { password } = server;
  const fits = password === undefined || timingSafeEqual(digest(given ?? ''), digest(password));
  if (!fits || user !== 'default') return false;
  client.isAuthenticated = true;
  return true;
};

/** AUTH [user] password */
const auth: Handler = (call) => {
  const { args, server } = call;
  if (args.length > 3) return SYNTAX_ERROR;
  if (args.length === 2 && server.password === undefined) return NO_PASSWORD;
  return logIn(call, args.length === 3 ? text(args[1]) : 'default', args.at(-1)) ? OK : WRONG_PASSWORD;
};

/** HELLO [2|3 [AUTH user password] [SETNAME name]] */
const hello: Handler = (call) => {
  const { args, client } = call;
  const version = args.length > 1 ? parseInt64(text(args[1])) : BigInt(client.protocol);
  if (version === undefined) return new ErrorReply('ERR Protocol version is not an integer or out of range');
  if (version !== 2n && version !== 3n) return new ErrorReply('NOPROTO unsupported protocol version');
  let name: string | undefined;
  let userAt: number | undefined;
  for (let at = 2; at < args.length;) {
    const option = lower(args[at]);
    if (option === 'auth' && at + 2 < args.length) {
      userAt = at + 1;
      at += 3;
    } else if (option === 'setname' && at + 1 < args.length) {
      name = text(args[at + 1]);
      if (!isName(name)) return BAD_NAME;
      at += 2;
    } else return new ErrorReply(`ERR Syntax error in HELLO option '${text(args[at])}'`);
  }
  if (userAt !== undefined && !logIn(call, text(args[userAt]), args[userAt + 1])) return WRONG_PASSWORD;
  if (!client.isAuthenticated) return HELLO_NEEDS_AUTH;
  if (name !== undefined) client.name = name;
  client.protocol = version === 3n ? 3 : 2;
  const facts: Record<string, Reply> = {
    server: bulk('redis'),
    version: bulk(REDIS_VERSION),
    proto: client.protocol,
    id: client.id,
    mode: bulk('standalone'),
    role: bulk('master'),
    modules: [],
  };
  return new MapReply(Object.entries(facts).flatMap(([fact, value]) => [bulk(fact), value]));
};

const describe = (client: Client, now: number): string => {
  const seconds = (since: number): number => Math.floor((now - since) / 1000);
  return [
    `id=${client.id} addr=${client.address} laddr=${client.localAddress} fd=0 name=${client.name}`,
    `age=${seconds(client.connectedAtMs)} idle=${seconds(client.lastCommandAtMs)} flags=N db=0 sub=0 psub=0 ssub=0`,
    `multi=${client.multi?.queued.length ?? -1} cmd=${client.lastCommand} user=default`,
    `lib-name=${client.libName} lib-ver=${client.libVersion} resp=${client.protocol}`,
  ].join(' ');
};

const clientList: Handler = ({ args, server }) => {
  let listed = [...server.clients.values()];
  if (args.length > 2) {
    if (lower(args[2]) === 'type' && args.length === 4) {
      if (lower(args[3]) !== 'normal') listed = [];
    } else if (lower(args[2]) === 'id' && args.length > 3) {
      const ids = args.slice(3).map((id) => parseInt64(text(id)));
      if (ids.some((id) => id === undefined || id <= 0n)) return new ErrorReply('ERR Invalid client ID');
      listed = listed.filter(({ id }) => ids.includes(BigInt(id)));
    } else return SYNTAX_ERROR;
  }
  return new VerbatimText(listed.map((client) => `${describe(client, server.now())}\n`).join(''));
};

const setInfo: Handler = ({ args, client }) => {
  const attribute = lower(args[2]);
  const value = text(args[3]);
  if (attribute !== 'lib-name' && attribute !== 'lib-ver') {
    return new ErrorReply(`ERR Unrecognized option '${text(args[2])}'`);
  }
  if (!isName(value)) {
    return new ErrorReply(`ERR ${attribute} cannot contain spaces, newlines or special characters.`);
  }
  if (attribute === 'lib-name') client.libName = value;
  else client.libVersion = value;
  return OK;
};

/** For NO-EVICT and NO-TOUCH. Some clients send them; they have no effect, because this server never evicts keys. */
const onOrOff: Handler = ({ args }) => (['on', 'off'].includes(lower(args[2])) ? OK : SYNTAX_ERROR);

/** The HELP subcommand in the format of Redis. */
export const help = (command: string, lines: readonly string[]): Handler => {
  const all = [
    `${command} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`,
    ...lines,
    'HELP',
    '    Print this help.',
  ];
  return () => all;
};

const clientHelp = help('CLIENT', [
  'GETNAME',
  '    Return the name of the current connection.',
  'ID',
  '    Return the ID of the current connection.',
  'INFO',
  '    Return information about the current client connection.',
  'LIST [TYPE NORMAL | ID <id> [<id> ...]]',
  '    Return information about client connections.',
  'NO-EVICT (ON|OFF), NO-TOUCH (ON|OFF)',
  '    Accepted, without effect.',
  'SETINFO (LIB-NAME|LIB-VER) <value>',
  '    Name the client library.',
  'SETNAME <name>',
  '    Assign the name <name> to the current connection.',
]);

const CONNECTION = { keys: [0, 0, 0], group: 'connection' } as const;

export const connectionCommands: readonly Command[] = [
  {
    name: 'ping',
    arity: -1,
    flags: ['fast'],
    ...CONNECTION,
    run: ping,
    summary: 'Return PONG, or the argument',
  },
  {
    name: 'echo',
    arity: 2,
    flags: ['fast'],
    ...CONNECTION,
    summary: 'Return the argument',
    run: ({ args }: Call): Reply => args[1] ?? null,
  },
  {
    name: 'select',
    arity: 2,
    flags: ['fast'],
    ...CONNECTION,
    run: select,
    summary: 'Select database 0, the only one',
  },
  {
    name: 'quit',
    arity: -1,
    flags: ['fast', 'no_auth'],
    ...CONNECTION,
    summary: 'Close the connection',
    run: ({ client }: Call): Reply => {
      client.quit();
      return OK;
    },
  },
  {
    name: 'hello',
    arity: -1,
    flags: ['fast', 'no_auth'],
    ...CONNECTION,
    run: hello,
    summary: 'Choose the protocol, RESP2 or RESP3',
  },
  {
    name: 'auth',
    arity: -2,
    flags: ['fast', 'no_auth'],
    ...CONNECTION,
    run: auth,
    summary: 'Give the password',
  },
  {
    name: 'client',
    arity: -2,
    flags: ['admin'],
    ...CONNECTION,
    summary: 'Names, ids and a list of connections',
    run: (): Reply => SYNTAX_ERROR,
    subcommands: {
      getname: { arity: 2, run: ({ client }) => (client.name === '' ? null : bulk(client.name)) },
      help: { arity: 2, run: clientHelp },
      id: { arity: 2, run: ({ client }) => client.id },
      info: {
        arity: 2,
        run: ({ client, server }) => new VerbatimText(`${describe(client, server.now())}\n`),
      },
      list: { arity: -2, run: clientList },
      'no-evict': { arity: 3, run: onOrOff },
      'no-touch': { arity: 3, run: onOrOff },
      setinfo: { arity: 4, run: setInfo },
      setname: { arity: 3, run: ({ args, client }) => setName(client, text(args[2])) },
    },
  },
];
