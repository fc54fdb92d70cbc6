/**
 * Answers `redis-benchmark` without any state: a GET at once, and a SET when the bare data path has taken it. This
 * shows what this client, Node's sockets and three disks can reach on this machine.
 */

import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { propose } from './path.ts';

/** Every command begins with this character, which redis-benchmark sends nowhere else. */
const BEGINNING = '*'.charCodeAt(0);
const ANSWERS = { set: '+OK\r\n', get: `$100\r\n${'x'.repeat(100)}\r\n` } as const;
/** redis-benchmark asks for the configuration first, and accepts any. */
const CONFIGURATION = '*2\r\n$4\r\nsave\r\n$0\r\n\r\n';

let server: Server | undefined;
const sockets = new Set<Socket>();

const answer = (socket: Socket, bytes: Buffer, command: 'set' | 'get'): void => {
  let commands = 0;
  for (const byte of bytes) if (byte === BEGINNING) commands++;
  if (commands === 0) return;
  if (bytes.includes('CONFIG')) socket.write(CONFIGURATION.repeat(commands));
  else if (command === 'get') socket.write(ANSWERS.get.repeat(commands));
  else void propose(commands).then(() => socket.write(ANSWERS.set.repeat(commands)));
};

/** Returns the port. */
export const serve = async (command: 'set' | 'get'): Promise<number> => {
  server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on('data', (bytes) => answer(socket, bytes, command));
    socket.on('error', () => socket.destroy());
    socket.on('close', () => sockets.delete(socket));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
};

export const closeServer = (): void => {
  for (const socket of sockets) socket.destroy();
  server?.close();
};
