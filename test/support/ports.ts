/**
 * Ports of 127.0.0.1 for the servers of tests. A port is unused until its server has started, and again at each restart,
 * so finding it free is not enough while other tests run. A process therefore reserves each port by binding the UDP port
 * of the same number. The kernel grants that to one socket only, and takes it back when the process ends.
 */

import { randomInt } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { createServer } from 'node:net';

const HOST = '127.0.0.1';
/**
 * Below the ports of the compatibility archives and the benchmarks, and below those that systems give to outgoing
 * connections. A peer that dials a stopped node could otherwise get that node's port, and be connected to itself.
 */
const FIRST = 11_000;
const LAST = 23_000;
const ATTEMPTS = 1_000;

export const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, HOST, () => server.close(() => resolve(true)));
  });

const bind = (socket: Socket, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    socket.once('error', () => resolve(false));
    socket.bind(port, HOST, () => resolve(true));
  });

/** Reserves all of these ports until the process ends, or none if one is reserved or in use. */
export const reserve = async (ports: readonly number[]): Promise<boolean> => {
  const sockets: Socket[] = [];
  for (const port of ports) {
    const socket = createSocket('udp4').unref();
    sockets.push(socket);
    // `isFree` listens for a moment, which must not disturb the owner of a reserved port.
    if ((await bind(socket, port)) && (await isFree(port))) continue;
    for (const each of sockets) each.close();
    return false;
  }
  return true;
};

/** Reserves the ports at these distances from a port, and returns that port. */
export const freePortsAt = async (offsets: readonly number[]): Promise<number> => {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const base = randomInt(FIRST, LAST - Math.max(...offsets));
    if (await reserve(offsets.map((offset) => base + offset))) return base;
  }
  throw new Error(`no free ports at the offsets ${offsets.join(', ')}`);
};

/** Reserves `count` ports in a row, and returns the first. */
export const freePorts = (count: number): Promise<number> =>
  freePortsAt(Array.from({ length: count }, (_, offset) => offset));

export const freePort = (): Promise<number> => freePorts(1);

/**
 * A value for `gaios dev --port`, for a test that must know the ports in advance. The port itself is
 * reserved too, though the nodes leave it unused.
 */
export const freeDevPort = (): Promise<number> => freePortsAt([0, 1, 2, 3, 101, 102, 103, 201, 202, 203]);
