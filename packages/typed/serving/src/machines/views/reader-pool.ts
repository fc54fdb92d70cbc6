/**
 * The readers of a node, and the jobs that wait for one. It knows nothing of what a job does. Only the end of its process
 * stops a statement of SQLite, so a reader is killed whenever its job has to end early.
 */

import type { AttemptOptions } from '@gaios/handles/internal';
import { GaiosError, type Clock, type Timer } from '@gaios/sm-base';
import { tooLate, type SharedFile } from '@gaios/sm-base/internal';
import { reasonOf } from '@gaios/engine/internal';
import type { ReaderProcess, StartReader } from '@gaios/services/internal';

/** More jobs than this fail with OVERLOADED, and handles try again. */
export const WAITING_JOBS_MAX = 1_000;
/** A reader without a job is ended after this long, ms. So is one that does not get ready. */
export const READER_IDLE_MS = 60_000;
/** A job is refused after this share of its time, if more wait than there are readers. */
const LATE_SHARE = 2 / 3;
/** How often a job asks again whether its file admits it, ms. */
const ADMIT_RETRY_MS = 20;
/** After a reader has failed to start, none is started for this long, ms. */
const RESTART_MS = 1_000;
/** The time of a run is counted in steps of this length, so a pause of the process costs only one step, ms. */
const RUN_STEP_MS = 500;

export type JobEnd =
  | { readonly kind: 'answered'; readonly answer: unknown }
  /** The file was replaced, or had no more room for its readers. */
  | { readonly kind: 'evicted' }
  | { readonly kind: 'died'; readonly reason: string };

export interface PoolParts {
  readonly start: StartReader;
  readonly readersMax: number;
  readonly clock: Pick<Clock, 'monotonicMs' | 'setTimer'>;
  readonly failedToStart: (error: GaiosError) => void;
}

export interface JobOptions extends AttemptOptions {
  /** Called when a reader gets the job. */
  readonly began?: () => void;
  /** The time limit from then on. With it, `timeoutMs` limits only the wait. */
  readonly runMs?: number | undefined;
}

interface Job {
  readonly began: JobOptions['began'];
  readonly startMs: number;
  readonly waitMsMax: number;
  readonly file: SharedFile;
  readonly message: unknown;
  /** Ends the job, and kills the reader if it is still running the job. Only the first call counts. */
  readonly end: (end: JobEnd | GaiosError) => void;
}

interface Reader {
  readonly process: ReaderProcess;
  state: 'starting' | 'idle' | 'busy' | 'killed';
  /** The reader's job. It stays set until the reader has let go of the file, which may be after the job's end. */
  work: { readonly job: Job; readonly leave: () => void } | undefined;
  idleTimer: Timer | undefined;
}

export class ReaderPool {
  readonly #parts: PoolParts;
  /** Includes those that were killed and have not ended yet. */
  #readers: Reader[] = [];
  #waiting: Job[] = [];
  #retry: Timer | undefined;
  #failure: { readonly error: GaiosError; readonly untilMs: number } | undefined;
  #closing: Promise<void> | undefined;
  #onEmpty: (() => void) | undefined;

  constructor(parts: PoolParts) {
    this.#parts = parts;
  }

  /** Rejects with TIMEOUT, ABORTED, OVERLOADED, CLOSED, or UNAVAILABLE if no reader starts. */
  run(file: SharedFile, message: unknown, { timeoutMs, signal, began, runMs }: JobOptions): Promise<JobEnd> {
    return new Promise((resolve, reject) => {
      if (this.#closing !== undefined) throw new GaiosError('CLOSED');
      if (this.#waiting.length >= WAITING_JOBS_MAX)
        throw new GaiosError('OVERLOADED', 'too many views are waiting for a reader');
      const end: Job['end'] = (how) => {
        timer.cancel();
        signal?.removeEventListener('abort', abort);
        this.#waiting = this.#waiting.filter((each) => each !== job);
        const reader = this.#readerOf(job);
        if (reader !== undefined) this.#kill(reader);
        if (how instanceof GaiosError) reject(how);
        else resolve(how);
      };
      const begin = (): void => {
        began?.();
        if (runMs === undefined) return;
        timer.cancel();
        countDown(runMs);
      };
      const countDown = (leftMs: number): void => {
        const next = leftMs > RUN_STEP_MS ? () => countDown(leftMs - RUN_STEP_MS) : timeOut;
        timer = this.#parts.clock.setTimer(Math.min(leftMs, RUN_STEP_MS), next);
      };
      const waitMsMax = runMs === undefined ? LATE_SHARE * timeoutMs : Infinity;
      const job: Job = {
        file,
        message,
        began: begin,
        startMs: this.#parts.clock.monotonicMs(),
        waitMsMax,
        end,
      };
      const abort = (): void => end(new GaiosError('ABORTED', undefined, { cause: signal?.reason }));
      const timeOut = (): void => {
        const isInReader = this.#readerOf(job) !== undefined;
        const where = isInReader ? 'in a reader' : 'while it waited for a reader';
        end(new GaiosError('TIMEOUT', `the view timed out ${where}`, { facts: { timeoutMs, isInReader } }));
      };
      let timer = this.#parts.clock.setTimer(timeoutMs, timeOut);
      if (signal?.aborted === true) return abort();
      signal?.addEventListener('abort', abort);
      this.#waiting.push(job);
      this.#dispatch();
    });
  }

  /** Resolves when no reader is left. */
  close(): Promise<void> {
    return (this.#closing ??= new Promise((resolve) => {
      this.#onEmpty = resolve;
      this.#retry?.cancel();
      const running = this.#readers.flatMap(({ work }) => work?.job ?? []);
      for (const job of [...this.#waiting, ...running]) job.end(new GaiosError('CLOSED'));
      for (const reader of this.#readers) this.#kill(reader);
      if (this.#readers.length === 0) resolve();
    }));
  }

  #readerOf(job: Job): Reader | undefined {
    return this.#readers.find(({ work }) => work?.job === job);
  }

  #dispatch(): void {
    const { clock, readersMax } = this.#parts;
    const shut = new Set<SharedFile>();
    for (const job of this.#waiting) {
      const reader = this.#readers.find(({ state }) => state === 'idle');
      const waitedMs = clock.monotonicMs() - job.startMs;
      // Otherwise each job of a long queue would begin just before its timeout, and cost a reader.
      const isLate = waitedMs > job.waitMsMax && this.#waiting.length > readersMax;
      if (job.file.isReplaced) job.end({ kind: 'evicted' });
      else if (isLate && reader !== undefined) job.end(tooLate(Math.ceil(waitedMs)));
      else if (reader !== undefined && !shut.has(job.file) && !this.#give(job, reader)) shut.add(job.file);
    }
    this.#retry?.cancel();
    if (shut.size > 0) this.#retry = clock.setTimer(ADMIT_RETRY_MS, () => this.#dispatch());
    const free = this.#readers.filter(({ state }) => state === 'starting' || state === 'idle').length;
    const wanted = this.#waiting.filter(({ file }) => !shut.has(file)).length - free;
    for (let count = Math.min(wanted, readersMax - this.#readers.length); count > 0; count--) this.#start();
  }

  /** False if the job has to wait for its file. */
  #give(job: Job, reader: Reader): boolean {
    let leave: (() => void) | undefined;
    try {
      leave = job.file.enter(() => job.end({ kind: 'evicted' }));
    } catch (cause) {
      job.end(
        new GaiosError('UNAVAILABLE', `no reader can open the database: ${reasonOf(cause)}`, { cause }),
      );
      return true;
    }
    if (leave === undefined) return false;
    this.#waiting = this.#waiting.filter((each) => each !== job);
    reader.idleTimer?.cancel();
    reader.state = 'busy';
    reader.work = { job, leave };
    job.began?.();
    reader.process.send(job.message);
    return true;
  }

  #start(): void {
    const failure = this.#failure;
    if (failure !== undefined && this.#parts.clock.monotonicMs() < failure.untilMs)
      return this.#refuseWaiting(failure.error);
    try {
      const process = this.#parts.start({
        ready: () => this.#markIdle(reader),
        answered: (answer) => {
          if (reader.state !== 'busy') return;
          this.#release(reader, { kind: 'answered', answer });
          this.#markIdle(reader);
        },
        ended: (reason) => this.#ended(reader, reason),
      });
      const idleTimer = this.#parts.clock.setTimer(READER_IDLE_MS, () => process.kill());
      const reader: Reader = { process, state: 'starting', work: undefined, idleTimer };
      this.#readers.push(reader);
    } catch (error) {
      this.#failedToStart(reasonOf(error));
    }
  }

  #markIdle(reader: Reader): void {
    if (reader.state === 'killed') return;
    reader.state = 'idle';
    reader.idleTimer?.cancel();
    reader.idleTimer = this.#parts.clock.setTimer(READER_IDLE_MS, () => this.#kill(reader));
    this.#dispatch();
  }

  #release(reader: Reader, end: JobEnd): void {
    const { work } = reader;
    reader.work = undefined;
    work?.leave();
    work?.job.end(end);
  }

  #kill(reader: Reader): void {
    reader.state = 'killed';
    reader.process.kill();
  }

  #ended(reader: Reader, reason: string): void {
    const wasStarting = reader.state === 'starting';
    reader.state = 'killed';
    reader.idleTimer?.cancel();
    this.#readers = this.#readers.filter((each) => each !== reader);
    this.#release(reader, { kind: 'died', reason });
    if (wasStarting) this.#failedToStart(reason);
    if (this.#readers.length === 0) this.#onEmpty?.();
    this.#dispatch();
  }

  #failedToStart(reason: string): void {
    const { clock, failedToStart } = this.#parts;
    const detail = `a reader could not be started (${reason}). If this node may not start processes, set readersMax to 0`;
    const error = new GaiosError('UNAVAILABLE', detail);
    this.#failure = { error, untilMs: clock.monotonicMs() + RESTART_MS };
    failedToStart(error);
    this.#refuseWaiting(error);
  }

  /** Fails the waiting jobs, unless another reader will take them. */
  #refuseWaiting(error: GaiosError): void {
    if (this.#readers.length === 0) for (const job of this.#waiting) job.end(error);
  }
}
