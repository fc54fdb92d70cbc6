/** Locks by name. Each has a line of claims in order of arrival, and the first claim holds it. */

import { reject } from '@gaios/handles/internal';
import type { StrictContext } from '@gaios/machine/caller';
import { markEncodedField } from '@gaios/schemas/internal';
import { LOCK_SM_ID } from '../shared/ids.ts';
import {
  addressTo,
  canAttach,
  id,
  LEASES_DEFAULT,
  LeasingMachine,
  ticketFields,
  toOwnTickets,
  withoutDrafts,
} from './leasing-machine.ts';
import type { Addressed, Lease } from './leasing-machine.ts';
import { bytesLimit, changeLimits, countLimit, free, hasRoom, MIB, reserve } from './parts/limits.ts';
import { append, emptyList, itemsOf, unlink, UNLINKED, type Linked, type List } from './parts/linked-list.ts';
import { mayUse, ownedBy, type Called, type Owned } from './parts/owners.ts';
import { pack, unpack, type Packed } from './parts/packed.ts';
import { pageFields, pageOf, sortedNames } from './parts/pages.ts';
import { data, duration, object, oneOf, optional, text, token as tokenField } from './parts/schemas.ts';
import { LockMachine as LockMachineV1, type Holder, type LockEvent } from './replay/lock-machine.ts';

/** A claim with a ticket has the owner of its lease. */
interface Claim extends Linked<bigint>, Owned {
  readonly name: string;
  readonly token: bigint;
  readonly value: Packed;
  /**
   * What keeps the claim alive. A string is a ticket: the claim ends with that ticket. A number is the claim's own time
   * to live in ms, which `renew` restarts. Checkpoints store the field under this name.
   */
  readonly life: string | number;
}

export type HandOver = LockEvent & Addressed;

const claimId = object({ name: text, token: tokenField });
const byName = object({ name: text });

/** Allows for the drift of the leader's clock. Old entries have set their timers with it, so it cannot change. */
const DRIFT_MARGIN = 1.1;

const initial = () => ({
  lastToken: 0n,
  claims: new Map<bigint, Claim>(),
  lines: new Map<string, List<bigint>>(),
  tokens: new Map<string, bigint>(),
  leases: new Map<string, Lease>(),
  usage: { count: 0, bytes: 0 },
  limits: { claimsMax: 200_000, bytesMax: 128 * MIB, leasesMax: LEASES_DEFAULT },
});

const bytesOf = ({ name, value }: Pick<Claim, 'name' | 'value'>): number =>
  Buffer.byteLength(name) + value.length;
const holderOf = ({ token, value }: Claim): Holder => ({ token, value: unpack(value) });

export class LockMachine extends LeasingMachine<{ event: HandOver }> {
  static readonly smId: number = LOCK_SM_ID;
  static readonly smName: string = 'locks';
  static readonly version: number = 2;
  static readonly previous: new () => object = LockMachineV1;

  static migrate(this: void, { lastToken, lines }: LockMachineV1['state']): LockMachine['state'] {
    const state = { ...initial(), lastToken };
    for (const [name, claims] of lines) {
      const line = emptyList<bigint>();
      state.lines.set(name, line);
      for (const { token, value, ttlMs } of claims.values()) {
        const claim = { name, token, value: pack(value), life: ttlMs, ...UNLINKED };
        append(state.claims.set(token, claim), line, token);
        state.usage.count++;
        state.usage.bytes += bytesOf(claim);
      }
    }
    return state;
  }

  state = initial();

  /** Gets in line. A repeat with the same ticket tells how the claim stands. */
  claim = this.command(
    object({ ...ticketFields, name: text, value: data, ifFree: optional(oneOf(true, false)) }),
    ({ ticket, seen, name, value: given, ifFree }, at) => {
      const value = pack(given);
      withoutDrafts(this, () => {
        const { leases, usage, limits } = this.state;
        const growth = { count: 1, bytes: bytesOf({ name, value }) };
        return (
          ifFree !== true &&
          canAttach(leases, ticket, seen, at) &&
          hasRoom(usage, growth, limits.claimsMax, limits.bytesMax)
        );
      });
      const { tokens, lines } = this.state;
      const revision = this.attach(ticket, seen, at);
      const known = tokens.get(ticket);
      if (known === undefined && ifFree === true && lines.has(name)) return reject('TAKEN');
      const token = known ?? this.#add(name, value, ticket, at);
      tokens.set(ticket, token);
      return { revision, token, isHolder: lines.get(name)?.first === token };
    },
  );

  /** Gets in line without a lease. The caller must `renew` the claim. */
  acquire = this.command(
    object({ name: text, ttlMs: duration(1), value: data }),
    ({ name, ttlMs, value }, at) => {
      const token = this.#add(name, pack(value), ttlMs, at);
      this.expire.after(String(token), ttlMs * DRIFT_MARGIN, { token });
      return { token, isHolder: this.state.lines.get(name)?.first === token };
    },
  );

  renew = this.command(claimId, ({ name, token }, at) => {
    const claim = this.#claimFor(token, at);
    if (claim?.name !== name) return 'gone';
    if (typeof claim.life === 'number')
      this.expire.after(String(token), claim.life * DRIFT_MARGIN, { token });
    return claim.previous === undefined ? 'holder' : 'waiter';
  });

  release = this.command(claimId, ({ name, token }, at) => {
    if (this.#claimFor(token, at)?.name !== name) return false;
    this.#remove(token);
    return true;
  });

  configure = this.command(
    object({ claimsMax: countLimit, bytesMax: bytesLimit, leasesMax: countLimit }),
    (limits) => changeLimits(this.state.limits, limits),
  );

  holder = this.view(byName, ({ name }, { cursor }) => {
    const [first] = this.#line(name);
    return { holder: first && holderOf(first), cursor };
  });

  /** The first of those who wait, in order. */
  waiters = this.view(byName, ({ name }) => {
    const line = this.#line(name);
    line.next();
    return pageOf(line, undefined, bytesOf).items.map(holderOf);
  });

  /** One page of the locks that are held. */
  list = this.view(object(pageFields), (page) => {
    const { claims, lines } = this.state;
    const holders = sortedNames(lines.keys(), page).map(
      (name) => claims.get(lines.get(name)?.first ?? 0n) as Claim,
    );
    const { items, hasMore } = pageOf(holders, page.limit, bytesOf);
    const waiting = (name: string): number => (lines.get(name) as List<bigint>).size - 1;
    const locks = items.map((claim) => ({
      name: claim.name,
      ...holderOf(claim),
      waiters: waiting(claim.name),
    }));
    return { locks, hasMore };
  });

  usage = this.view(({ cursor }) => {
    const { usage, leases, limits } = this.state;
    return { claims: usage.count, bytes: usage.bytes, leases: leases.size, limits, cursor };
  });

  changes = this.feed(byName, { by: ({ name }) => name, key: ({ name }) => name });
  handOvers = this.feed(object({ client: id }), toOwnTickets);

  expire = this.timer<{ token: bigint }>(({ token }) => this.#remove(token));

  constructor() {
    super();
    markEncodedField('value', this.claim, this.acquire);
  }

  protected ended(ticket: string): void {
    const token = this.state.tokens.get(ticket);
    if (token !== undefined) this.#remove(token);
  }

  /** Whoever may see a lock knows its token. A call without a caller may be an operator's, and may end any claim. */
  #claimFor(token: bigint, at: Called): Claim | undefined {
    const claim = this.state.claims.get(token);
    const owner = typeof claim?.life === 'string' ? this.ownerOfTicket(claim.life) : claim?.owner;
    return at.caller === undefined || mayUse(owner, at) ? claim : undefined;
  }

  #line(name: string): Generator<Claim> {
    return itemsOf(this.state.claims, this.state.lines.get(name));
  }

  #add(name: string, value: Packed, life: Claim['life'], at: StrictContext & Called): bigint {
    const { state } = this;
    // With the time in it, a token is also higher than those of a history that a restore has lost.
    const [next, byTime] = [state.lastToken + 1n, BigInt(at.nowMs) * 1000n];
    const token = (state.lastToken = next > byTime ? next : byTime);
    const claim = {
      name,
      token,
      value,
      life,
      ...UNLINKED,
      ...(typeof life === 'number' && ownedBy(this, at)),
    };
    reserve(state.usage, { count: 1, bytes: bytesOf(claim) }, state.limits, ['claimsMax', 'bytesMax']);
    const line = state.lines.get(name) ?? emptyList();
    append(state.claims.set(token, claim), line, token);
    if (line.size > 1) return token;
    state.lines.set(name, line);
    this.emit({ name, holder: holderOf(claim) });
    return token;
  }

  #remove(token: bigint): void {
    const { claims, lines, tokens, usage } = this.state;
    const claim = claims.get(token) as Claim;
    const { name, life, previous, next } = claim;
    unlink(claims, lines.get(name) as List<bigint>, claim);
    claims.delete(token);
    free(usage, bytesOf(claim));
    if (typeof life === 'number') this.expire.cancel(String(token));
    else {
      tokens.delete(life);
      this.revoke(life);
    }
    if (previous !== undefined) return;
    const heir = next === undefined ? undefined : claims.get(next);
    if (heir === undefined) lines.delete(name);
    this.emit({
      name,
      holder: heir && holderOf(heir),
      ...(typeof heir?.life === 'string' && addressTo(heir.life, this.ownerOfTicket(heir.life))),
    });
  }
}
