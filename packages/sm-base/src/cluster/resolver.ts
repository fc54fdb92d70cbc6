/**
 * Looks up host names, for nodes and clients. A lookup cannot be cancelled, and libuv runs only two at a time. If each
 * dial made its own lookup, the lookups for one slow name would pile up and delay all other names for minutes. So at
 * most one lookup per host is under way, and while it is late, the last good addresses are used.
 *
 * The resolver also rotates the addresses of a name, because Node.js always dials the first address, even if the node
 * there is frozen.
 */

import type { Clock } from '../ports.ts';

export interface HostAddress {
  readonly address: string;
  readonly family: number;
}

export interface Resolved {
  /** The addresses, in the order in which to dial them. Empty if the name has never been resolved. */
  readonly addresses: readonly HostAddress[];
  /**
   * Set if `addresses` is the result of an earlier lookup, because the present lookup is late or has failed with this
   * error.
   */
  readonly problem?: 'late' | Error;
}

export interface LookupRequest {
  readonly name: string;
  /** Whether an earlier lookup of this host has succeeded, so that there are addresses to fall back on. */
  readonly isKnown: boolean;
  /**
   * Turns off the fallback to earlier addresses for this lookup. After this call, dials wait for the lookup however
   * long it takes.
   */
  readonly insist: () => void;
  readonly done: (error: Error | null, addresses: readonly HostAddress[]) => void;
}

export interface ResolverPorts {
  readonly clock: Pick<Clock, 'monotonicMs' | 'setTimer'>;
  readonly lookUp: (request: LookupRequest) => void;
}

type Waiter = (resolved: Resolved) => void;

interface Lookup {
  lateAtMs: number;
  readonly waiters: Set<Waiter>;
}

interface Host {
  lastGood: readonly HostAddress[];
  /**
   * The addresses that `passOver` has moved to the back, the latest last. A rotating index would not work, since the
   * name server may rotate the addresses as well.
   */
  passed: readonly string[];
  /** Set while a lookup is under way. */
  lookup?: Lookup | undefined;
}

export class Resolver {
  readonly #waitMs: number;
  readonly #ports: ResolverPorts;
  readonly #hosts = new Map<string, Host>();

  /** @param waitMs how long a lookup may take before the last good addresses are used */
  constructor(waitMs: number, ports: ResolverPorts) {
    this.#waitMs = waitMs;
    this.#ports = ports;
  }

  /** Looks up a name. Calls `callback` once, and never synchronously. Returns a function that cancels the call. */
  resolve(name: string, callback: Waiter): () => void {
    const { clock } = this.#ports;
    const host = this.#hosts.get(name.toLowerCase()) ?? { lastGood: [], passed: [] };
    this.#hosts.set(name.toLowerCase(), host);
    const lookup = host.lookup ?? this.#lookUp(name, host);
    const cancel = (): void => {
      lookup.waiters.delete(waiter);
      timer?.cancel();
    };
    const waiter: Waiter = (resolved) => {
      cancel();
      callback(resolved);
    };
    const late = (): void => {
      if (lookup.lateAtMs < Infinity) waiter({ addresses: inTurn(host), problem: 'late' });
    };
    const leftMs = Math.max(0, lookup.lateAtMs - clock.monotonicMs());
    const timer = leftMs < Infinity ? clock.setTimer(leftMs, late) : undefined;
    lookup.waiters.add(waiter);
    return cancel;
  }

  /** Moves an address to the back of the list for its name, so that the next dial tries another address first. */
  passOver(name: string, { address }: HostAddress): void {
    const host = this.#hosts.get(name.toLowerCase());
    if (host === undefined) return;
    const isCurrent = (each: string): boolean => host.lastGood.some((found) => found.address === each);
    host.passed = [...host.passed.filter((each) => each !== address && isCurrent(each)), address];
  }

  #lookUp(name: string, host: Host): Lookup {
    const { clock, lookUp } = this.#ports;
    const isKnown = host.lastGood.length > 0;
    const lateAtMs = isKnown ? clock.monotonicMs() + this.#waitMs : Infinity;
    const lookup = { lateAtMs, waiters: new Set<Waiter>() };
    let hasReturned = false;
    const done: LookupRequest['done'] = (error, addresses) => {
      // Defer an answer that comes synchronously, since no waiter is registered yet. A library or a test may have
      // replaced `dns.lookup` with a function that answers at once.
      if (!hasReturned) {
        clock.setTimer(0, () => done(error, addresses));
        return;
      }
      host.lookup = undefined;
      if (!error) host.lastGood = addresses;
      for (const waiter of lookup.waiters)
        waiter({ addresses: inTurn(host), ...(error && { problem: error }) });
    };
    lookUp({ name, isKnown, insist: () => void (lookup.lateAtMs = Infinity), done });
    hasReturned = true;
    return (host.lookup = lookup);
  }
}

const inTurn = ({ lastGood, passed }: Host): HostAddress[] =>
  lastGood.toSorted((a, b) => passed.indexOf(a.address) - passed.indexOf(b.address));
