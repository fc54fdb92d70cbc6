import type { Scenario } from '@gaios/testkit/sim';
import type { World } from '@gaios/testkit-base/internal';

/** The time in which a cluster must have recovered from a fault, including the operator's part. */
const RECOVERY_MS = 60_000;

/** Knows when the cluster has been free of faults, so that it has no excuse. */
export class Calm {
  readonly #world: World;
  /** When each fault begins, and when the cluster must have recovered from it. The start counts as one. */
  readonly #faults: (readonly [fromMs: number, untilMs: number])[];

  constructor(world: World, { faults }: Scenario) {
    const { nowMs } = world;
    this.#world = world;
    this.#faults = [{ atMs: 0, durationMs: 0 }, ...faults].map(({ atMs, durationMs }) => [
      nowMs + atMs,
      nowMs + atMs + durationMs + RECOVERY_MS,
    ]);
  }

  /** A fault that the scenario does not list begins now. */
  disturb(forMs: number): void {
    const { nowMs } = this.#world;
    this.#faults.push([nowMs, nowMs + forMs + RECOVERY_MS]);
  }

  hasLasted(ms: number): boolean {
    const { nowMs } = this.#world;
    return this.#faults.every(([fromMs, untilMs]) => fromMs > nowMs || untilMs <= nowMs - ms);
  }
}
