/**
 * What the three recipes share: leases, by which things live as long as a client does (docs/internals/recipes.md).
 *
 * A client names each claim, wait or key by a _ticket_, `<lease>/<number>`. One command renews all tickets of a lease. Since
 * the client chooses the ticket, it can repeat or undo a command whose outcome it does not know.
 */

import { StrictMachine } from '@gaios/machine';
import { asResult, reject } from '@gaios/handles/internal';
import type { StrictContext } from '@gaios/machine/caller';
import { changeInPlace, ownFunction } from '@gaios/machine/internal';
import { checkLimit } from './parts/limits.ts';
import { mayUse, ownedBy, subjectOf, type Called, type Owned } from './parts/owners.ts';
import { asEncoded, unpack, type Packed } from './parts/packed.ts';
import { PAGE_MAX, pageOf } from './parts/pages.ts';
import { duration, integer, list, object, shortText } from './parts/schemas.ts';

export interface Lease extends Owned {
  readonly ttlMs: number;
  /** Counts its changes. A client that has seen a higher one knows a history that a restore has lost. */
  revision: number;
  /** It cannot be renewed any more, and its tickets are being ended. */
  isOver: boolean;
  readonly tickets: Set<string>;
  /** Tickets that somebody else has ended. Each renewal reports them, until the client leaves them. */
  readonly revoked: Set<string>;
}

/** `left`: the client has given up the ticket. Otherwise its whole lease has ended. */
export type Ending = 'left' | 'closed' | 'expired';

export const id = shortText(64);
const seen = integer(0);
/** The fields of a command that may add a ticket. `seen` is the highest revision that the client knows. */
export const ticketFields = { ticket: id, seen };

export const LEASES_DEFAULT = 100_000;
const REVOKED_PER_RENEWAL = 10_000;

export const leaseOf = (ticket: string): string => ticket.slice(0, ticket.lastIndexOf('/'));

/** The fields of an event for this ticket. */
export const addressTo = (ticket: string, owner: string | undefined): Addressed =>
  owner === undefined ? { ticket } : { ticket, owner };

/** In an event: the waiter to which a lock or a job goes. */
export interface Addressed extends Readonly<Owned> {
  readonly ticket?: string;
}

/** A client's leases are its name and a number. Only that name, which is random, protects an event without an owner. */
const isFor = ({ ticket = '', owner }: Addressed, { client }: { client: string }, at: Called): boolean =>
  owner === undefined
    ? at.caller === undefined || /^\d*$/.test(leaseOf(ticket).slice(client.length))
    : owner === subjectOf(at);

/** The rule of the feed `handOvers`. */
export const toOwnTickets = {
  by: ({ ticket }: Addressed): string | undefined => ticket,
  prefix: ({ client }: { client: string }): string => client,
  filter: ownFunction(isFor),
};

/** Whether it is one of the three recipes, and not of a subclass, whose code may do anything. */
const isRecipe = (machine: object): boolean => Object.getPrototypeOf(machine.constructor) === LeasingMachine;

/**
 * Call it first in a handler, which then changes the plain state if `cannotFail` holds. It must succeed in that case
 * (docs/internals/recipes.md, "Without drafts").
 */
export const withoutDrafts = (machine: object, cannotFail = (): boolean => true): void => {
  if (isRecipe(machine)) changeInPlace(machine, cannotFail);
};

/** A user's value for a result or an event. A subclass gets it decoded, since it may override `emit`. */
export const toSend = (machine: object, value: Packed, given?: unknown): unknown =>
  isRecipe(machine) ? asEncoded(value, given) : unpack(value);

/** Whether `attach` is sure to succeed. */
export const canAttach = (
  leases: Map<string, Lease>,
  ticket: string,
  seenRevision: number,
  at: Called,
): boolean => {
  const lease = leases.get(leaseOf(ticket));
  return lease?.isOver === false && lease.revision >= seenRevision && mayUse(lease.owner, at);
};

export abstract class LeasingMachine<
  Types extends { event: unknown } = { event: unknown },
> extends StrictMachine<Types> {
  /** A `watch` without a feed shows the events of all tenants, so it is for operators (docs/typed/recipes.md, "Several tenants"). */
  static readonly unfilteredWatch: boolean | 'withoutCaller' = 'withoutCaller';
  abstract override state: { leases: Map<string, Lease>; limits: { leasesMax: number } };

  /** A client opens each id only once. So a lease that can be renewed has never ended. */
  openLease = this.command(object({ lease: id, ttlMs: duration(1) }), ({ lease, ttlMs }, at) => {
    const { leases, limits } = this.state;
    if (leases.has(lease)) return reject('LEASE_GONE');
    checkLimit(limits, 'leasesMax', leases.size + 1);
    leases.set(lease, {
      ttlMs,
      revision: 0,
      isOver: false,
      tickets: new Set(),
      revoked: new Set(),
      ...ownedBy(this, at),
    });
    this.endLease.after(lease, ttlMs, { lease, ending: 'expired' });
    return { revision: 0 };
  });

  renewLease = this.command(object({ lease: id, seen }), (of, at) => {
    const lease = this.#live(of.lease, of.seen, at);
    if (lease === undefined) return reject('LEASE_GONE');
    this.endLease.after(of.lease, lease.ttlMs, { lease: of.lease, ending: 'expired' });
    return { revision: lease.revision, revoked: pageOf(lease.revoked, REVOKED_PER_RENEWAL).items };
  });

  /** Gives up tickets of the caller, whether or not they exist, and even if their lease is over. */
  leave = this.command(object({ lease: id, seen, tickets: list(id, PAGE_MAX) }), (of, at) => {
    withoutDrafts(this);
    for (const ticket of of.tickets) {
      if (!mayUse(this.ownerOfTicket(ticket), at)) continue;
      this.detach(ticket);
      this.state.leases.get(leaseOf(ticket))?.revoked.delete(ticket);
      this.ended(ticket, 'left', at);
    }
    return { revision: this.revise(of.lease, of.seen, at) };
  });

  closeLease = this.command(object({ lease: id }), ({ lease }, at) => {
    if (mayUse(this.state.leases.get(lease)?.owner, at)) this.#end(lease, 'closed', at);
  });

  endLease = this.timer<{ lease: string; ending: Ending }>(({ lease, ending }, at) =>
    this.#end(lease, ending, at),
  );

  /** Ends what the ticket stands for, if that still exists. */
  protected abstract ended(ticket: string, ending: Ending, at: StrictContext): void;

  protected ownerOfTicket(ticket: string): string | undefined {
    return this.state.leases.get(leaseOf(ticket))?.owner;
  }

  /**
   * Adds the ticket to its lease, and returns the new revision. Rejects the command if the lease is over, or if `at` names
   * another caller than its owner.
   */
  protected attach(ticket: string, seenRevision: number, at?: Called): number {
    const lease = this.#live(leaseOf(ticket), seenRevision, at);
    // oxlint-disable-next-line typescript/only-throw-error -- a strict handler may throw its rejection
    if (lease === undefined) throw asResult(reject('LEASE_GONE'));
    lease.tickets.add(ticket);
    return ++lease.revision;
  }

  protected detach(ticket: string): void {
    this.state.leases.get(leaseOf(ticket))?.tickets.delete(ticket);
  }

  /** As `detach`, and the client learns it at its next renewal. */
  protected revoke(ticket: string): void {
    const lease = this.state.leases.get(leaseOf(ticket));
    if (lease?.tickets.delete(ticket) === true) lease.revoked.add(ticket);
  }

  /** Counts a change that the client has made. Returns the new revision, or 0 if the lease is over. */
  protected revise(name: string, seenRevision: number, at?: Called): number {
    const lease = this.#live(name, seenRevision, at);
    return lease === undefined ? 0 : ++lease.revision;
  }

  /** A lease without an owner goes to its next user. To anybody else, a lease looks as if it were over. */
  #live(name: string, seenRevision: number, at: Called | undefined): Lease | undefined {
    const lease = this.state.leases.get(name);
    if (lease === undefined || lease.isOver || lease.revision < seenRevision) return undefined;
    if (at === undefined) return lease;
    if (lease.owner === undefined) Object.assign(lease, ownedBy(this, at));
    return mayUse(lease.owner, at) ? lease : undefined;
  }

  /** A lease with many tickets ends in several steps, so that no handler runs for long. */
  #end(name: string, ending: Ending, at: StrictContext): void {
    const lease = this.state.leases.get(name);
    if (lease === undefined) return;
    lease.isOver = true;
    for (const ticket of pageOf(lease.tickets).items)
      if (lease.tickets.delete(ticket)) this.ended(ticket, ending, at);
    if (lease.tickets.size > 0) return this.endLease.after(name, 0, { lease: name, ending });
    this.state.leases.delete(name);
    this.endLease.cancel(name);
  }
}
