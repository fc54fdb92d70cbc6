/** What all users of one recipe share within a client or node: its leases and waits, and cleaning up at the end. */

import { Signals, type CallError, type HandleOptions, type Timing } from '@gaios/handles/internal';
import type { Handle } from '@gaios/machine/caller';
import type { LeasingMachine } from '../../machines/leasing-machine.ts';
import type { LockMachine } from '../../machines/lock-machine.ts';
import type { Caller } from './caller.ts';
import { Cleanup } from './cleanup.ts';
import { failure, hasCode, Interrupted } from './errors.ts';
import { HandOvers } from './hand-overs.ts';
import { Lease } from './lease.ts';
import { Ticket } from './ticket.ts';
import { Wait, type WaitOptions } from './wait.ts';

/** Beyond this many leases, those without tickets are closed. */
const LEASES_KEPT = 8;

/** The link of each handle. A client has one handle for each machine and group. */
const links = new WeakMap<object, Link<never>>();
/** Any number of waits may share the user's signal. */
const signals = new Signals();

export const linkTo = <M extends LeasingMachine>(
  caller: Caller,
  smId: number,
  where?: HandleOptions,
): Link<M> => {
  const machine = caller.machine<M>(smId, where);
  if (!links.has(machine)) links.set(machine, new Link(caller, smId, where));
  return links.get(machine) as unknown as Link<M>;
};

export class Link<M extends LeasingMachine> {
  readonly machine: Handle<M>;
  readonly urgent: () => Handle<M>;
  readonly timing: Timing;
  readonly cleanup: Cleanup;
  readonly #caller: Caller;
  readonly #handOvers: HandOvers;
  /** The leases of this link, by their time to live. */
  readonly #leases = new Map<number, Lease>();
  readonly #waits = new Set<Wait>();
  #onLastWait: (() => void) | undefined;
  #clientId: string | undefined;
  #lastNumber = 0;
  #firstCursor: Promise<void> | undefined;
  #hasBegun = false;
  #closed: CallError | undefined;

  constructor(caller: Caller, smId: number, where: HandleOptions | undefined) {
    this.machine = caller.machine<M>(smId, where);
    this.urgent = () => caller.machine<M>(smId, { ...where, urgent: true });
    this.timing = caller.timing;
    this.cleanup = new Cleanup(this.timing.clock);
    this.#caller = caller;
    this.#handOvers = new HandOvers({
      clock: this.timing.clock,
      watch: (after) => this.#common.watch('handOvers', { argument: { client: this.#begin() }, after }),
      presentCursor: async () => (await this.#common.usage()).cursor,
    });
  }

  /** Runs `body`, which must undo what it has begun if the wait ends. Closing waits for it. */
  async wait<T>({ timeoutMs, signal }: WaitOptions, body: (wait: Wait) => Promise<T>): Promise<T> {
    this.#begin();
    const wait = new Wait(this.timing.clock);
    const cancelLimit = timeoutMs === undefined ? undefined : this.#limit(wait, timeoutMs);
    const abort = (): void => wait.end(failure('ABORTED', undefined, { cause: signal?.reason }));
    const unfollow = signal && signals.follow(signal, { abort });
    if (this.#closed !== undefined) wait.end(this.#closed);
    this.#waits.add(wait);
    try {
      wait.check();
      return await body(wait);
    } finally {
      if (this.#waits.delete(wait) && this.#waits.size === 0) this.#onLastWait?.();
      cancelLimit?.();
      unfollow?.();
    }
  }

  /**
   * Ends a wait after this time, and returns the function that cancels this. The steps of a wait have longer limits of their
   * own, so they would tell too late why the cluster does not answer. If one is pending at half time, a brief view finds out.
   */
  #limit(wait: Wait, timeoutMs: number): () => void {
    const { clock } = this.timing;
    const endMs = clock.monotonicMs() + timeoutMs;
    let timer = clock.setTimer(timeoutMs / 2, () => {
      timer = clock.setTimer(Math.max(0, endMs - clock.monotonicMs()), () => wait.timeOut());
      if (!wait.isAsking || wait.outage !== undefined) return;
      this.#common.usage({ timeoutMs: Math.ceil(timeoutMs / 4) }).catch((error: unknown) => {
        if (hasCode(error, 'NO_QUORUM', 'UNAVAILABLE')) wait.outage ??= error;
      });
    });
    return () => timer.cancel();
  }

  /** A new ticket, in the lease with this time to live. @throws CallError CLOSED */
  ticket(ttlMs: number): Ticket {
    const clientId = this.#begin();
    if (this.#closed !== undefined) throw this.#closed;
    this.cleanup.resume();
    let lease = this.#leases.get(ttlMs);
    if (lease?.isUsable !== true) {
      this.#closeIdleLeases();
      const parts = {
        machine: this.#common,
        urgent: this.urgent as () => Handle<LeasingMachine>,
        timing: this.timing,
        cleanup: this.cleanup,
      };
      lease = new Lease(parts, `${clientId}${++this.#lastNumber}`, ttlMs);
      this.#leases.set(ttlMs, lease);
    }
    return new Ticket(`${lease.id}/${++this.#lastNumber}`, lease, this.#handOvers);
  }

  /** Runs the step, and again whenever it is interrupted. Hand-overs are watched from before the first step. */
  async untilDone<T>(wait: Wait, step: () => Promise<T>): Promise<T> {
    for (;;) {
      wait.check();
      try {
        if (!this.#hasBegun) await wait.retry(() => (this.#firstCursor ??= this.#askCursor()));
        return await step();
      } catch (error) {
        if (!(error instanceof Interrupted)) throw error;
      }
    }
  }

  /** All recipes have `usage`, and those with waiters have `handOvers`. */
  get #common(): Handle<LockMachine> {
    return this.machine as unknown as Handle<LockMachine>;
  }

  async #askCursor(): Promise<void> {
    const { cursor } = await this.#common.usage().finally(() => (this.#firstCursor = undefined));
    this.#handOvers.cursor ??= cursor;
    this.#hasBegun = true;
  }

  // The beginning and the end

  /** Called before anything is held. Returns the beginning of the names of this client's leases. */
  #begin(): string {
    if (this.#clientId !== undefined) return this.#clientId;
    const draw = (): string => this.timing.random.nextInteger().toString(36);
    this.#clientId = `${draw()}${draw()}-`;
    this.#caller.onClose?.((timeoutMs) => this.#close(timeoutMs));
    return this.#clientId;
  }

  #closeIdleLeases(): void {
    if (this.#leases.size < LEASES_KEPT) return;
    for (const [ttlMs, lease] of this.#leases) {
      if (lease.members.size > 0) continue;
      if (lease.isUsable) lease.end();
      this.#leases.delete(ttlMs);
    }
  }

  /** Waits end first, or they would get what is given back. Running jobs get half of the time. */
  async #close(timeoutMs: number): Promise<void> {
    const closed = (this.#closed = failure('CLOSED', 'the client or node was closed'));
    for (const wait of this.#waits) wait.end(closed);
    this.cleanup.resume();
    if (this.#waits.size > 0)
      await new Wait(this.timing.clock).sleep(
        timeoutMs / 2,
        new Promise((resolve) => (this.#onLastWait = resolve)),
      );
    this.cleanup.giveBackAll();
    for (const lease of this.#leases.values()) if (lease.isUsable) lease.end(closed);
    await this.cleanup.settled();
    // A command from before the close may have used up its patience meanwhile.
    this.cleanup.resume();
    await this.cleanup.settled();
  }
}
