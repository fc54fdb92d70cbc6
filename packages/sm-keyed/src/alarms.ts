/**
 * Calls the function of `node.onAlarm` for the keys of one group, while this node is the master. The master follows the
 * changes of its replica, and keeps the alarms in a heap. That heap is only a hint: before each call, a linearizable read
 * confirms that the key is still in this group, and that its alarm is due.
 */

import type { KeyedHandle, Timing } from '@gaios/handles/internal';
import { GaiosError, Heap, type HeapItem, type KeyedTypes, type Timer } from '@gaios/sm-base';
import type { Alarm, AlarmQuery, Alarms, AlarmsQuery, Cursor } from './alarm-queries.ts';
import { idOf } from './key-table.ts';

/** What the function of `node.onAlarm` is told. */
export interface AlarmContext {
  /** Aborts after `timeoutMs`, or when this node is no longer the master. Pass it to `fetch` and to other slow calls. */
  readonly signal: AbortSignal;
  /** The agreed time at which the alarm was found to be due. */
  readonly nowMs: number;
}

/** Does the work for a key whose alarm is due, and proposes an operation that moves or clears the alarm. */
export type AlarmFunction<M extends KeyedTypes = KeyedTypes> = (
  key: string,
  handle: KeyedHandle<M>,
  context: AlarmContext,
) => unknown;

const [BACKOFF_MIN_MS, BACKOFF_MAX_MS] = [100, 10_000];
/** A key whose slot is arriving or leaving is looked at again at least this often, ms. */
const MOVING_MAX_MS = 1_000;
/** A busy group is asked for its changes at most this often, ms. */
const SCAN_EVERY_MS = 10;
/** The longest wait for an alarm, ms. The agreed time may be set forward meanwhile. */
const WAIT_MAX_MS = 5_000;
/** The heap may have this many alarms of deleted keys, however few keys exist. */
const DELETED_MAX = 1_000;
/** The calls at a time. A call stops counting after `SLOW_MS`, so that calls which hang leave room for others. */
const CALLS_MAX = 128;
const SLOW_MS = 250;

/** The context of a `whileMaster` task, and the calls of its node. */
export interface AlarmParts {
  readonly groupIdx: number;
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly clock: Timing['clock'];
  readonly timeoutMs: number;
  /** Reads this replica, which may also have keys that are arriving or have left. */
  readonly readHere: (query: AlarmsQuery | AlarmQuery) => Promise<{ instanceId: number; result: unknown }>;
  /** Resolves when this replica has executed the instance. */
  readonly waitFor: (instanceId: number) => Promise<void>;
  /** Reads the group that owns the key, linearizably. */
  readonly readOwner: (query: AlarmQuery, signal: AbortSignal) => Promise<unknown>;
  readonly handleOf: (key: string) => KeyedHandle;
  readonly run: AlarmFunction;
  readonly failed: (key: string, error: unknown) => void;
}

interface Pending extends HeapItem {
  readonly key: string;
  /** The attempts in a row that have made no progress, and the agreed time before which no further one begins. */
  failures: number;
  notBeforeMs: number;
  /** The earliest alarm that a scan has seen during the present attempt. Undefined between attempts. */
  seenMs: number | undefined;
}

export class GroupAlarms {
  readonly #parts: AlarmParts;
  #pending = new Map<bigint, Pending>();
  #heap = new Heap<Pending>();
  readonly #attempts = new Map<AbortController, { pending: Pending; ended: Promise<void> }>();
  /** The attempts that count for `CALLS_MAX`. */
  readonly #young = new Set<AbortController>();
  #timer: Timer | undefined;

  constructor(parts: AlarmParts) {
    this.#parts = parts;
  }

  /** Lets the running calls end for a while, so that the next master need not repeat them. Then it aborts them. */
  async finish(graceMs: number): Promise<void> {
    const abort = (): void => {
      for (const controller of this.#attempts.keys()) controller.abort(this.#parts.signal.reason);
    };
    if (graceMs === 0) abort();
    const timer = this.#parts.clock.setTimer(graceMs, abort);
    await Promise.all(Array.from(this.#attempts.values(), ({ ended }) => ended));
    timer.cancel();
  }

  /** Resolves when the mastership has ended. Call `finish` then. */
  async run(): Promise<void> {
    const { signal, sleep, readHere, waitFor } = this.#parts;
    let cursor: Cursor | null = null;
    while (!signal.aborted) {
      try {
        const { instanceId, result } = await readHere({ alarmsAfter: cursor });
        const answer = result as Alarms;
        for (const [key, atMs] of answer.alarms) this.#note(key, atMs);
        cursor = answer.cursor;
        let { hasMore } = answer;
        // The alarm of a deleted key stays in the heap until its time. If those are the majority, the scan begins anew.
        if (this.#heap.size > 2 * answer.size + DELETED_MAX) {
          const running = Array.from(this.#attempts.values(), ({ pending }) => pending);
          this.#pending = new Map(running.map((pending) => [idOf(pending.key), pending]));
          [this.#heap, cursor, hasMore] = [new Heap(), null, true];
        }
        this.#startDue();
        await sleep(hasMore ? 0 : SCAN_EVERY_MS);
        if (!hasMore) await waitFor(instanceId + 1);
      } catch (error) {
        // A group of another kind lacks the class. In any other case, the replica cannot answer just now.
        const lacksClass = error instanceof GaiosError && error.code === 'UNKNOWN_STATE_MACHINE';
        await sleep(lacksClass ? BACKOFF_MAX_MS : BACKOFF_MIN_MS);
      }
    }
    this.#timer?.cancel();
  }

  #note(key: string, atMs: number): void {
    const id = idOf(key);
    let pending = this.#pending.get(id);
    if (pending?.seenMs !== undefined) return void (pending.seenMs = Math.min(pending.seenMs, atMs));
    if (atMs === Infinity) {
      if (pending !== undefined) this.#heap.remove(pending);
      return void this.#pending.delete(id);
    }
    pending ??= { key, failures: 0, notBeforeMs: 0, seenMs: undefined, heapIndex: -1 };
    this.#pending.set(id, pending);
    const nowMs = this.#parts.nowMs();
    if (atMs > nowMs) pending.failures = pending.notBeforeMs = 0;
    // Keys that are due take turns, whatever their times. Otherwise the keys with the time 0 could keep the others waiting.
    pending.notBeforeMs ||= atMs > nowMs ? 0 : nowMs;
    this.#heap.set(pending, Math.max(atMs, pending.notBeforeMs));
  }

  readonly #startDue = (): void => {
    this.#timer?.cancel();
    if (this.#parts.signal.aborted) return;
    const nowMs = this.#parts.nowMs();
    while (this.#heap.firstRank <= nowMs && this.#young.size < CALLS_MAX)
      this.#start(this.#heap.pop() as Pending);
    if (this.#heap.size === 0 || this.#young.size >= CALLS_MAX) return;
    const waitMs = Math.min(Math.ceil(this.#heap.firstRank - nowMs), WAIT_MAX_MS);
    this.#timer = this.#parts.clock.setTimer(waitMs, this.#startDue);
  };

  #start(pending: Pending): void {
    const { signal, clock, timeoutMs, failed } = this.#parts;
    const controller = new AbortController();
    const makeRoom = (): void => {
      this.#young.delete(controller);
      this.#startDue();
    };
    const detail = `the function of onAlarm has not ended within ${timeoutMs} ms`;
    const tooLong = (): void => controller.abort(new GaiosError('TIMEOUT', detail));
    const timers = [clock.setTimer(SLOW_MS, makeRoom), clock.setTimer(timeoutMs, tooLong)];
    pending.seenMs = Infinity;
    const attempt = new Promise<number>((resolve, reject) => {
      // The function may ignore its signal.
      controller.signal.addEventListener('abort', () => reject(controller.signal.reason));
      this.#attempt(pending, controller.signal).then(resolve, reject);
    });
    const end = (nextMs: number): void => {
      for (const timer of timers) timer.cancel();
      this.#attempts.delete(controller);
      const { seenMs = Infinity } = pending;
      pending.seenMs = undefined;
      this.#note(pending.key, Math.min(nextMs, seenMs));
      makeRoom();
    };
    const retry = (error: unknown): void => {
      if (!signal.aborted) failed(pending.key, error);
      end(this.#backOff(pending, BACKOFF_MAX_MS));
    };
    this.#young.add(controller);
    this.#attempts.set(controller, { pending, ended: attempt.then(end, retry) });
  }

  /** Resolves with the key's next alarm. If that is due already, it sets how long the key waits. */
  async #attempt(pending: Pending, signal: AbortSignal): Promise<number> {
    const { groupIdx, readHere, readOwner, handleOf, run } = this.#parts;
    const { key } = pending;
    const query: AlarmQuery = { alarmOf: key };
    const confirm = async (): Promise<Alarm> => {
      // The answer is later than all scans up to now.
      if (!signal.aborted) pending.seenMs = Infinity;
      return (await readOwner(query, signal)) as Alarm;
    };
    const before = await confirm();
    if (before.groupIdx !== groupIdx)
      return ((await readHere(query)).result as Alarm).changes === 0
        ? Infinity
        : this.#backOff(pending, MOVING_MAX_MS);
    if (before.atMs > before.nowMs) return before.atMs;
    let proposals = 0;
    const handle = handleOf(key);
    const propose: KeyedHandle['propose'] = (...given) => (proposals++, handle.propose(...given));
    await run(key, { ...handle, propose }, { signal, nowMs: before.nowMs });
    const after = await confirm();
    // If the slot has left meanwhile, it may come back, and the import then tells the alarm again.
    if (after.groupIdx !== before.groupIdx) return Infinity;
    if (after.atMs > after.nowMs) return after.atMs;
    // Callers may have added work during the call, as to a busy outbox. Only a key that is stuck waits longer each time.
    if (after.changes - before.changes > proposals || after.atMs > before.atMs) pending.failures = 0;
    return this.#backOff(pending, BACKOFF_MAX_MS);
  }

  /** Makes the key wait twice as long as the last time. Returns 0, since its alarm is still due. */
  #backOff(pending: Pending, maxMs: number): number {
    pending.notBeforeMs = this.#parts.nowMs() + Math.min(BACKOFF_MIN_MS * 2 ** pending.failures++, maxMs);
    return 0;
  }
}
