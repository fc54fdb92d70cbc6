/**
 * The queue in front of the engine. It keeps as many transactions in flight as the engine accepts; commits that arrive
 * in the meantime form the next one. There is no timer: a lone commit starts at once, and a slower disk gets larger
 * batches.
 */

import { setImmediate, setTimeout } from 'node:timers';
import type { GaiosError, GroupWrite } from '@gaios/sm-base';
import type { Backend } from './backend.ts';
import { toStorageError } from '../base/errors.ts';
import { isShortage, shortageRetryMs } from '../base/shortage.ts';

/**
 * Limit for the values of all commits in one transaction, bytes. A single larger commit is still accepted. This bounds
 * the duration of a transaction (about 40 ms, where 50 MiB take 240) and the copy that is made for the worker.
 */
const batchBytesMax = 8 * 2 ** 20;

interface WaitingCommit {
  readonly writes: readonly GroupWrite[];
  readonly nodeRecord: Uint8Array | undefined;
  readonly valueBytes: number;
  /** See `alone`. */
  readonly instead: (() => Promise<void>) | undefined;
  readonly resolve: () => void;
  readonly reject: (error: GaiosError) => void;
}

type Committing = Pick<Backend, 'commit' | 'commitNow' | 'commitsAtOnce' | 'maintain' | 'needsMaintenance'>;

export class CommitQueue {
  /** The error of the first commit that failed. No commit is accepted after it. */
  failure: GaiosError | undefined;
  readonly #backend: Committing;
  readonly #waiting: WaitingCommit[] = [];
  /** Number of transactions. */
  #inFlight = 0;
  /** The transaction in flight was added by `alone`, or waits for the end of a shortage. */
  #isAlone = false;
  #isClosing = false;
  /** Number of scheduled calls of `run`. */
  #toRun = 0;
  #whenIdle: () => void = () => {};

  constructor(backend: Committing) {
    this.#backend = backend;
  }

  /** Resolves when the commit is durable. Commits resolve in call order. */
  add(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): Promise<void> {
    return this.#enqueue(writes, nodeRecord);
  }

  /** Commits past the queue, if that is empty. See `LogStorage.commitNow`. */
  now(writes: readonly GroupWrite[], nodeRecord: Uint8Array | undefined): boolean {
    if (this.#toRun + this.#inFlight + this.#waiting.length > 0) return false;
    if (this.#backend.commitNow?.(writes, nodeRecord) !== true) return false;
    if (this.#backend.needsMaintenance === true) {
      this.#toRun++;
      setImmediate(this.#goOn);
    }
    return true;
  }

  /** Runs `instead` in its turn, with nothing else in flight. For writes that depend on the stored state. */
  alone(instead: () => Promise<void>): Promise<void> {
    return this.#enqueue([], undefined, instead);
  }

  /** Resolves when nothing waits or is in flight. Nothing may be added after this call, and a shortage is final. */
  idle(): Promise<void> {
    this.#isClosing = true;
    if (this.#toRun === 0 && this.#inFlight === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#whenIdle = resolve;
    });
  }

  #enqueue(
    writes: readonly GroupWrite[],
    nodeRecord?: Uint8Array,
    instead?: () => Promise<void>,
  ): Promise<void> {
    const valueBytes = instead === undefined ? valueBytesOf(writes) : Infinity;
    return new Promise((resolve, reject) => {
      this.#waiting.push({ writes, nodeRecord, valueBytes, instead, resolve, reject });
      if (this.#toRun > 0 || !this.#hasRoom()) return;
      this.#toRun++;
      // A microtask, so that further commits of this turn join the same transaction.
      void Promise.resolve().then(this.#run);
    });
  }

  #hasRoom(): boolean {
    if (this.#inFlight === 0) return true;
    if (this.#isAlone || this.#waiting[0]?.instead !== undefined) return false;
    return this.#inFlight < this.#backend.commitsAtOnce;
  }

  /** Starts a transaction. It uses callbacks because an async loop would create several more promises for each one. */
  readonly #run = (): void => {
    this.#toRun--;
    if (this.#waiting.length === 0) {
      if (this.#inFlight === 0 && this.#toRun === 0) this.#whenIdle();
      return;
    }
    if (!this.#hasRoom()) return;
    this.#inFlight++;
    const batch = this.#waiting.splice(0, batchLength(this.#waiting));
    this.#write(batch).then(
      () => this.#succeed(batch),
      (error: unknown) => this.#fail(toStorageError(error), batch),
    );
  };

  #write(batch: readonly WaitingCommit[]): Promise<void> {
    const { instead, writes: first } = batch[0]!;
    this.#isAlone = instead !== undefined;
    if (instead !== undefined) return instead();
    const writes = batch.length === 1 ? first : batch.flatMap((commit) => commit.writes);
    const nodeRecord = batch.findLast((commit) => commit.nodeRecord)?.nodeRecord;
    return this.#backend.commit(writes, nodeRecord);
  }

  #succeed(batch: readonly WaitingCommit[]): void {
    for (const commit of batch) commit.resolve();
    this.#ended();
  }

  #fail(failure: GaiosError, batch: readonly WaitingCommit[]): void {
    if (isShortage(failure) && !this.#isClosing) return this.#postpone(batch);
    this.failure = failure;
    for (const commit of [...batch, ...this.#waiting.splice(0)]) commit.reject(failure);
    this.#ended();
  }

  /** The engine refuses a transaction for a shortage only when no other is in flight, so the order is kept. */
  #postpone(batch: readonly WaitingCommit[]): void {
    this.#waiting.unshift(...batch);
    this.#isAlone = true;
    setTimeout(() => this.#ended(), shortageRetryMs);
  }

  /**
   * Starts the next transaction only after a turn of the event loop. So it includes the commits that the callers make
   * when they are answered, and other work gets its turn.
   */
  #ended(): void {
    this.#inFlight--;
    this.#toRun++;
    setImmediate(this.#goOn);
  }

  readonly #goOn = (): void => {
    this.#backend.maintain();
    this.#run();
  };
}

/** How many of the waiting commits go into the next transaction; at least one. */
function batchLength(waiting: readonly WaitingCommit[]): number {
  let bytes = waiting[0]?.valueBytes ?? 0;
  for (let length = 1; length < waiting.length; length++) {
    bytes += waiting[length]!.valueBytes;
    if (bytes > batchBytesMax) return length;
  }
  return waiting.length;
}

function valueBytesOf(writes: readonly GroupWrite[]): number {
  let bytes = 0;
  for (const { records = [] } of writes) for (const { value } of records) bytes += value.length;
  return bytes;
}
