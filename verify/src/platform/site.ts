/** What all parts of a run share: time, chance, the trace, and the first failure. */

import { crc32 } from 'node:zlib';
import { SeededRandom, VirtualClock } from '@gaios/testkit-base';
import { violated } from '@gaios/testkit-base/internal';
import type { SimulationReport } from '../sim/run.ts';
import { Tally } from '../harness/run.ts';
import { drawPlan, withJournals, type Plan } from './plan.ts';

const POLL_MS = 250;

export class Site extends Tally {
  readonly clock = new VirtualClock();
  readonly random: SeededRandom;
  readonly plan: Plan;
  readonly print: ((line: string) => void) | undefined;
  failure: SimulationReport['failure'];
  traceHash = 0;
  /** When the platform or a fault last did something to the nodes. */
  touchedMs = 0;
  /** When a fault last held. Infinity while one does. */
  disturbedMs = -Infinity;
  #faults = 0;

  constructor(seed: number, given: Partial<Plan> = {}, print?: (line: string) => void) {
    super();
    this.random = new SeededRandom(seed);
    const plan = drawPlan(this.random);
    this.plan = { ...(given.hasJournals === true ? withJournals(plan, this.random) : plan), ...given };
    this.print = print;
  }

  get nowMs(): number {
    return this.clock.monotonicMs();
  }

  tell(text: string): void {
    const line = `${this.nowMs.toFixed(1)} ${text}`;
    this.traceHash = crc32(line, this.traceHash);
    this.print?.(line);
  }

  /** Tells something that the cluster has to react to. */
  touch(text: string): void {
    this.touchedMs = this.nowMs;
    this.tell(text);
  }

  /** A fault begins. Returns the function that ends it. */
  disturb(): () => void {
    this.#faults++;
    this.disturbedMs = Infinity;
    return () => {
      this.touchedMs = this.nowMs;
      if (--this.#faults === 0) this.disturbedMs = this.nowMs;
    };
  }

  fail(check: string, message: string): void {
    if (this.failure !== undefined) return;
    this.failure = { check, message: `${check}: ${message}`, atMs: this.nowMs };
    this.tell(`FAILED ${this.failure.message}`);
  }

  /** For a `SimViolation`, or any other error. */
  failWith(error: unknown): void {
    const { check = 'error', message, stack } = error as Error & { readonly check?: string };
    this.fail(check, check === 'error' ? (stack ?? message) : message.replace(`${check}: `, ''));
  }

  /** Calls back after a random time in this range. */
  after([fromMs, toMs]: readonly [number, number], callback: () => void): void {
    this.clock.setTimer(this.random.between(fromMs, toMs), callback);
  }

  every(intervalMs: number, callback: () => void): void {
    this.clock.setTimer(intervalMs, () => {
      this.every(intervalMs, callback);
      callback();
    });
  }

  shuffled<T>(items: readonly T[]): T[] {
    const keyed = items.map((item) => ({ item, key: this.random.next() }));
    return keyed.toSorted((a, b) => a.key - b.key).map(({ item }) => item);
  }

  /** Lets a random time in this range pass. @throws SimViolation if a check has failed */
  async pass(fromMs: number, toMs = fromMs): Promise<void> {
    await this.clock.runUntil(() => this.failure !== undefined, this.random.between(fromMs, toMs));
    if (this.failure !== undefined) violated(this.failure.check, this.failure.message);
  }

  /** Waits until nothing is lacking. @throws SimViolation with what still lacks at `endMs` */
  async until(check: string, lack: () => string | undefined, endMs: () => number): Promise<void> {
    for (let lacks = lack(); lacks !== undefined; lacks = lack()) {
      if (this.nowMs >= endMs()) violated(check, lacks);
      await this.pass(POLL_MS);
    }
  }

  within(limitMs: number): () => number {
    const endMs = this.nowMs + limitMs;
    return () => endMs;
  }

  async complete<T>(what: string, promise: Promise<T>, limitMs = 60_000): Promise<T> {
    let lack: string | undefined = `waited in vain until ${what}`;
    const settled = (): void => (lack = undefined);
    promise.then(settled, settled);
    await this.until('liveness', () => lack, this.within(limitMs));
    return promise;
  }
}
