/**
 * Looks up the host names of peers. A lookup cannot be cancelled, and libuv runs only two at a time. If each dial made
 * its own, those for one slow name would pile up and delay all other names for minutes. So at most one lookup per host
 * is under way, and while it is slow or fails, the last good addresses are used.
 */

import dns, { type LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import type { Clock } from '@gaios/sm-base';

export interface Resolved {
  /** Empty if the name has never been resolved. */
  readonly addresses: readonly LookupAddress[];
  /** For people: why there are no addresses, or why they may be out of date. */
  readonly problem?: string;
}

type Waiter = (resolved: Resolved) => void;

interface Host {
  lastGood: readonly LookupAddress[];
  /** Set while a lookup is under way. */
  lookup?: { readonly sinceMs: number; readonly waiters: Set<Waiter> } | undefined;
}

export const slowLookup = (host: string): string => `the DNS lookup of ${host} has not answered yet`;

/** Such a host has no address (RFC 6761), so it is never looked up. */
export const isInvalidHost = (host: string): boolean => /\.invalid\.?$/i.test(host);

export class Resolver {
  readonly #clock: Clock;
  readonly #waitMs: number;
  readonly #hosts = new Map<string, Host>();

  /** @param waitMs how long a lookup may take before the last good addresses are used */
  constructor(clock: Clock, waitMs: number) {
    this.#clock = clock;
    this.#waitMs = waitMs;
  }

  /** Calls back once, and never before it has returned. Returns a function that cancels the call. */
  resolve(name: string, callback: Waiter): () => void {
    const family = isIP(name);
    if (family !== 0 || isInvalidHost(name)) {
      const resolved =
        family === 0
          ? { addresses: [], problem: `${name} is unknown to DNS` }
          : { addresses: [{ address: name, family }] };
      const timer = this.#clock.setTimer(0, () => callback(resolved));
      return () => timer.cancel();
    }
    const host = this.#hosts.get(name.toLowerCase()) ?? { lastGood: [] };
    this.#hosts.set(name.toLowerCase(), host);
    const { sinceMs, waiters } = host.lookup ?? this.#lookUp(name, host);
    const cancel = (): void => {
      waiters.delete(waiter);
      timer.cancel();
    };
    const waiter: Waiter = (resolved) => {
      cancel();
      callback(resolved);
    };
    const timer = this.#clock.setTimer(
      Math.max(0, sinceMs + this.#waitMs - this.#clock.monotonicMs()),
      () => {
        if (host.lastGood.length > 0) waiter({ addresses: host.lastGood, problem: slowLookup(name) });
      },
    );
    waiters.add(waiter);
    return cancel;
  }

  #lookUp(name: string, host: Host): NonNullable<Host['lookup']> {
    const lookup = { sinceMs: this.#clock.monotonicMs(), waiters: new Set<Waiter>() };
    host.lookup = lookup;
    // The hints are those of `net.connect`.
    const hints = process.platform === 'win32' ? 0 : dns.ADDRCONFIG;
    dns.lookup(name, { all: true, hints }, (error, addresses) => {
      host.lookup = undefined;
      if (!error) host.lastGood = addresses;
      const resolved = { addresses: host.lastGood, ...(error && { problem: failedLookup(name, error) }) };
      for (const waiter of lookup.waiters) waiter(resolved);
    });
    return lookup;
  }
}

export function failedLookup(name: string, { code, message }: NodeJS.ErrnoException): string {
  return code === 'ENOTFOUND'
    ? `${name} is unknown to DNS`
    : `the DNS lookup of ${name} failed: ${code ?? message}`;
}
