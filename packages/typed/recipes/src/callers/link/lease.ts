/** The client's side of a lease (machines/leasing-machine.ts). It is renewed while it has tickets. */

import { isRejection, type CallError, type Timing } from '@gaios/handles/internal';
import type { Handle } from '@gaios/machine/caller';
import type { LeasingMachine } from '../../machines/leasing-machine.ts';
import type { Cleanup } from './cleanup.ts';
import { Interrupted, isOutage, unlessFull } from './errors.ts';
import { KeepAlive } from './keep-alive.ts';
import { invalid } from './options.ts';

export interface LeaseParts {
  readonly machine: Handle<LeasingMachine>;
  readonly urgent: () => Handle<LeasingMachine>;
  readonly timing: Timing;
  readonly cleanup: Cleanup;
}

/** What a lease tells its tickets. */
export interface Member {
  lapsed(): void;
  confirmed(): void;
  end(why: Error): void;
}

/** The least time that a holder must have for its renewals, ms. */
const SAFE_MIN_MS = 200;
const LEAVES_PER_COMMAND = 1_000;

/** The holder's clock may be slow, and the leader's fast. */
const safeShareOf = ({ maxClockDriftPpm }: Timing): number =>
  (1e6 - maxClockDriftPpm) / (1e6 + maxClockDriftPpm);

/** @throws CallError INVALID_ARGUMENT */
export const checkTtl = (option: string, ttlMs: number, timing: Timing): void => {
  const leastMs = Math.ceil(SAFE_MIN_MS / safeShareOf(timing));
  if (!Number.isInteger(ttlMs) || ttlMs < leastMs || ttlMs >= 2 ** 31)
    throw invalid(`${option} must be an integer from ${leastMs} to 2^31 - 1`);
};

export class Lease {
  readonly id: string;
  readonly ttlMs: number;
  /** By ticket. */
  readonly members = new Map<string, Member>();
  /** Why it has ended. */
  #end: Error | undefined;
  readonly #parts: LeaseParts;
  readonly #keepAlive: KeepAlive;
  #opening: Promise<void> | undefined;
  #seen = 0;
  #leaving: { readonly tickets: string[]; readonly sent: Promise<void> } | undefined;

  /** Nobody has to wait until it is open, since later commands run in call order. */
  constructor(parts: LeaseParts, id: string, ttlMs: number) {
    this.id = id;
    this.ttlMs = ttlMs;
    this.#parts = parts;
    this.#keepAlive = new KeepAlive({
      clock: parts.timing.clock,
      safeMs: ttlMs * safeShareOf(parts.timing),
      renew: (isUrgent, options) => this.#renew(isUrgent ? parts.urgent() : parts.machine, options),
      lapsed: () => this.members.forEach((member) => member.lapsed()),
      confirmed: () => this.members.forEach((member) => member.confirmed()),
      ended: (closed) => this.end(closed),
    });
    this.#opening = this.#open();
  }

  /** Whether the machine is sure to have it. */
  get isConfirmed(): boolean {
    return this.#end === undefined && this.#keepAlive.isConfirmed;
  }

  /** Whether a new ticket should go to it. One that nobody has renewed has probably run out. */
  get isUsable(): boolean {
    return (
      this.#end === undefined && (this.members.size > 0 || this.#opening !== undefined || this.isConfirmed)
    );
  }

  add(ticket: string, member: Member): void {
    this.members.set(ticket, member);
    if (this.#opening === undefined) this.#keepAlive.start();
  }

  delete(ticket: string): void {
    if (this.members.delete(ticket) && this.members.size === 0) this.#keepAlive.stop();
  }

  /** Calls a command with the highest revision that this client has seen. @throws why the lease has ended, if it has */
  async send<Result>(command: (seen: number) => Promise<Result>): Promise<Result> {
    const result = await command(this.#seen);
    if (!isRejection(result)) this.#seen = Math.max(this.#seen, (result as { revision: number }).revision);
    else if (result.code === 'LEASE_GONE') {
      // It may know a better reason.
      await this.#opening;
      this.end();
      throw this.#end as Error;
    }
    return result;
  }

  /** Gives up a ticket, together with the others of this turn. Never rejects. */
  leave(ticket: string): Promise<void> {
    if (this.#leaving === undefined || this.#leaving.tickets.length === LEAVES_PER_COMMAND) {
      const { machine, cleanup } = this.#parts;
      const tickets: string[] = [];
      const sent = Promise.resolve().then(() => {
        if (this.#leaving?.tickets === tickets) this.#leaving = undefined;
        return cleanup.owe(
          (options) => this.send((seen) => machine.leave({ lease: this.id, seen, tickets }, options)),
          this.ttlMs,
        );
      });
      cleanup.track(sent);
      this.#leaving = { tickets, sent };
    }
    this.#leaving.tickets.push(ticket);
    return this.#leaving.sent;
  }

  /** Tells the tickets first, so that a holder knows before the machine grants its lock to another. */
  end(why: Error = new Interrupted('its lease has run out')): void {
    if (this.#end !== undefined) return;
    const { machine, cleanup } = this.#parts;
    this.#end = why;
    this.#keepAlive.stop();
    for (const member of this.members.values()) member.end(why);
    void cleanup.owe((options) => machine.closeLease({ lease: this.id }, options), this.ttlMs);
  }

  /** If the outcome is unknown, the next command tells. */
  async #open(): Promise<void> {
    const { machine, timing } = this.#parts;
    const sentMs = timing.clock.monotonicMs();
    try {
      unlessFull(await machine.openLease({ lease: this.id, ttlMs: this.ttlMs }));
      this.#keepAlive.confirm(sentMs);
    } catch (error) {
      if (!isOutage(error)) this.end(error as CallError);
    }
    this.#opening = undefined;
    if (this.#end === undefined && this.members.size > 0) this.#keepAlive.start();
  }

  async #renew(machine: Handle<LeasingMachine>, options: object): Promise<boolean> {
    const renewed = await machine.renewLease({ lease: this.id, seen: this.#seen }, options);
    if (isRejection(renewed)) return false;
    this.#seen = Math.max(this.#seen, renewed.revision);
    for (const ticket of renewed.revoked) {
      this.members.get(ticket)?.end(new Revoked('somebody else has ended it'));
      void this.leave(ticket);
    }
    this.#parts.cleanup.resume();
    return true;
  }
}

export class Revoked extends Interrupted {}
