/** When a claim, an attempt or a key may end, as the checkers reckon it from the commands in the log. */

import type { Step } from './log.ts';

/** Whether its time is over at a step. */
export type Lifetime = (step: Step<unknown>) => boolean;

export const FOR_EVER: Lifetime = () => false;

export const after =
  (durationMs: number, start: Step<unknown>): Lifetime =>
  (step) =>
    step.elapsedMs >= start.elapsedMs + durationMs;

export class Leases {
  readonly #leases = new Map<string, { readonly ttlMs: number; isOver: Lifetime }>();
  readonly #left = new Set<string>();

  /** Called first for each step. */
  follow(step: Step<unknown>): void {
    const { lease: id, ttlMs = 0, tickets } = step.argument;
    if (step.name === 'openLease') this.#leases.set(id, { ttlMs, isOver: after(ttlMs, step) });
    if (step.name === 'leave') for (const ticket of tickets) this.#left.add(ticket);
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    if (step.name === 'renewLease') lease.isOver = after(lease.ttlMs, step);
    if (step.name === 'closeLease') lease.isOver = () => true;
  }

  isLeft(ticket: string | undefined): boolean {
    return this.#left.has(ticket ?? '');
  }

  lifetimeOf(ticket: string): Lifetime {
    const lease = this.#leases.get(ticket.split('/')[0] as string);
    return (step) => this.isLeft(ticket) || lease?.isOver(step) !== false;
  }
}
