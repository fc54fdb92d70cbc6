/** What a client must still do before it closes: above all, give back what it has taken. */

import type { MachineCallOptions, Timing } from '@gaios/handles/internal';
import { hasCode, ignore, isOutage } from './errors.ts';
import { TIMEOUT_MAX_MS } from './options.ts';

/** A command that is safe to repeat. */
type Debt = (options?: MachineCallOptions) => Promise<unknown>;

const mayPass = (error: unknown): boolean =>
  isOutage(error) || hasCode(error, 'GROUP_STALLED', 'UNAUTHENTICATED');

const PRUNE_FROM = 1_000;

export class Cleanup {
  readonly #clock: Timing['clock'];
  readonly #postponed: (() => unknown)[] = [];
  /** Each with the time at which it becomes needless. */
  readonly #atClose = new Map<() => void, number>();
  #pruneAt = PRUNE_FROM;
  #running = 0;
  #onIdle: (() => void) | undefined;

  constructor(clock: Timing['clock']) {
    this.#clock = clock;
  }

  /** Lets `settled` wait for the work. */
  track(work: Promise<unknown>): void {
    this.#running++;
    work.then(this.#ended, this.#ended);
  }

  /**
   * Calls until the command has run, since a lease that lives on would keep what it is to end. After `patienceMs` it waits
   * for `resume`, so that an outage does not keep the process alive for ever. Resolves after the first call.
   */
  owe(debt: Debt, patienceMs: number): Promise<void> {
    const first = debt();
    const again = (error: unknown): unknown =>
      mayPass(error) && debt({ timeoutMs: Math.min(TIMEOUT_MAX_MS, patienceMs) });
    const postpone = (error: unknown): unknown =>
      mayPass(error) && this.#postponed.push(() => this.owe(debt, patienceMs));
    this.track(first.catch(again).catch(postpone));
    return first.then(ignore, ignore);
  }

  resume(): void {
    if (this.#postponed.length > 0) for (const owe of this.#postponed.splice(0)) owe();
  }

  /** For what is held without a lease. After `forMs` it has run out, also if its holder has just dropped it. */
  atClose(giveBack: () => void, forMs = Infinity): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#atClose.set(giveBack, nowMs + forMs).size < this.#pruneAt) return;
    for (const [each, untilMs] of this.#atClose) if (untilMs < nowMs) this.#atClose.delete(each);
    this.#pruneAt = PRUNE_FROM + 2 * this.#atClose.size;
  }

  notAtClose(giveBack: () => void): void {
    this.#atClose.delete(giveBack);
  }

  giveBackAll(): void {
    for (const giveBack of this.#atClose.keys()) giveBack();
  }

  /** Resolves when nothing runs. */
  settled(): Promise<void> {
    return new Promise((resolve) => (this.#running === 0 ? resolve() : (this.#onIdle = resolve)));
  }

  readonly #ended = (): void => {
    if (--this.#running === 0) this.#onIdle?.();
  };
}
