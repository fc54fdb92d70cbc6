/**
 * Runs the functions of a typed machine that serve a single call or watcher: schemas, feeds and key functions
 * (packages/typed/serving/README.md, "Code outside the log"). Only pure code gets a time limit. Code that is stopped runs no
 * `finally` block, so a library that it has called for I/O would be left broken.
 */

import {
  isDebugged,
  type Hang,
  type OtherRun,
  SparseLog,
  type MachinesContext,
} from '@gaios/services/internal';
import { TIMED_OUT, TimeLimit } from '../../adapters/time-limit.ts';
import { LimitedBatches } from './limited-batches.ts';

/** Peers and clients wait twice as long for a silent node. */
const LIMIT_MS = 500;
/**
 * How many runs of feeds in each second always have the time limit. One event reaches the feeds of all nodes at once,
 * without a warning.
 */
const FEED_RUNS = 500;
/** How long a feed does not run after it was stopped twice. One event can make a feed hang for each of its watchers. */
const FEED_REST_MS = 5_000;

/** The function was stopped, or was not run. */
export class Stopped extends Error {}

const keyOf = ({ kind, smId, name }: OtherRun): string => `${kind}/${smId}/${name}`;

export class UserCode {
  readonly #context: MachinesContext;
  /** Whether feeds have the time limit. Without a release they do not, since it can fail a slow feed that has always worked. */
  readonly #limitsFeeds: boolean;
  readonly #log: SparseLog;
  readonly #batches: LimitedBatches;
  #timeLimit: TimeLimit | undefined;
  #feedRuns = { second: 0, count: 0 };
  /** The release of each function in which a process has ended. */
  readonly #releasesOfHangs = new Map<Hang, string>();
  /** The feeds that the time limit has stopped, by `smId/name`: when it last did, and whether the feed now rests. */
  readonly #stoppedFeeds = new Map<string, { readonly atMs: number; readonly rests: boolean }>();

  constructor(context: MachinesContext, { isReleased }: { readonly isReleased: boolean }) {
    this.#context = context;
    this.#limitsFeeds = isReleased && context.isRealTime === true;
    this.#log = new SparseLog(context);
    this.#batches = new LimitedBatches(context.clock);
  }

  /** Whether the code may stop at a breakpoint while the time goes on. */
  get isDebugged(): boolean {
    return this.#context.isRealTime === true && isDebugged();
  }

  /** Whether an earlier process has ended in this function. Another release clears it. */
  hasEndedProcess(kind: OtherRun['kind'], smId: number, name: string, release = ''): boolean {
    return this.#hangOf({ kind, smId, name }, release) !== undefined;
  }

  isRefused(run: Omit<OtherRun, 'groupIdx'>, release?: string): boolean {
    return this.#hangOf(run, release)?.isUnstoppable === true;
  }

  /**
   * Runs a key function under the time limit, which is set within `around`. On real time it does so a little later, together
   * with the other calls of that function.
   * @throws Stopped, and what `body` throws
   */
  limited<T>(
    run: OtherRun,
    body: () => T,
    around: <R>(limited: () => R) => R,
    release?: string,
  ): T | Promise<Awaited<T>> {
    if (this.#context.isRealTime !== true || this.#hangOf(run, release) !== undefined)
      return around(() => this.run(run, body, release));
    const limit = (some: () => void): void => around(() => this.#watched(run, some, true));
    return this.#batches.add(keyOf(run), body, limit);
  }

  /**
   * Runs a function of the user under the watchdog. `release` is the hash of the release that has the function. A pure
   * function gets the time limit if it has hung in an earlier process. So does a key function or feed that `mayHang`.
   * @throws Stopped, and what `body` throws
   */
  run<T>(run: OtherRun, body: () => T, release?: string, mayHang = true): T {
    const hang = this.#hangOf(run, release);
    if (hang?.isUnstoppable === true)
      throw new Stopped('it has ended an earlier process, and no time limit can stop it; deploy a fix');
    const isLimited =
      hang !== undefined ||
      (mayHang && (run.kind === 'key function' || (run.kind === 'feed' && this.#limitsFeed(run))));
    return this.#watched(run, body, isLimited);
  }

  /** Runs a function that may do I/O under the watchdog. It never gets a time limit. */
  runUnlimited<T>(run: OtherRun, body: () => T): T {
    return this.#watched(run, body, false);
  }

  /** Stops the pure function `body` when the time is over, and returns undefined then. It may be run more than once. */
  within<T>(timeoutMs: number, body: () => T): { readonly result: T } | undefined {
    const result = (this.#timeLimit ??= new TimeLimit()).run(timeoutMs, body);
    return result === TIMED_OUT ? undefined : { result };
  }

  #watched<T>(run: OtherRun, body: () => T, isLimited: boolean): T {
    const { watchdog } = this.#context;
    watchdog?.beganOther?.(run, isLimited);
    try {
      return isLimited ? this.#limited(run, body) : body();
    } finally {
      if (watchdog?.beganOther !== undefined) watchdog.ended();
    }
  }

  #hangOf({ kind, smId, name }: Omit<OtherRun, 'groupIdx'>, release = ''): Hang | undefined {
    const hang = this.#context.watchdog?.hangs?.find(
      (each) => each.kind === kind && each.smId === smId && each.name === name,
    );
    if (hang === undefined) return undefined;
    if (!this.#releasesOfHangs.has(hang)) this.#releasesOfHangs.set(hang, release);
    return this.#releasesOfHangs.get(hang) === release ? hang : undefined;
  }

  #limitsFeed({ smId, name }: OtherRun): boolean {
    if (!this.#limitsFeeds) return false;
    const second = Math.floor(this.#context.clock.monotonicMs() / 1000);
    if (second !== this.#feedRuns.second) this.#feedRuns = { second, count: 0 };
    if (this.#feedRuns.count++ < FEED_RUNS) return true;
    return this.#stoppedFeeds.size > 0 && this.#stoppedFeeds.has(`${smId}/${name}`);
  }

  #limited<T>(run: OtherRun, body: () => T): T {
    const { clock } = this.#context;
    const key = `${run.smId}/${run.name}`;
    const last = run.kind === 'feed' ? this.#stoppedFeeds.get(key) : undefined;
    const isRecent = last !== undefined && clock.monotonicMs() - last.atMs < FEED_REST_MS;
    if (isRecent && last.rests) throw new Stopped('it has just been stopped for two other watchers');
    const ended = this.within(LIMIT_MS, body);
    if (ended !== undefined) return ended.result;
    if (run.kind === 'feed') this.#stoppedFeeds.set(key, { atMs: clock.monotonicMs(), rests: isRecent });
    const what = `was stopped after ${LIMIT_MS} ms, so that it does not block the node`;
    this.#log.write('error', `a ${run.kind} ${what}`, () => ({ ...run }));
    throw new Stopped(`it ${what}`);
  }
}
