/** The loads of `bench overload`: one finds the capacity, one offers calls whatever becomes of them, and one is a bulk job. */

import { setTimeout as sleep } from 'node:timers/promises';

/** Callers give up after this time. */
export const PATIENCE_MS = 2_000;
/** From this long after the burst, all calls must succeed. */
export const RECOVERY_MS = 5_000;
export const BURST_LOAD = 3;
const CALM_LOAD = 0.5;
/** The bulk job keeps so much work under way that a call behind it would time out. */
const BULK_MS = 2 * PATIENCE_MS;
const SHORT_LOAD = 0.1;
const REPEAT_AFTER_MS = 100;
const TICK_MS = 2;

/** Rejects with an error that has a `code`. */
export type Call = (timeoutMs: number) => Promise<unknown>;

export interface Target {
  readonly smId: number;
  /** For how many steps each call keeps its core busy. */
  readonly steps: number;
}

export interface Saturation {
  readonly callers: number;
  readonly measureMs: number;
}

export interface Offer {
  /** Calls per second. */
  readonly capacity: number;
  readonly attempts: number;
  readonly burstMs: number;
  readonly calmMs: number;
}

export interface Offered {
  /** During the burst, as multiples of the capacity. The first is less than `BURST_LOAD` if the callers lacked a core. */
  readonly offered: number;
  readonly succeeded: number;
  /** How the attempts have ended that have failed. */
  readonly failures: Readonly<Record<string, number>>;
  /** The calls from `RECOVERY_MS` after the burst, and how many of them have failed in all their attempts. */
  readonly lateCalls: number;
  readonly lateFailures: number;
  /** Of the attempts that have succeeded during the burst. */
  readonly medianMs: number;
}

/** Resolves with the calls per second of callers that each wait for their last call. The first third warms up. */
export const saturate = async (call: Call, { callers, measureMs }: Saturation): Promise<number> => {
  const fromMs = performance.now() + measureMs / 2;
  let count = 0;
  const caller = async (): Promise<void> => {
    while (performance.now() < fromMs + measureMs) {
      await call(60_000);
      const atMs = performance.now() - fromMs;
      if (atMs >= 0 && atMs < measureMs) count++;
    }
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return (1000 * count) / measureMs;
};

export const offer = async (
  call: Call,
  { capacity, attempts, burstMs, calmMs }: Offer,
  load = BURST_LOAD,
): Promise<Offered> => {
  const beganMs = performance.now();
  const elapsedMs = (): number => performance.now() - beganMs;
  const failures: Record<string, number> = {};
  const counts = { offered: 0, lateCalls: 0, lateFailures: 0, underWay: 0 };
  const waitsMs: number[] = [];
  const attempt = (left: number, isLate: boolean, fromMs = elapsedMs()): void =>
    void call(PATIENCE_MS).then(
      () => {
        counts.underWay--;
        return void (elapsedMs() < burstMs && waitsMs.push(elapsedMs() - fromMs));
      },
      ({ code = 'other' }: { code?: string }) => {
        failures[code] = (failures[code] ?? 0) + 1;
        if (left > 1) setTimeout(attempt, REPEAT_AFTER_MS, left - 1, isLate);
        else counts.underWay--;
        if (left === 1 && isLate) counts.lateFailures++;
      },
    );
  let owed = 0;
  for (
    let lastMs = 0, atMs = 0;
    atMs < burstMs + calmMs;
    lastMs = atMs, await sleep(TICK_MS), atMs = elapsedMs()
  ) {
    // After a pause of this process, only the calls of callers that would still be waiting are made.
    const ms = Math.min(atMs - lastMs, PATIENCE_MS);
    const isLate = lastMs >= burstMs + RECOVERY_MS;
    for (owed += ((atMs < burstMs ? load : CALM_LOAD) * capacity * ms) / 1000; owed >= 1; owed--) {
      counts.underWay++;
      if (atMs < burstMs) counts.offered++;
      if (isLate) counts.lateCalls++;
      attempt(attempts, isLate);
    }
  }
  while (counts.underWay > 0) await sleep(10);
  const possible = (capacity * burstMs) / 1000;
  const { offered, lateCalls, lateFailures } = counts;
  const medianMs = waitsMs.toSorted((a, b) => a - b)[waitsMs.length >> 1] ?? NaN;
  const succeeded = waitsMs.length / possible;
  return { offered: offered / possible, succeeded, failures, lateCalls, lateFailures, medianMs };
};

/** A bulk job saturates the group, and another caller makes short calls. None of them may fail, so all count as late. */
export const offerBeside = async (
  bulk: Call,
  short: Call,
  { capacity, burstMs }: Offer,
): Promise<Offered> => {
  const bulkRate = saturate(bulk, { callers: Math.ceil((capacity * BULK_MS) / 1000), measureMs: burstMs });
  await sleep(burstMs / 2);
  const result = await offer(short, { capacity, attempts: 1, burstMs, calmMs: 0 }, SHORT_LOAD);
  return {
    ...result,
    succeeded: result.succeeded + (await bulkRate) / capacity,
    lateCalls: Math.round((result.offered * capacity * burstMs) / 1000),
    lateFailures: Object.values(result.failures).reduce((sum, each) => sum + each, 0),
  };
};

/** What a process that makes the calls answers. */
export const loadHandlers = <T extends Target>(
  callOf: (target: T) => Call | Promise<Call>,
): Record<'saturate' | 'offer', (asked: T & Saturation & Offer) => Promise<unknown>> => ({
  saturate: async (asked) => saturate(await callOf(asked), asked),
  offer: async (asked) => offer(await callOf(asked), asked),
});
