/** Acquires fair locks, and observes who holds them (docs/recipes.md). */

import { CallError, type Handle, type HandleOptions, type Timing } from '@gaios/machine/caller';
import type { Holder, LockEvent, LockMachine } from '../machines/lock-machine.ts';
import { LOCK_SM_ID } from '../shared/ids.ts';
import { isOutage, orUndo, unlessFull, waiting, type Caller, type WaitOptions } from './caller.ts';
import { Lock, RENEWALS, type Grant } from './lock.ts';
import { CALL, checked, invalid } from './options.ts';
import { Wakeups } from './wakeups.ts';

export interface AcquireOptions<Value = unknown> extends WaitOptions {
  /** How long the lock outlasts a holder that has died, ms. Default 10,000. */
  readonly ttlMs?: number | undefined;
  /** What observers see of this holder, such as its address. */
  readonly value?: Value;
}

const TTL_DEFAULT_MS = 10_000;
/** The least time that a holder must have for its renewals, ms. */
const SAFE_MIN_MS = 200;
const RETRY_MS = 100;

export class Locks<Value = unknown> {
  readonly #machine: Handle<LockMachine>;
  readonly #caller: Caller;
  readonly #wakeups: Wakeups<LockEvent>;

  constructor(caller: Caller, where?: HandleOptions) {
    this.#machine = caller.machine<LockMachine>(LOCK_SM_ID, where);
    this.#caller = caller;
    this.#wakeups = new Wakeups(this.#machine, caller.timing.clock, ({ holder }) => holder?.token.toString());
  }

  /** Waits until the lock is yours. Locks are granted in order of arrival, and are not reentrant. */
  async acquire(name: string, options: AcquireOptions<Value> = {}): Promise<Lock> {
    const { timing } = this.#caller;
    return waiting(timing, checked(options, 'ttlMs', 'value', ...CALL), async (signal) => {
      for (;;) {
        try {
          const grant = await this.#claim(name, options, signal);
          const lock = grant && new Lock(this.#machine, timing.clock, grant);
          if (lock?.isHeld() === true) return lock;
        } catch (error) {
          if (signal.aborted || !isOutage(error)) throw error;
          await new Promise<void>((resolve) => void timing.clock.setTimer(RETRY_MS, resolve));
        }
        signal.throwIfAborted();
      }
    });
  }

  /** Who has been granted the lock; undefined if it is free. */
  async holder(name: string, options?: WaitOptions): Promise<Holder<Value> | undefined> {
    return (await this.#machine.holder({ name }, options)).holder as Holder<Value> | undefined;
  }

  /** The present holder, and then each next one, until `signal` aborts. A reader that lags far skips to the present. */
  async *observe(
    name: string,
    options: Pick<WaitOptions, 'signal'> = {},
  ): AsyncGenerator<Holder<Value> | undefined> {
    const { signal } = checked(options, 'signal');
    let told: { readonly token: bigint | undefined } | undefined;
    for (;;) {
      if (signal?.aborted === true) return;
      try {
        const { holder, cursor } = await this.#machine.holder({ name }, { signal });
        if (told === undefined || told.token !== holder?.token) yield holder as Holder<Value> | undefined;
        told = { token: holder?.token };
        for await (const { event } of this.#machine.watch({ after: cursor, signal })) {
          if (event.name !== name) continue;
          told = { token: event.holder?.token };
          yield event.holder as Holder<Value> | undefined;
        }
      } catch (error) {
        const passes =
          error instanceof CallError && ['COMPACTED', 'FOREIGN_SESSION', 'ABORTED'].includes(error.code);
        if (!passes && !isOutage(error)) throw error;
        await new Promise<void>((resolve) => void this.#caller.timing.clock.setTimer(RETRY_MS, resolve));
      }
    }
  }

  /** Undefined if the claim ran out while it waited, as in a paused process. It then has to get in line again. */
  async #claim(
    name: string,
    options: AcquireOptions<Value>,
    signal: AbortSignal,
  ): Promise<Grant | undefined> {
    const { ttlMs = TTL_DEFAULT_MS, value } = options;
    const { timing } = this.#caller;
    const safeMs = safeMsOf(ttlMs, timing);
    const release = ({ token }: { token: bigint }): Promise<unknown> =>
      this.#machine.release({ name, token }).catch(() => {});
    let sentMs = timing.clock.monotonicMs();
    const acquiring = this.#machine.acquire({ name, ttlMs, value }).then(unlessFull);
    const { token, isHolder } = await orUndo(acquiring, signal, release);
    if (isHolder) return { name, token, sentMs, safeMs };
    try {
      // The event does not say how long ago the lock was granted. Only the answer to a renewal can be counted from.
      const role = await this.#wakeups.until(String(token), signal, safeMs / RENEWALS, async () => {
        sentMs = timing.clock.monotonicMs();
        const renewed = await orUndo(this.#machine.renew({ name, token }), signal, () => {});
        return renewed === 'waiter' ? undefined : renewed;
      });
      return role === 'holder' ? { name, token, sentMs, safeMs } : undefined;
    } catch (error) {
      void release({ token });
      throw error;
    }
  }
}

/** The agreed time may be early by the skew when the lock is renewed, and late by as much when it runs out. */
const safeMsOf = (ttlMs: number, { maxClockSkewMs, maxClockDriftPpm }: Timing): number => {
  const rate = 1 - maxClockDriftPpm / 1e6;
  const leastMs = 2 * maxClockSkewMs + Math.ceil(SAFE_MIN_MS / rate);
  if (Number.isInteger(ttlMs) && ttlMs >= leastMs && ttlMs < 2 ** 31)
    return (ttlMs - 2 * maxClockSkewMs) * rate;
  const detail = `ttlMs must be an integer from ${leastMs} to 2^31 - 1, since tuning.maxClockSkewMs is ${maxClockSkewMs}`;
  throw invalid(detail);
};
