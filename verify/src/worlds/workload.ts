/** Makes the calls of one workload at their pace, and counts what becomes of them. */

import type { SeededRandom } from '@gaios/testkit-base';
import { callsOf, type Calling, type Calls, type Limits } from './calls.ts';
import { RECOVERY_MS, type Tally } from './world.ts';

const CANCELS_EVERY = 4;

interface Period {
  readonly tookMs: number[];
  readonly failures: Record<string, number>;
}

const tallyOf = ({ tookMs, failures }: Period): Tally => {
  const sorted = Float64Array.from(tookMs).toSorted();
  const at = (share: number): number => Math.round(sorted[Math.floor(share * (sorted.length - 1))] ?? 0);
  const calls = Object.values(failures).reduce((sum, count) => sum + count, sorted.length);
  return { calls, failures, medianMs: at(0.5), p95Ms: at(0.95), maxMs: at(1) };
};

export class WorkloadRun {
  readonly #calling: Calling;
  readonly #calls: Calls;
  /** Draws the pace, which must not depend on how calls end. */
  readonly #random: SeededRandom;
  readonly #periods: Period[];
  #startMs = 0;
  #made = 0;

  constructor(calling: Calling, random: SeededRandom) {
    this.#calling = calling;
    this.#calls = callsOf[calling.workload.action](calling);
    this.#random = random;
    const length = calling.world.trouble === undefined ? 1 : 2;
    this.#periods = Array.from({ length }, () => ({ tookMs: [], failures: {} }));
  }

  get tallies(): Tally[] {
    return this.#periods.map(tallyOf);
  }

  /** Calls each machine once, uncounted, since the first call of a handle opens its session. */
  async warmUp(): Promise<void> {
    const { action, count } = this.#calling.workload;
    for (const place of action === 'commands' ? [0, count - 1] : [0])
      await this.#calls.call({ timeoutMs: 60_000 }, place);
  }

  /** Resolves when the last call has ended. */
  async run(): Promise<void> {
    const { fromMs, pace, count } = this.#calling.workload;
    this.#startMs = this.#calling.clock().monotonicMs();
    await this.#sleep(fromMs);
    if (pace === 'loops') await Promise.all(Array.from({ length: count }, (_, place) => this.#loop(place)));
    else await this.#rounds();
  }

  get #elapsedMs(): number {
    return this.#calling.clock().monotonicMs() - this.#startMs;
  }

  async #loop(place: number): Promise<void> {
    const { world, workload } = this.#calling;
    while (this.#elapsedMs < world.durationMs) {
      const nextMs = this.#elapsedMs + workload.everyMs;
      await this.#call(place);
      if (nextMs > this.#elapsedMs) await this.#sleep(nextMs - this.#elapsedMs);
    }
  }

  async #rounds(): Promise<void> {
    const { world, workload } = this.#calling;
    const calls: Promise<void>[] = [];
    for (let dueMs = workload.fromMs; dueMs < world.durationMs;) {
      for (let place = 0; place < workload.count; place++) calls.push(this.#call(place));
      dueMs += workload.everyMs * (workload.pace === 'random' ? -Math.log(1 - this.#random.next()) : 1);
      await this.#sleep(Math.min(dueMs, world.durationMs) - this.#elapsedMs);
    }
    await Promise.all(calls);
  }

  async #call(place: number): Promise<void> {
    const { world, workload } = this.#calling;
    const beganMs = this.#elapsedMs;
    const hasRecovered = world.trouble !== undefined && beganMs >= world.trouble.atMs + RECOVERY_MS;
    const { tookMs, failures } = this.#periods[hasRecovered ? 1 : 0]!;
    try {
      if (workload.cancelMs !== undefined && ++this.#made % CANCELS_EVERY === 0)
        return await this.#cancel(place, workload.cancelMs);
      await this.#withLimits((limits) => this.#calls.call(limits, place));
      tookMs.push(this.#elapsedMs - beganMs);
    } catch (error) {
      const { code = String(error) } = error as { code?: string };
      failures[code] = (failures[code] ?? 0) + 1;
    }
  }

  /** Cancels a write. If its outcome is unknown, it reads the state to find out, as the manual advises. */
  async #cancel(place: number, cancelMs: number): Promise<void> {
    let id = 0;
    // The golden ratio spreads the times evenly, without a draw.
    const afterMs = cancelMs * ((this.#made * 0.618) % 1);
    try {
      await this.#withSignal(afterMs, (limits) => this.#calls.call(limits, place, (given) => (id = given)));
    } catch (error) {
      const { wasExecuted } = this.#calls;
      if ((error as { outcome?: string }).outcome !== 'unknown' || wasExecuted === undefined) return;
      if ((await this.#withLimits((limits) => wasExecuted(id, limits))) === false)
        this.#calling.journal.missed(id);
    }
  }

  #withLimits(call: (limits: Limits) => Promise<unknown>): Promise<unknown> {
    const { timeoutMs, hasOnlySignal } = this.#calling.workload;
    return hasOnlySignal ? this.#withSignal(timeoutMs, call) : call({ timeoutMs });
  }

  #withSignal(afterMs: number, call: (limits: Limits) => Promise<unknown>): Promise<unknown> {
    const controller = new AbortController();
    const timer = this.#calling.clock().setTimer(afterMs, () => controller.abort());
    return call({ signal: controller.signal }).finally(() => timer.cancel());
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#calling.clock().setTimer(ms, resolve));
  }
}
