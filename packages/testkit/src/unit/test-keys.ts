/** `TestKeys`: a `KeyedStateMachine` without a cluster, for unit tests. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { ClientTable } from '@gaios/core';
import { checkValue, isKeyedMachine, keyGroupsOf, systemClock } from '@gaios/engine/internal';
import {
  CallError,
  invalid,
  keyedHandle,
  slotOfKey,
  type KeyedHandle,
  type LiveOptions,
  type StateMachineHandle,
} from '@gaios/handles/internal';
import { checkRequestId, GaiosError } from '@gaios/sm-base';
import type { ExecuteContext, KeyedTypes, RequestId, StateMachine } from '@gaios/sm-base';
import { versionOf } from '@gaios/sm-base/internal';
import type { Alarm, AlarmFunction, AlarmQuery } from '@gaios/sm-keyed/internal';
import { checkNames, type OptionNames } from '../util/options.ts';

/** The options of `TestKeys`. */
export interface TestKeysOptions {
  /** The time at the start, in ms since 1970. Default: the beginning of 2030, UTC. */
  readonly nowMs?: number;
}

const OPTIONS: OptionNames<TestKeysOptions> = { nowMs: true };

const encoded = (value: unknown, name: string): Uint8Array => encodeValue(value, { name, exact: true });

const checkTime = (name: string, ms: number): void => {
  if (!Number.isSafeInteger(ms) || ms < 0) throw invalid(`${name} must be an integer, 0 or more`);
};

/**
 * Runs one object of a `KeyedStateMachine` without a cluster, on a clock that only `advance` moves. Operations pass the
 * schema, and results are copied, as on a node. A call rejects if `apply` throws, or leaves a state that is not plain data.
 *
 * ```ts
 * const keys = new TestKeys(new Leases());
 * keys.onAlarm((_key, tenant) => tenant.propose({ type: 'expire' }));
 * await keys.keyed('acme').propose({ type: 'acquire', name: 'printer', ttlMs: 5_000 });
 * await keys.advance(5_000);
 * ```
 */
export class TestKeys<M extends StateMachine & KeyedTypes> {
  /** The version in force. It begins as the class's `static version`. Lower it first to test an upgrade. */
  version: number;
  readonly #machine: M;
  /** The keys that have had an operation. */
  readonly #used = new Set<string>();
  readonly #watchers = new Set<() => void>();
  /** The encoded results by request id. All keys share the table, as the keys of one group do. */
  readonly #results = new ClientTable<Uint8Array>();
  #nowMs: number;
  #instanceId = 0;
  #run: AlarmFunction<M> | undefined;

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(machine: M, options: TestKeysOptions = {}) {
    if (typeof machine !== 'object' || machine === null || !isKeyedMachine(machine))
      throw invalid('TestKeys takes an object of a KeyedStateMachine, as in new TestKeys(new Leases())');
    checkNames('TestKeys', options, OPTIONS);
    this.#machine = machine;
    this.version = versionOf(machine);
    checkTime('nowMs', (this.#nowMs = options.nowMs ?? Date.UTC(2030, 0)));
  }

  /** The time, in ms since 1970. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** Returns the handle for a key, as `node.keyed` does. Its calls ignore their options, except the `requestId` of `propose` and the `signal` of `live`. */
  keyed(key: string): KeyedHandle<M> {
    const handle = {
      propose: (value: Uint8Array, options?: { readonly requestId?: RequestId }) =>
        this.#propose(key, value, options?.requestId),
      read: (query: unknown) => new Promise((resolve) => resolve(decodeValue(this.#answer(key, query)))),
      live: (query: unknown, options?: LiveOptions) => this.#live(key, query, options?.signal),
    };
    return keyedHandle({ stateMachine: () => handle as StateMachineHandle }, this.#machine.smId, key);
  }

  /** The keys that exist, in their order. */
  keys(): string[] {
    return [...this.#used].filter((key) => this.#alarmOf(key).changes > 0).toSorted();
  }

  /** Sets the function for the alarms, as `node.onAlarm` does. Only `advance` calls it. */
  onAlarm(run: AlarmFunction<M>): void {
    this.#run = run;
  }

  /**
   * Jumps ahead. The alarms on the way run in order, each at its own time, and `advance(0)` runs those that are due. An
   * alarm that stays due waits for the next `advance`. Rejects with what the function of `onAlarm` throws.
   */
  async advance(ms: number): Promise<void> {
    checkTime('ms', ms);
    const endMs = this.#nowMs + ms;
    const stuck = new Set<string>();
    for (
      let next = this.#next(stuck);
      this.#run !== undefined && next.atMs <= endMs;
      next = this.#next(stuck)
    ) {
      const nowMs = (this.#nowMs = Math.max(this.#nowMs, Math.ceil(next.atMs)));
      await this.#run(next.key, this.keyed(next.key), { signal: new AbortController().signal, nowMs });
      if (this.#alarmOf(next.key).atMs <= nowMs) stuck.add(next.key);
    }
    this.#nowMs = endMs;
    this.#changed();
  }

  #next(leftOut: ReadonlySet<string>): { readonly key: string; readonly atMs: number } {
    let next = { key: '', atMs: Infinity };
    for (const key of this.#used) {
      const atMs = leftOut.has(key) ? Infinity : this.#alarmOf(key).atMs;
      if (atMs < next.atMs) next = { key, atMs };
    }
    return next;
  }

  #contextOf(key: string): ExecuteContext {
    const slot = slotOfKey(key, keyGroupsOf(this.#machine));
    const { nowMs, version } = this;
    return { groupIdx: 0, instanceId: this.#instanceId, batchIndex: 0, nowMs, version, slot };
  }

  #alarmOf(key: string): Alarm {
    return this.#machine.query?.({ alarmOf: key } satisfies AlarmQuery, this.#contextOf(key)) as Alarm;
  }

  async #propose(key: string, value: Uint8Array, given: RequestId | undefined): Promise<unknown> {
    // Copy the id, because the caller may reuse its object while the schema runs.
    const requestId = given && { clientId: given.clientId, number: given.number };
    try {
      if (requestId !== undefined) checkRequestId(requestId);
      await checkValue(this.#machine, value, { groupIdx: 0, clock: systemClock, timeoutMs: 10_000 });
    } catch (error) {
      throw new CallError(error, 'not-executed');
    }
    const first = requestId && this.#results.find(requestId);
    if (first === 'expired')
      throw new CallError(
        new GaiosError('REQUEST_EXPIRED', undefined, { facts: { ...requestId } }),
        'unknown',
      );
    if (first?.result !== undefined) return decodeValue(first.result.slice());
    const instanceId = ++this.#instanceId;
    this.#used.add(key);
    const result = encoded(this.#machine.execute(value, this.#contextOf(key)), 'result');
    if (requestId !== undefined) {
      const { clientId, number } = requestId;
      const { smId } = this.#machine;
      this.#results.record(clientId, {
        number,
        smId,
        instanceId,
        batchIndex: 0,
        result: new Uint8Array(result),
      });
    }
    await this.#machine.stateHash?.(0);
    this.#changed();
    return decodeValue(result);
  }

  #answer(key: string, query: unknown): Uint8Array {
    return encoded(
      this.#machine.query?.(decodeValue(encoded(query, 'query')), this.#contextOf(key)),
      'result',
    );
  }

  async *#live(key: string, query: unknown, signal: AbortSignal | undefined): AsyncIterableIterator<unknown> {
    signal?.addEventListener('abort', () => this.#changed(), { once: true });
    let last: Uint8Array | undefined;
    for (;;) {
      if (signal?.aborted === true) return;
      const answer = this.#answer(key, query);
      if (last === undefined || Buffer.compare(answer, last) !== 0) yield decodeValue((last = answer));
      else await new Promise<void>((resolve) => this.#watchers.add(resolve));
    }
  }

  #changed(): void {
    for (const wake of this.#watchers) wake();
    this.#watchers.clear();
  }
}
