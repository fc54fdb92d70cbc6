/**
 * The threads that wait for a slow disk. In libuv's pool, a sync would queue behind the application's work, such as
 * password hashes. A thread starts when a sync needs it. Each takes about 8 MB, so all stores of a process share them.
 */

import { existsSync, fdatasync, readFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { clearTimeout, setTimeout } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { engineSizes } from '../base/sizes.ts';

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

/** As many as libuv's pool has. So a store on a disk that hangs leaves a thread for the others. */
const threadsMax = 2 * engineSizes.commitsAtOnceMax;
/** The threads end after this time without a sync, ms. So a disk that often stalls does not restart them. */
const idleMs = 60_000;
/** After a thread has failed to start, no other is tried for this long, ms. */
const retryMs = 10_000;

type Synced = (error: Error | null) => void;

interface Thread {
  readonly worker: Worker;
  readonly state: BigInt64Array;
  sync?: { readonly descriptor: number; readonly done: Synced; readonly sinceMs: number } | undefined;
}

class SyncThreads {
  #threads: Thread[] = [];
  /** The syncs that have found all threads busy. Each store has only those of its commits, and one for the flush. */
  readonly #waiting: (() => void)[] = [];
  #lastMs = 0;
  #retryAtMs = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  /** How long the disk has taken for the last sync, or for one in flight if that is longer. Infinity: unknown. */
  get diskMs(): number {
    let mostMs = this.#lastMs;
    for (const thread of this.#threads)
      if (thread.sync !== undefined) mostMs = Math.max(mostMs, diskMsOf(thread));
    return mostMs;
  }

  sync(descriptor: number, done: Synced): void {
    const idle = this.#threads.find(({ sync }) => sync === undefined);
    if (idle === undefined && this.#threads.length >= threadsMax)
      return void this.#waiting.push(() => this.sync(descriptor, done));
    const thread = idle ?? this.#start();
    if (thread === undefined) {
      this.#lastMs = Infinity;
      return fdatasync(descriptor, done);
    }
    thread.sync = { descriptor, done, sinceMs: performance.now() };
    Atomics.store(thread.state, 0, notBegun);
    // Only a thread with a sync keeps the process alive.
    thread.worker.ref();
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
    thread.worker.postMessage(descriptor);
  }

  /** Does not wait for a sync in flight, since the disk may hang. */
  async endIdle(): Promise<void> {
    clearTimeout(this.#idleTimer);
    this.#idleTimer = undefined;
    const idle = this.#threads.filter(({ sync }) => sync === undefined);
    this.#threads = this.#threads.filter(({ sync }) => sync !== undefined);
    await Promise.all(idle.map(({ worker }) => worker.terminate()));
  }

  #start(): Thread | undefined {
    if (performance.now() < this.#retryAtMs) return undefined;
    const state = new BigInt64Array(new SharedArrayBuffer(8));
    let worker: Worker;
    try {
      if (hasAddressLimit()) throw new Error('a thread could exceed the limit on addresses');
      // The thread must not load what `--import` or NODE_OPTIONS give to the process.
      worker = new Worker(program, { eval: true, workerData: state, execArgv: [], env: {} });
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
    this.#idleTimer = this.#idleTimer?.refresh() ?? setTimeout(() => void this.endIdle(), idleMs).unref();
    this.#waiting.shift()?.();
    sync?.done(failure && Object.assign(new Error(), failure));
  }

  /** A sync that has begun is never repeated: the kernel reports an error only once, so the repeat would succeed. */
  #exited(thread: Thread): void {
    const { sync, state } = thread;
    this.#threads = this.#threads.filter((each) => each !== thread);
    if (sync !== undefined && Atomics.load(state, 0) === notBegun) {
      this.#retryAtMs = performance.now() + retryMs;
      this.sync(sync.descriptor, sync.done);
    } else sync?.done(new Error('the thread that syncs the log has ended during a sync'));
    for (const retry of this.#waiting.splice(0)) retry();
  }
}

export const syncThreads: SyncThreads = new SyncThreads();

/** A thread reserves hundreds of MB of addresses. If `ulimit -v` denies them, V8 ends the process. */
function hasAddressLimit(): boolean {
  const path = '/proc/self/limits';
  return existsSync(path) && /^Max address space +\d/m.test(readFileSync(path, 'utf8'));
}

/** Leaves out the time for which the answer waits for the event loop. */
function diskMsOf({ sync, state }: Thread): number {
  const word = Atomics.load(state, 0);
  if (sync === undefined || word === notBegun) return 0;
  return word === atDisk ? performance.now() - sync.sinceMs : Number(word) / 1e6;
}
