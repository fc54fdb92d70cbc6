/**
 * Gives a client's sockets the addresses of a name, and each address its turn. A lookup may queue behind the application's
 * work or lookups in libuv's pool, while a lock waits for its renewal. So the last known addresses are used if a lookup has not
 * begun in time. A slow name server is awaited, and its errors count: a former address may belong to a stranger now, whose
 * refusal would fail the waiting calls.
 */

import crypto from 'node:crypto';
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import { Resolver, type LookupRequest } from '@gaios/sm-base/internal';
import type { ClientPorts } from './types.ts';

/** A lookup is late if it has waited this long for the pool, ms. */
const WAIT_MS = 1_000;

export const rotatingLookup = (clock: ClientPorts['clock']): LookupFunction => {
  const resolver = new Resolver(WAIT_MS, { clock, lookUp });
  return (name, { all }, callback) =>
    void resolver.resolve(name, ({ addresses, problem }) => {
      const [first] = addresses;
      if (typeof problem === 'object') return callback(problem, []);
      if (first !== undefined) resolver.passOver(name, first);
      if (all === true || first === undefined) callback(null, [...addresses]);
      else callback(null, first.address, first.family);
    });
};

const lookUp = ({ name, isKnown, insist, done }: LookupRequest): void => {
  // The hints are those of `net.connect`.
  const hints = process.platform === 'win32' ? 0 : dns.ADDRCONFIG;
  const start = (): void => dns.lookup(name, { all: true, hints }, done);
  if (isKnown) whenBegun(start, insist);
  else start();
};

/**
 * Queues a lookup between two quick tasks, whose ends show that the pool has begun it. libuv lets lookups have only half of
 * its threads, and other tasks pass those that wait. So the first task is a lookup that needs no name server, which frees
 * such a thread for the next in line. The second one shows that no other work is ahead.
 */
const whenBegun = (start: () => void, begun: () => void): void => {
  let left = 2;
  const ended = (): void => {
    if (--left === 0) begun();
  };
  dns.lookup('localhost', {}, ended);
  start();
  crypto.randomBytes(1, ended);
};
