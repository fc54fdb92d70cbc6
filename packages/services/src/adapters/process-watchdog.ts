/**
 * The watchdog of a real process (packages/services/README.md, "The watchdog"). A handler costs a few writes to shared
 * memory. Only one that runs for more than about 100 ms is noted in the data folder.
 */

import { closeSync, constants, fstatSync, fsyncSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { clearInterval, setInterval } from 'node:timers';
import { isMainThread, Worker } from 'node:worker_threads';
import zlib from 'node:zlib';
import type { Logger } from '@gaios/sm-base';
import { typedCode } from '@gaios/sm-base/internal';
import type { HandlerRun, Hang, OtherRun, UnfinishedHandler, Watchdog } from '../api/watchdog.ts';
import { isDebugged } from './debugger.ts';
import {
  BEAT,
  HANDLER_KINDS,
  IDLE,
  KINDS,
  NAME_LENGTH_MAX,
  NOTING,
  PROGRAM,
  RUNNING,
} from './watchdog-thread.ts';
import { SHARED_BYTES, sharedIn, SLEEP, STATE, type ThreadData } from './watchdog-thread.ts';

const FILE = 'watchdog.json';
const NONCE_AT = 5;
/** The thread needs two polls, and may only just be starting. */
const EXIT_WAIT_MS = 5000;
const HANGS_MAX = 100;

export interface ProcessWatchdogParts {
  readonly dataDir: string;
  /** `Identity.storageId` and `Identity.boot` of this process. */
  readonly storageId: string;
  readonly boot: number;
  /** Infinity: the process is never ended. */
  readonly limits: ThreadData['limits'];
  readonly logger: Logger;
}

type LateRun = (HandlerRun & { readonly nonce: string }) | OtherRun;

interface Note extends Omit<UnfinishedHandler, 'isCertain' | 'kind'> {
  readonly kind: (typeof KINDS)[number];
  readonly isLimited?: boolean;
  /** Whether the handler had run for a second. */
  readonly isLong?: boolean;
  /** The run whose late work has hung. Gaios 0.4.0 must not take it for a handler that has not finished. */
  readonly lateWorkOf?: LateRun;
  readonly earlier?: readonly Hang[];
  readonly storageId: string;
  readonly kernelBoot: string | undefined;
  /** The watchdog has ended the process. */
  readonly limitMs?: number;
}

export class ProcessWatchdog implements Watchdog {
  /** The watchdogs that have a thread. They share one listener, since a process may have many nodes. */
  static readonly #started = new Set<ProcessWatchdog>();

  /** A handler that calls `process.exit` is held until the thread has noted it. */
  static readonly #onExit = (): void => {
    for (const each of ProcessWatchdog.#started) {
      const { words } = each.#shared;
      for (const state of [RUNNING, NOTING]) Atomics.wait(words, STATE, each.#run | state, EXIT_WAIT_MS);
    }
  };

  readonly unfinished: UnfinishedHandler | undefined;
  readonly hangs: readonly Hang[] = [];
  /** The name of the symbol under which the thread finds `#whoseLateWork` in `process`. */
  readonly #whoseKey: string;
  readonly #parts: ProcessWatchdogParts;
  readonly #shared = sharedIn(new SharedArrayBuffer(SHARED_BYTES));
  /** The watchdog's file and thread. Both are opened for the first handler, since many nodes have no strict machine. */
  #thread: { readonly fd: number; readonly worker: Worker } | undefined;
  #beats: NodeJS.Timeout | undefined;
  #isClosed = false;
  #run = 0;
  #depth = 0;
  #name = '';
  /** Asked once for all handlers of an entry. */
  #isDebugged = false;
  #current: HandlerRun | OtherRun | undefined;
  readonly #label = (): object => ({
    watchdog: this,
    run: { ...this.#current, nonce: Buffer.from(this.#shared.nonce).toString('hex') },
  });
  /** The file may have a note, which would be wrong once the handler has ended. */
  #hasNote = false;

  constructor(parts: ProcessWatchdogParts) {
    this.#parts = parts;
    this.#whoseKey = `gaios.watchdog.${parts.storageId}`;
    const note = readNote(join(parts.dataDir, FILE));
    if (note?.storageId !== parts.storageId) return;
    const {
      storageId: _,
      kernelBoot,
      limitMs,
      kind,
      isLimited,
      isLong,
      earlier = [],
      lateWorkOf,
      ...run
    } = { ...note, ...note.lateWorkOf };
    const { groupIdx, smId, name } = run;
    const facts = { groupIdx, smId, kind, name, ...(limitMs !== undefined && { limitMs }) };
    parts.logger.log('error', 'the last process of this node has ended within a handler', facts);
    // The file is not synced when a handler ends, so after a restart of the computer it may have an old note.
    const isCurrent = limitMs !== undefined || (kernelBoot !== undefined && kernelBoot === kernelBootId());
    const isCertain = isCurrent && lateWorkOf === undefined;
    const isUnstoppable = (isLimited === true && limitMs !== undefined) || lateWorkOf !== undefined;
    this.hangs = earlier;
    if (isOfHandler(kind)) this.unfinished = { ...run, kind, isCertain };
    // Healthy code may have been running when the process was killed for another reason.
    else if (limitMs !== undefined || isLong === true)
      this.hangs = [{ groupIdx, smId, kind, name, isUnstoppable }, ...earlier].slice(0, HANGS_MAX);
  }

  began(run: HandlerRun, entry: Uint8Array): void {
    if (this.#depth++ > 0) return;
    const { numbers, nonce } = this.#shared;
    numbers[2] = run.instanceId;
    numbers[3] = run.batchIndex;
    numbers[4] = run.handler;
    numbers[6] = run.isFirstRun ? 1 : 0;
    for (let at = 0; at < nonce.length; at++) nonce[at] = entry[NONCE_AT + at] as number;
    this.#begin(run);
  }

  beganOther(run: OtherRun, isLimited = false): void {
    if (this.#depth++ > 0) return;
    this.#shared.numbers[8] = isLimited ? 1 : 0;
    this.#begin(run);
  }

  /** @throws if the note cannot be removed. Nobody may hear of the handler's outcome then. */
  ended(): void {
    if (--this.#depth > 0) return;
    typedCode.labelLateWork(undefined);
    const { words } = this.#shared;
    const run = this.#run;
    for (let state = run | RUNNING; ; this.#hasNote = true) {
      const found = Atomics.compareExchange(words, STATE, state, run | IDLE);
      if (found === state) break;
      if (found === (run | NOTING)) Atomics.wait(words, STATE, found);
      else state = found;
    }
    if (this.#hasNote && this.#thread !== undefined) ftruncateSync(this.#thread.fd);
    this.#hasNote = false;
  }

  async close(): Promise<void> {
    const thread = this.#thread;
    this.#isClosed = true;
    clearInterval(this.#beats);
    Reflect.deleteProperty(process, Symbol.for(this.#whoseKey));
    if (thread === undefined) return;
    ProcessWatchdog.#started.delete(this);
    if (ProcessWatchdog.#started.size === 0) process.off('exit', ProcessWatchdog.#onExit);
    await thread.worker.terminate();
    this.#thread = undefined;
    closeSync(thread.fd);
  }

  #begin(run: HandlerRun | OtherRun): void {
    if (this.#thread === undefined && !this.#isClosed) this.#start();
    const { groupIdx, smId, kind, name } = (this.#current = run);
    // A migration cannot be refused.
    if (kind !== 'migration') typedCode.labelLateWork(this.#label);
    const { words, numbers, name: letters } = this.#shared;
    numbers[0] = groupIdx;
    numbers[1] = smId;
    numbers[5] = KINDS.indexOf(kind);
    if (name !== this.#name) {
      const length = (numbers[7] = Math.min(name.length, NAME_LENGTH_MAX));
      for (let at = 0; at < length; at++) letters[at] = name.charCodeAt(at);
      this.#name = name;
    }
    this.#run = (this.#run + 4) | 0;
    if (!('handler' in run) || run.handler === 0) this.#isDebugged = isDebugged();
    // A handler at a breakpoint must not be blamed if the developer ends the process there.
    Atomics.store(words, STATE, this.#run | (this.#isDebugged ? IDLE : RUNNING));
    this.#wakeThread();
  }

  /** The thread calls this in the midst of code that blocks the event loop. */
  readonly #whoseLateWork = (): object | undefined => {
    const late = typedCode.lateWorkLabel() as
      { readonly watchdog: Watchdog; readonly run: LateRun } | undefined;
    return late?.watchdog === this ? { kind: 'callback', lateWorkOf: late.run } : undefined;
  };

  #wakeThread(): void {
    const { words } = this.#shared;
    if (Atomics.compareExchange(words, SLEEP, 1, 0) === 1) Atomics.notify(words, SLEEP);
  }

  /**
   * Tells the thread that the event loop runs. Under a debugger it turns that check off, since a breakpoint would look
   * like a blocked event loop.
   */
  #beat(): void {
    const { words } = this.#shared;
    this.#isDebugged = isDebugged();
    if (!this.#isDebugged) Atomics.add(words, BEAT, 1);
    else Atomics.store(words, BEAT, 0);
    this.#wakeThread();
  }

  /** A node that cannot start the thread serves all the same. */
  #start(): void {
    const { dataDir, storageId, boot, limits, logger } = this.#parts;
    const failed = (error: unknown): void => logger.log('error', 'the watchdog has failed', { error });
    let fd: number | undefined;
    try {
      fd = openSync(join(dataDir, FILE), constants.O_WRONLY | constants.O_CREAT, 0o600);
      // Truncating counts as a change even of an empty file, and nodemon would restart the program for it.
      if (fstatSync(fd).size > 0) ftruncateSync(fd);
      // The node has recorded the last process's note by now. A synced one must not come back.
      if (this.unfinished !== undefined || this.hangs.length > 0) fsyncSync(fd);
      const origin = { storageId, boot, kernelBoot: kernelBootId(), earlier: this.hangs };
      const workerData: ThreadData = { ...this.#shared, fd, origin, limits, whoseKey: this.#whoseKey };
      const worker = new Worker(PROGRAM, { eval: true, workerData, execArgv: [], env: {} });
      worker.on('error', failed).unref();
      this.#thread = { fd, worker };
      if (isMainThread && limits.handlerMs < Infinity && process.features.inspector) {
        const whose = { value: this.#whoseLateWork, configurable: true };
        Reflect.defineProperty(process, Symbol.for(this.#whoseKey), whose);
        // The very first run may block the loop.
        this.#beat();
        this.#beats = setInterval(() => this.#beat(), Math.min(1000, limits.handlerMs / 4)).unref();
      }
      if (ProcessWatchdog.#started.add(this).size === 1) process.on('exit', ProcessWatchdog.#onExit);
    } catch (error) {
      if (fd !== undefined) closeSync(fd);
      this.#isClosed = true;
      failed(error);
    }
  }
}

const isOfHandler = (kind: string): kind is HandlerRun['kind'] => HANDLER_KINDS.some((each) => each === kind);

/** An empty, torn or damaged file says nothing. Releases before 0.6.0 wrote no checksum. */
const readNote = (path: string): Note | undefined => {
  try {
    const { crc32: sum, ...note } = JSON.parse(readFileSync(path, 'utf8')) as Note & { crc32?: number };
    const isIntact = sum === undefined || sum === zlib.crc32(JSON.stringify(note));
    return isIntact && KINDS.includes(note.kind) ? note : undefined;
  } catch {
    return undefined;
  }
};

/** An id that changes when the computer starts. Only Linux has it. */
const kernelBootId = (): string | undefined => {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return undefined;
  }
};
