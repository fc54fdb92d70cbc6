/** Acquires fair locks, and observes who holds them (docs/typed/recipes.md). */

import { isRejection, type HandleOptions, type MachineCallOptions } from '@gaios/handles/internal';
import type { LockMachine } from '../machines/lock-machine.ts';
import type { Holder } from '../machines/replay/lock-machine.ts';
import { LOCK_SM_ID } from '../shared/ids.ts';
import type { Caller } from './link/caller.ts';
import { hasCode, Interrupted, isGap, isOutage, unlessFull } from './link/errors.ts';
import { checkTtl } from './link/lease.ts';
import { linkTo, type Link } from './link/link.ts';
import { CALL, checked, pageCall, type PageOptions } from './link/options.ts';
import type { Wait, WaitOptions } from './link/wait.ts';
import { Lock } from './lock.ts';

export interface AcquireOptions<Value = unknown> extends WaitOptions {
  /** How long the lock outlasts a holder that has died, ms. Default 10,000. */
  readonly ttlMs?: number | undefined;
  /** What observers see of this holder, such as its address. */
  readonly value?: Value;
}

export interface LockPage<Value> {
  /** Each with its holder, and the number of those who wait. */
  readonly locks: readonly (Holder<Value> & { readonly name: string; readonly waiters: number })[];
  readonly hasMore: boolean;
}

export interface LockLimits {
  /** The number of holders and waiters. Default 200,000. */
  readonly claimsMax: number;
  /** The size of their names and values. Default 128 MiB. */
  readonly bytesMax: number;
  /** A client has one lease for each time to live that it uses. Default 100,000. */
  readonly leasesMax: number;
}

export interface LockUsage {
  readonly claims: number;
  readonly bytes: number;
  readonly leases: number;
  readonly limits: LockLimits;
}

interface Terms {
  readonly name: string;
  readonly ttlMs: number;
  readonly value: unknown;
}

const TTL_DEFAULT_MS = 10_000;
const TRY_DEFAULT_MS = 10_000;
const RETRY_MS = 100;

export class Locks<Value = unknown> {
  readonly #link: Link<LockMachine>;

  constructor(caller: Caller, where?: HandleOptions) {
    this.#link = linkTo(caller, LOCK_SM_ID, where);
  }

  /** Waits until the lock is yours. Locks are granted in order of arrival, and are not reentrant. */
  async acquire(name: string, options: AcquireOptions<Value> = {}): Promise<Lock> {
    const terms = this.#termsOf(name, options);
    return this.#link.wait(options, (wait) =>
      this.#link.untilDone(wait, () => this.#claim(wait, terms, false) as Promise<Lock>),
    );
  }

  /** Takes the lock if it is free, and otherwise resolves with undefined. `timeoutMs` is 10,000 by default. */
  async tryAcquire(name: string, options: AcquireOptions<Value> = {}): Promise<Lock | undefined> {
    const terms = this.#termsOf(name, options);
    const { timeoutMs = TRY_DEFAULT_MS, signal } = options;
    return this.#link.wait({ timeoutMs, signal }, async (wait) => {
      for (;;) {
        try {
          return await this.#claim(wait, terms, true);
        } catch (error) {
          if (!(error instanceof Interrupted)) throw error;
        }
      }
    });
  }

  /** Who has been granted the lock; undefined if it is free. */
  async holder(name: string, options?: WaitOptions): Promise<Holder<Value> | undefined> {
    return (await this.#link.machine.holder({ name }, options)).holder as Holder<Value> | undefined;
  }

  /** Who waits for the lock, in order; the first 1,000 at most. */
  waiters(name: string, options?: WaitOptions): Promise<readonly Holder<Value>[]> {
    return this.#link.machine.waiters({ name }, options) as Promise<Holder<Value>[]>;
  }

  /** One page of the locks that are held, in order of their names. */
  async list(prefix = '', options: PageOptions = {}): Promise<LockPage<Value>> {
    return this.#link.machine.list(...pageCall(prefix, options)) as Promise<LockPage<Value>>;
  }

  /** The present holder, and then each next one, until `signal` aborts. A reader that lags far skips to the present. */
  async *observe(
    name: string,
    options: Pick<WaitOptions, 'signal'> = {},
  ): AsyncGenerator<Holder<Value> | undefined> {
    const { signal } = checked(options, 'signal');
    const { machine, timing } = this.#link;
    let told: { readonly token: bigint | undefined } | undefined;
    for (;;) {
      if (signal?.aborted === true) return;
      try {
        const { holder, cursor } = await machine.holder({ name }, { signal });
        if (told === undefined || told.token !== holder?.token) yield holder as Holder<Value> | undefined;
        told = { token: holder?.token };
        const changes = machine.watch('changes', { argument: { name }, after: cursor, signal });
        for await (const { event } of changes) {
          told = { token: event.holder?.token };
          yield event.holder as Holder<Value> | undefined;
        }
      } catch (error) {
        if (!isGap(error) && !hasCode(error, 'ABORTED') && !isOutage(error)) throw error;
        await new Promise<void>((resolve) => void timing.clock.setTimer(RETRY_MS, resolve));
      }
    }
  }

  /** What all locks of this group use, and may use. */
  async usage(options?: MachineCallOptions): Promise<LockUsage> {
    const { cursor: _, ...usage } = await this.#link.machine.usage(options);
    return usage;
  }

  /** Changes the limits that you name, for the whole group. The cluster stores them. */
  setLimits(limits: Partial<LockLimits>, options?: MachineCallOptions): Promise<void> {
    return this.#link.machine.configure(limits, options);
  }

  #termsOf(name: string, options: AcquireOptions<Value>): Terms {
    const { ttlMs = TTL_DEFAULT_MS, value } = checked(options, 'ttlMs', 'value', ...CALL);
    checkTtl('ttlMs', ttlMs, this.#link.timing);
    return { name, ttlMs, value };
  }

  /**
   * A claim lives as long as its lease. So the event of a hand-over is enough to hold the lock, while the lease is confirmed.
   * @throws Interrupted if the claim has ended while it waited, as in a paused process
   */
  async #claim(wait: Wait, { name, ttlMs, value }: Terms, ifFree: boolean): Promise<Lock | undefined> {
    const { machine } = this.#link;
    const ticket = this.#link.ticket(ttlMs);
    try {
      for (;;) {
        const result = await wait.retry(() =>
          ticket.send((fields) => machine.claim({ name, value, ifFree, ...fields })),
        );
        if (isRejection(result) && result.code === 'TAKEN') return void ticket.leave();
        const { token, isHolder } = unlessFull(result);
        if (!isHolder && (await ticket.handOver(wait)) === undefined) continue;
        await ticket.confirmation(wait);
        const lock = new Lock(name, token, ticket);
        if (!lock.isHeld()) throw new Interrupted();
        return lock;
      }
    } catch (error) {
      void ticket.leave();
      throw error;
    }
  }
}
