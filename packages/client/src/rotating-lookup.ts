/**
 * Node.js always dials the first address of a name, even if the node there is frozen. This gives each address its turn.
 * A lookup may queue behind the application's work or lookups in libuv's pool, while a lock waits for its renewal. So the
 * last known addresses are used if a lookup is late. A slow name server is awaited: a former address may belong to a stranger
 * now, whose refusal would fail the waiting calls.
 */

import crypto from 'node:crypto';
import dns, { type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { clearTimeout, setImmediate, setTimeout } from './node-timers.ts';

/** A lookup is late if it has waited this long for the pool, ms. */
const WAIT_MS = 1_000;

export const rotatingLookup = (): LookupFunction => {
  /** For each name, those of its addresses that have been put first, the latest last. */
  const used = new Map<string, string[]>();
  const known = new Map<string, readonly LookupAddress[]>();
  /** The names with a late lookup. It cannot be cancelled, so further ones would pile up. */
  const late = new Set<string>();
  return (name, options, callback) => {
    const answer = (found: readonly LookupAddress[]): void => {
      // Not by a counter, since the name server may rotate as well.
      const before = (used.get(name) ?? []).filter((each) => found.some(({ address }) => address === each));
      const sorted = found.toSorted((a, b) => before.indexOf(a.address) - before.indexOf(b.address));
      const [first] = sorted;
      if (first !== undefined)
        used.set(name, [...before.filter((each) => each !== first.address), first.address]);
      return options.all === true || first === undefined
        ? callback(null, sorted)
        : callback(null, first.address, first.family);
    };
    const last = known.get(name);
    if (last !== undefined && late.has(name)) {
      setImmediate(answer, last);
      return;
    }
    let isLate = false;
    const timer =
      last &&
      setTimeout(() => {
        isLate = true;
        late.add(name);
        answer(last);
      }, WAIT_MS);
    const lookUp = (): void =>
      dns.lookup(name, { ...options, all: true }, (error, found) => {
        clearTimeout(timer);
        if (error === null) known.set(name, found);
        if (isLate) late.delete(name);
        else if (error === null) answer(found);
        else callback(error, []);
      });
    if (timer === undefined) lookUp();
    else whenBegun(lookUp, () => clearTimeout(timer));
  };
};

/**
 * Queues a lookup between two quick tasks, whose ends show that the pool has begun it. libuv lets lookups have only half of
 * its threads, and other tasks pass those that wait. So the first task is a lookup that needs no name server, which frees
 * such a thread for the next in line. The second one shows that no other work is ahead.
 */
const whenBegun = (lookUp: () => void, begun: () => void): void => {
  let left = 2;
  const ended = (): void => {
    if (--left === 0) begun();
  };
  dns.lookup('localhost', {}, ended);
  lookUp();
  crypto.randomBytes(1, ended);
};
