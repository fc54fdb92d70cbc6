/** Checks the durations of one group against true time (verify/README.md, "Messages and durations"). */

import { violated } from '@gaios/testkit-base/internal';
import type { Lease, Line } from './bank.ts';

export interface DurationBounds {
  /** How much faster than true time a monotonic clock may run. Infinity if some clock breaks its bound. */
  readonly rateMax: number;
  /** The most that may count of a time in which the group executes nothing, ms. */
  readonly silenceMs: number;
}

interface Pending {
  readonly lease: Lease;
  /** The time since its command that must not count, because the group was out of service. */
  outageMs: number;
}

/** All times are true ones, and an entry counts as executed when the first replica has executed it. */
export class DurationChecker {
  readonly #bounds: DurationBounds;
  readonly #count: (what: string) => void;
  /** When each lease was asked for, by id. */
  readonly #askedMs = new Map<number, number>();
  /** By key. */
  readonly #pending = new Map<string, Pending>();
  #executedMs = 0;
  /** When each advance that counts was executed, and the clock after it. */
  readonly #advances: { readonly atMs: number; readonly elapsedMs: number }[] = [];
  #wasNeeded = false;

  constructor(bounds: DurationBounds, count: (what: string) => void) {
    this.#bounds = bounds;
    this.#count = count;
  }

  /** A lease that has not ended. */
  get waiting(): Lease | undefined {
    return this.#pending.values().next().value?.lease;
  }

  asked({ id }: Lease, nowMs: number): void {
    this.#askedMs.set(id, nowMs);
  }

  /** Called for each entry, before its lines. While durations run, a group in service is never silent for long. */
  executed(nowMs: number): void {
    const outageMs = nowMs - this.#executedMs - this.#bounds.silenceMs;
    this.#executedMs = nowMs;
    if (outageMs > 0) for (const pending of this.#pending.values()) pending.outageMs += outageMs;
  }

  /** Called for each `advance` entry, before its lines. */
  advanced({ after, byMs }: { readonly after: number; readonly byMs: number }, nowMs: number): void {
    const advances = this.#advances;
    if (after !== advances.length) return this.#count('void advance');
    if (!this.#wasNeeded) violated('durations', `advance ${after + 1} is written although no duration runs`);
    this.#wasNeeded = this.#pending.size > 0;
    const elapsedMs = (advances.at(-1)?.elapsedMs ?? 0) + byMs;
    advances.push({ atMs: nowMs, elapsedMs });
    // What an advance measures begins after the one before its predecessor was executed.
    for (const [index, { atMs }] of advances.slice(0, -2).entries()) {
      const countedMs = elapsedMs - (advances[index + 1]?.elapsedMs ?? 0);
      if (countedMs > (nowMs - atMs) * this.#bounds.rateMax + 1)
        violated(
          'durations',
          `the advances from ${index + 3} to ${after + 1} count ${countedMs} ms within ${nowMs - atMs} ms`,
        );
    }
  }

  see(line: Line, nowMs: number): void {
    if (!('lease' in line)) return;
    const { lease } = line;
    const { id, key, durationMs } = lease;
    if (line.kind === 'granted') {
      this.#wasNeeded = true;
      return void this.#pending.set(key, { lease, outageMs: 0 });
    }
    const pending = this.#pending.get(key);
    if (pending?.lease.id !== id)
      return violated('durations', `lease ${id} ends, but it has ended or was replaced before`);
    this.#pending.delete(key);
    const passedMs = nowMs - (this.#askedMs.get(id) as number);
    const { outageMs } = pending;
    if (outageMs > 0) this.#count('outage');
    if ((passedMs - outageMs) * this.#bounds.rateMax + 1 >= durationMs) return;
    const outage = outageMs > 0 ? `, of which at least ${outageMs} ms were an outage` : '';
    violated('durations', `lease ${id} of ${durationMs} ms ends after ${passedMs} ms${outage}`);
  }
}
