/** Claims a lock while version 1 is in force. Each claim renews itself, and runs out by the agreed time. */

import type { Timing } from '@gaios/machine/caller';
import type { LockMachine } from '../../machines/lock-machine.ts';
import type { LockEvent } from '../../machines/legacy/lock-machine.ts';
import type { Claim } from '../link/claim.ts';
import { failure, Interrupted, unlessFull } from '../link/errors.ts';
import { KeepAlive, RENEWALS } from '../link/keep-alive.ts';
import { SAFE_MIN_MS } from '../link/lease.ts';
import type { Link } from '../link/link.ts';
import { invalid } from '../link/options.ts';
import type { Wait } from '../link/wait.ts';
import { callOrUndo } from './call-or-undo.ts';
import { Wakeups } from './wakeups.ts';

interface Terms {
  readonly name: string;
  readonly ttlMs: number;
  readonly value: unknown;
}

export class ClaimsV1 {
  readonly #link: Link<LockMachine>;
  readonly #wakeups: Wakeups<LockEvent>;

  constructor(link: Link<LockMachine>) {
    this.#link = link;
    this.#wakeups = new Wakeups(link.machine, link.timing.clock, ({ holder }) => holder?.token.toString());
  }

  /** @throws Interrupted if the claim ran out while it waited, as in a paused process */
  async acquire(wait: Wait, terms: Terms): Promise<{ token: bigint; claim: Claim }> {
    const link = this.#link;
    const { machine, timing, cleanup } = link;
    const { name, ttlMs } = terms;
    const safeMs = safeMsOf(ttlMs, timing);
    const release = ({ token }: { token: bigint }): Promise<void> =>
      cleanup.owe((options) => machine.release({ name, token }, options), ttlMs);
    let sentMs = timing.clock.monotonicMs();
    const acquire = (options: object) => machine.acquire(terms, options).then(unlessFull);
    const { token, isHolder } = await callOrUndo(link, wait, ttlMs, acquire, release);
    // The event does not say how long ago the lock was granted. Only the answer to a renewal can be counted from.
    const renew = async (): Promise<string | undefined> => {
      sentMs = timing.clock.monotonicMs();
      const role = await wait.race(machine.renew({ name, token }));
      return role === 'waiter' ? undefined : role;
    };
    try {
      const role = isHolder
        ? 'holder'
        : await this.#wakeups.until(String(token), wait, safeMs / RENEWALS, renew);
      if (role !== 'holder') throw new Interrupted();
    } catch (error) {
      void release({ token });
      throw error;
    }
    return { token, claim: this.#held({ name, token }, sentMs, safeMs, () => release({ token })) };
  }

  #held(
    id: { name: string; token: bigint },
    sentMs: number,
    safeMs: number,
    release: () => Promise<void>,
  ): Claim {
    const { machine, urgent, timing, cleanup } = this.#link;
    const close = (): void => claim.onEnd?.(failure('CLOSED', 'the client or node was closed'));
    const keepAlive = new KeepAlive({
      clock: timing.clock,
      safeMs,
      renew: async (isUrgent, options) =>
        (await (isUrgent ? urgent() : machine).renew(id, options)) === 'holder',
      lapsed: () => claim.onLapse?.(),
      ended: (closed) => claim.onEnd?.(closed ?? new Interrupted('it has run out')),
    });
    const claim: Claim = {
      get isConfirmed() {
        return keepAlive.isConfirmed;
      },
      onLapse: undefined,
      onEnd: undefined,
      leave: () => {
        keepAlive.stop();
        cleanup.notAtClose(close);
        return release();
      },
    };
    keepAlive.confirm(sentMs);
    keepAlive.start();
    cleanup.atClose(close);
    return claim;
  }
}

/** The agreed time may be early by the skew when the lock is renewed, and late by as much when it runs out. */
const safeMsOf = (ttlMs: number, { maxClockSkewMs, maxClockDriftPpm }: Timing): number => {
  const rate = 1 - maxClockDriftPpm / 1e6;
  const leastMs = 2 * maxClockSkewMs + Math.ceil(SAFE_MIN_MS / rate);
  if (ttlMs >= leastMs) return (ttlMs - 2 * maxClockSkewMs) * rate;
  const why = `since tuning.maxClockSkewMs is ${maxClockSkewMs}, and version 1 of LockMachine is in force`;
  throw invalid(`ttlMs must be an integer from ${leastMs} to 2^31 - 1, ${why}`);
};
