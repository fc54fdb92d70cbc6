/**
 * What a group remembers of its clients' request ids (docs/internals/protocol.md, "Request ids"). The most recent clients are in the
 * `ClientTable`. From cluster version 2 on, one that drops out of it stays among the `SilentClients` for an hour. While those are
 * at their limit, the group executes no request of a new client.
 */

import { CLIENTS_MAX, ClientTable, type ClientRequest, type ClientResult } from '@gaios/core';
import { findInRow, newInTurn } from '@gaios/core/internal';
import type { Row } from './records.ts';
import { SilentClients, type SilentState } from './silent-clients.ts';

export const SILENT_CLIENTS_MAX = 1_000_000;

type Result = ClientResult<Uint8Array | undefined>;

/** The place of the log at which a request is executed. */
export interface RequestPlace {
  readonly clusterVersion: number;
  readonly nowMs: number;
}

/** The same on all replicas, and not known to those who choose client ids. */
const seedOf = (nowMs: number, { instanceId, batchIndex }: Result): number =>
  (nowMs ^ Math.imul(instanceId, 0x9e37_79b1) ^ (batchIndex << 20)) >>> 0;

export class RequestTable {
  /** Results (result-bytes.ts) by request id. Undefined: the result is lost. */
  readonly recent: ClientTable<Uint8Array> = new ClientTable<Uint8Array>((result) => result?.length ?? 0);
  readonly #silentMax: number;
  /** Undefined while there are none. */
  #silent: SilentClients | undefined;

  constructor(silentMax = SILENT_CLIENTS_MAX) {
    this.#silentMax = silentMax;
  }

  /** While this holds, the group needs ticks. */
  get hasSilentClients(): boolean {
    return this.#silent !== undefined;
  }

  /** The first result; `expired` if it may have been executed and forgotten; undefined if it is new. */
  find(request: ClientRequest): Result | 'expired' | undefined {
    const row = this.#silentRow(request.clientId);
    return (row && findInRow(row, request.number)) ?? this.recent.find(request);
  }

  /** Whether this is a new client, for which there is no room. */
  refuses({ clientId }: ClientRequest): boolean {
    return (this.#silent?.size ?? 0) >= this.#silentMax && this.#rowOf(clientId) === undefined;
  }

  /** Whether there have been many clients, and this one is not among those that are left. */
  mayHaveForgotten(request: ClientRequest): boolean {
    return this.recent.mayHaveForgotten(request) && this.#silentRow(request.clientId) === undefined;
  }

  /**
   * Returns a test for the requests of a batch, which are recorded only after all have run. Call it for each request in order, after
   * the first has proved to be new. It is true only if the request would also be executed by itself.
   */
  newInTurn(): (request: ClientRequest) => boolean {
    const isNewToRecent = newInTurn(this.recent);
    let before = -1;
    return (request) => {
      before++;
      if (!isNewToRecent(request)) return false;
      if (before === 0 || this.recent.size + before <= CLIENTS_MAX) return true;
      // Each request before this one may make a client silent, which takes room, and lets the earlier numbers of that client expire.
      const row = this.#rowOf(request.clientId);
      if (row === undefined) return (this.#silent?.size ?? 0) + before < this.#silentMax;
      return request.number > Math.max(row.forgottenUpTo, row.results.at(-1)?.number ?? 0);
    };
  }

  /** Records the result of a request that was executed. */
  record(clientId: string, result: Result, { clusterVersion, nowMs }: RequestPlace): void {
    const earlier = this.recent.rowOf(clientId) ? undefined : this.#silent?.take(clientId);
    const dropped = this.recent.record(clientId, result, earlier);
    if (dropped === undefined || clusterVersion < 2) return;
    this.#silent ??= new SilentClients({
      seed: seedOf(nowMs, result),
      clockMs: 0,
      tickMs: nowMs,
      buckets: [],
    });
    this.#silent.add(dropped);
  }

  /** Only a tick forgets silent clients. It is an operation of its own, so it never falls within a batch. */
  tick(nowMs: number): void {
    this.#silent?.tick(nowMs);
    if (this.#silent?.size === 0) this.#silent = undefined;
  }

  /** Drops the results of silent clients, for the instances up to this one. */
  eraseSilent(upTo: number): void {
    this.#silent?.erase(upTo);
  }

  /** Does a step of the work that `eraseSilent` has left. Returns whether any is left still. */
  eraseMore(): boolean {
    return this.#silent?.eraseMore() === true;
  }

  silentState(): SilentState | undefined {
    return this.#silent?.state();
  }

  restore(recent: readonly Row[], silent: SilentState | undefined): void {
    this.#silent = silent && new SilentClients(silent);
    this.recent.restore(recent);
  }

  #rowOf(clientId: string): Row | undefined {
    return this.recent.rowOf(clientId) ?? this.#silent?.get(clientId);
  }

  #silentRow(clientId: string): Row | undefined {
    return this.#silent === undefined || this.recent.rowOf(clientId) ? undefined : this.#silent.get(clientId);
  }
}
