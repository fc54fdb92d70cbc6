/**
 * Remembers the request ids of a group's clients (docs/internals/protocol.md, "Request ids"). The most recent clients
 * are in the `ClientTable`. From cluster version 2 on, a client that drops out of that table is kept in `SilentClients`
 * for an hour. While `SilentClients` is full, the group executes no request of a new client.
 */

import { CLIENTS_MAX, ClientTable, type ClientRequest, type ClientResult } from '@gaios/core';
import { findInRow, newInTurn } from '@gaios/core/internal';
import type { Row } from './records.ts';
import { SilentClients, type SilentState } from './silent-clients.ts';

export const SILENT_CLIENTS_MAX = 1_000_000;

type Result = ClientResult<Uint8Array | undefined>;

/** The cluster version and the agreed time at the place in the log where a request is executed. */
export interface RequestPlace {
  readonly clusterVersion: number;
  readonly nowMs: number;
}

/**
 * Derives the seed for the hash table of silent clients. The seed is the same on all replicas, and the callers that
 * choose client ids do not know it.
 */
const seedOf = (nowMs: number, { instanceId, batchIndex }: Result): number =>
  (nowMs ^ Math.imul(instanceId, 0x9e37_79b1) ^ (batchIndex << 20)) >>> 0;

export class RequestTable {
  /**
   * The most recent clients, with their encoded results (result-bytes.ts) by request id. A result is undefined if it is
   * lost.
   */
  readonly recent: ClientTable<Uint8Array> = new ClientTable<Uint8Array>((result) => result?.length ?? 0);
  readonly #silentMax: number;
  /** The clients that have dropped out of `recent`, or undefined while there are none. */
  #silent: SilentClients | undefined;

  constructor(silentMax = SILENT_CLIENTS_MAX) {
    this.#silentMax = silentMax;
  }

  /** Whether there are silent clients. While there are, the group needs the tick entries that let them expire. */
  get hasSilentClients(): boolean {
    return this.#silent !== undefined;
  }

  /**
   * Looks up a request. Returns the result of its first execution, `expired` if it may have been executed and
   * forgotten, or undefined if it is new.
   */
  find(request: ClientRequest): Result | 'expired' | undefined {
    const row = this.#silentRow(request.clientId);
    return (row && findInRow(row, request.number)) ?? this.recent.find(request);
  }

  /** Whether the request must be refused, because its client is new and the table of silent clients is full. */
  refuses({ clientId }: ClientRequest): boolean {
    return (this.#silent?.size ?? 0) >= this.#silentMax && this.#rowOf(clientId) === undefined;
  }

  /**
   * Whether the table may have known this client and forgotten it: `recent` is full, and the client is neither there
   * nor among the silent clients.
   */
  mayHaveForgotten(request: ClientRequest): boolean {
    return this.recent.mayHaveForgotten(request) && this.#silentRow(request.clientId) === undefined;
  }

  /**
   * Returns a function that tests whether a request may join a batch. The requests of a batch are recorded only after
   * all have run, so `find` does not see the earlier ones. Call the function for each request in order, after the first
   * has proved to be new. It returns true only if the request would also be executed if the requests ran one by one.
   */
  newInTurn(): (request: ClientRequest) => boolean {
    const isNewToRecent = newInTurn(this.recent);
    let before = -1;
    return (request) => {
      before++;
      if (!isNewToRecent(request)) return false;
      if (before === 0 || this.recent.size + before <= CLIENTS_MAX) return true;
      // `recent` may overflow within this batch, so assume that each earlier request makes one client silent. That uses
      // up room for new clients, and expires the earlier request numbers of the silent client.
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

  /**
   * Executes a tick entry, which is the only thing that forgets silent clients. A tick is an operation of its own, so
   * no client is forgotten in the middle of a batch.
   */
  tick(nowMs: number): void {
    this.#silent?.tick(nowMs);
    if (this.#silent?.size === 0) this.#silent = undefined;
  }

  /** Drops the results of silent clients, for the instances up to this one. */
  eraseSilent(upTo: number): void {
    this.#silent?.erase(upTo);
  }

  /** Does one step of the erasing that `eraseSilent` has put off. Returns whether more is left to do. */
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
