/**
 * A process of the floor, whose leader answers `redis-benchmark` without any state: a GET at once, and a SET when a value
 * for it is chosen. This shows what this client, Node's sockets and three disks can reach on this machine.
 */

import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { Leader } from '../floor/leader.ts';
import { serveFloor } from '../floor/serve-floor.ts';

type Command = keyof typeof ANSWERS;

/** Every command begins with this character, which redis-benchmark sends nowhere else. */
const BEGINNING = '*'.charCodeAt(0);
const VALUE = Buffer.alloc(100, 'x');
const ANSWERS = { set: '+OK\r\n', get: `$${VALUE.length}\r\n${VALUE.toString()}\r\n` } as const;
/** redis-benchmark asks for the configuration first, and accepts any. */
const CONFIGURATION = '*2\r\n$4\r\nsave\r\n$0\r\n\r\n';

/** Resolves when the last value is chosen, and so all are. */
const proposeMany = (leader: Leader, count: number): Promise<unknown> => {
  for (let left = count; left > 1; left--) void leader.propose(0, VALUE);
  return leader.propose(0, VALUE);
};

const answer = (leader: Leader, socket: Socket, bytes: Buffer, command: Command): void => {
  let commands = 0;
  for (const byte of bytes) if (byte === BEGINNING) commands++;
  if (commands === 0) return;
  if (bytes.includes('CONFIG')) socket.write(CONFIGURATION.repeat(commands));
  else if (command === 'get') socket.write(ANSWERS.get.repeat(commands));
  else void proposeMany(leader, commands).then(() => socket.write(ANSWERS.set.repeat(commands)));
};

/** Resolves with the port. */
const serve = async (leader: Leader, command: Command): Promise<number> => {
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('data', (bytes) => answer(leader, socket, bytes, command));
    socket.on('error', () => socket.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
};

serveFloor((leading) => ({ serve: (command: Command) => serve(leading().leader, command) }));
