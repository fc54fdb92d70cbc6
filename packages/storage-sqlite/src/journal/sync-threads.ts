/**
 * The threads that wait for a slow disk. In libuv's pool, a sync would queue behind the application's work, such as
 * password hashes. Each sync in flight has a thread, which is started when it is first needed. The callers bound the
 * number of syncs: `commitsAtOnceMax` for the journal, and one for the flush.
 */

import { performance } from 'node:perf_hooks';
import { Worker } from 'node:worker_threads';

/** The states of a sync in shared memory. Once the sync has ended, the word holds its duration, ns. */
const notBegun = -2n;
const atDisk = -1n;

/** The program is text, because a bundler would leave a file behind, and loading a file needs libuv's pool. */
const program = `
const { parentPort, workerData: state } = process.getBuiltinModule('node:worker_threads');
const { fdatasyncSync } = process.getBuiltinModule('node:fs');
parentPort.on('message', (descriptor) => {
  Atomics.store(state, 0, ${atDisk}n);
  const sinceNs = process.hrtime.bigint();
  let failure = null;
  try {
    fdatasyncSync(descriptor);
  } catch (error) {
    failure = { ...error, message: error.message };
  }
  Atomics.store(state, 0, process.hrtime.bigint() - sinceNs);
  parentPort.postMessage(failure);
});`;

/** By default, each thread reserves 512 MB of addresses for compiled code, which counts under `ulimit -v`. */
const resourceLimits = { codeRangeSizeMb: 16 };

/** After a thread has failed to start, no other is tried for this long, ms. */
const retryMs = 10_000;

type Synced = (error: Error | null) => void;
type Later = (descriptor: number, done: Synced) => void;

interface Thread {
  readonly worker: Worker;
  readonly state: BigInt64Array;
  sync?: { readonly descriptor: number; readonly done: Synced; readonly sinceMs: number } | undefined;
}

export class SyncThreads {
  readonly #inPool: Later;
  #threads: Thread[] = [];
  #lastMs = 0;
  #retryAtMs = 0;
  #isClosed = false;

  /** `inPool` does the syncs for which no thread can be started. */
  constructor(inPool: Later) {
    this.#inPool = inPool;
  }

  /** How long the disk has taken for the last sync, or for one in flight if that is longer. Infinity: unknown. */
  get diskMs(): number {
    return this.#threads.reduce((mostMs, thread) => Math.max(mostMs, diskMsOf(thread)), this.#lastMs);
  }

  sync(descriptor: number, done: Synced): void {
    const thread = this.#threads.find(({ sync }) => sync === undefined) ?? this.#start();
    if (thread === undefined) {
      this.#lastMs = Infinity;
      return this.#inPool(descriptor, done);
    }
    thread.sync = { descriptor, done, sinceMs: performance.now() };
    Atomics.store(thread.state, 0, notBegun);
    // Only a thread with a sync keeps the process alive.
    thread.worker.ref();
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
    thread.worker.postMessage(descriptor);
  }

  async endIdle(): Promise<void> {
    const idle = this.#threads.filter(({ sync }) => sync === undefined);
    this.#threads = this.#threads.filter(({ sync }) => sync !== undefined);
    await Promise.all(idle.map(({ worker }) => worker.terminate()));
  }

  /** Does not wait for a sync in flight, since the disk may hang. That thread ends after its sync. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.endIdle();
  }

  #start(): Thread | undefined {
    if (performance.now() < this.#retryAtMs) return undefined;
    const state = new BigInt64Array(new SharedArrayBuffer(8));
    let worker: Worker;
    try {
      // The thread must not load what `--import` or NODE_OPTIONS give to the process.
      worker = new Worker(program, { eval: true, workerData: state, execArgv: [], env: {}, resourceLimits });
    } catch {
      this.#retryAtMs = performance.now() + retryMs;
      return undefined;
    }
    const thread: Thread = { worker, state };
    worker.on('message', (failure: object | null) => this.#answered(thread, failure));
    // An `exit` follows each error.
    worker.on('error', () => {});
    worker.on('exit', () => this.#exited(thread));
    this.#threads.push(thread);
    return thread;
  }

  #answered(thread: Thread, failure: object | null): void {
    const { sync } = thread;
    this.#lastMs = diskMsOf(thread);
    thread.sync = undefined;
    thread.worker.unref();
    if (this.#isClosed) void this.endIdle();
    sync?.done(failure && Object.assign(new Error(), failure));
  }

  /** A sync that has begun is never repeated: the kernel reports an error only once, so the repeat would succeed. */
  #exited(thread: Thread): void {
    const { sync, state } = thread;
    this.#threads = this.#threads.filter((each) => each !== thread);
    if (sync === undefined) return;
    if (Atomics.load(state, 0) !== notBegun)
      return sync.done(new Error('the thread that syncs the log has ended during a sync'));
    this.#retryAtMs = performance.now() + retryMs;
    this.sync(sync.descriptor, sync.done);
  }
}

/** Leaves out the time for which the answer waits for the event loop. */
function diskMsOf({ sync, state }: Thread): number {
  const word = Atomics.load(state, 0);
  if (sync === undefined || word === notBegun) return 0;
  return word === atDisk ? performance.now() - sync.sinceMs : Number(word) / 1e6;
}
