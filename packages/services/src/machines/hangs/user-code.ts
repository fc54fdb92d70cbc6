/**
 * Runs the users' functions that serve a single call, watcher or effect (packages/services/README.md, "Code outside the log").
 * Each of these moves on to the next node when one hangs. A time limit costs more than most calls, so only suspects and key
 * functions get one, and calls that arrive together share it.
 */

import { isThenable } from '@gaios/engine/internal';
import type { Identity } from '@gaios/sm-base';
import { isDebugged } from '../../adapters/debugger.ts';
import { TIMED_OUT, TimeLimit } from '../../adapters/time-limit.ts';
import type { Hang, OtherRun } from '../../api/watchdog.ts';
import { SparseLog } from '../../util/sparse-log.ts';
import type { MachinesContext } from '../context.ts';
import { AsyncRuns, isSame, type Input } from './async-runs.ts';
import { LimitedBatches } from './limited-batches.ts';
import { LostPeers } from './lost-peers.ts';

/** Peers and clients wait twice as long for a silent node. */
const LIMIT_MS = 500;
/** While a peer is lost, all code is suspect for so many runs. The call that has ended the peer arrives early. */
const AFTER_PEER_RUNS = 10_000;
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
  readonly asyncRuns: AsyncRuns;
  readonly #context: MachinesContext;
  /**
   * Whether to put a time limit on code that is merely suspected of hanging. This is done only under a release, since a
   * wrong guess can fail a slow function that has always worked.
   */
  readonly #guesses: boolean;
  readonly #log: SparseLog;
  readonly #batches: LimitedBatches;
  /** The next function that is run is within the limit of its batch. */
  #isInBatch = false;
  #timeLimit: TimeLimit | undefined;
  readonly #lostPeers: LostPeers;
  #runsLeft = 0;
  #feedRuns = { second: 0, count: 0 };
  #hasAsyncSchema = false;
  /** The release of each function in which a process has ended. */
  readonly #suspectReleases = new Map<Hang, string>();
  /** The feeds that the time limit has stopped, by `smId/name`: when it last did, and whether the feed now rests. */
  readonly #stoppedFeeds = new Map<string, { readonly atMs: number; readonly rests: boolean }>();

  constructor(context: MachinesContext, { isReleased }: { readonly isReleased: boolean }) {
    this.#context = context;
    this.#guesses = isReleased && context.isRealTime === true;
    this.asyncRuns = new AsyncRuns(context);
    this.#lostPeers = new LostPeers(context.clock);
    this.#log = new SparseLog(context);
    this.#batches = new LimitedBatches(context.clock);
  }

  /** Whether the code may stop at a breakpoint while the time goes on. */
  get isDebugged(): boolean {
    return this.#context.isRealTime === true && isDebugged();
  }

  get hasLostPeer(): boolean {
    return this.#lostPeers.hasAny;
  }

  /** `blockedMs`: for how long the peer's event loop may have been blocked. The limit would not have stopped a shorter run. */
  peerDown(nodeId: number, blockedMs: number): void {
    const mayHaveHung = blockedMs >= LIMIT_MS;
    this.#lostPeers.down(nodeId, mayHaveHung);
    if (mayHaveHung && this.#guesses) this.#runsLeft = AFTER_PEER_RUNS;
  }

  peerUp(peer: Identity): void {
    this.#lostPeers.up(peer);
    if (!this.hasLostPeer) this.#runsLeft = 0;
  }

  /** Whether an earlier process has ended in this function. Another release clears it. */
  hasEndedProcess(kind: OtherRun['kind'], smId: number, name: string, release = ''): boolean {
    return this.#hangOf({ kind, smId, name }, release) !== undefined;
  }

  isRefused(run: Omit<OtherRun, 'groupIdx'>, release?: string): boolean {
    return this.#hangOf(run, release)?.isUnstoppable === true;
  }

  /**
   * Calls `body`, which runs that function once. While all code is suspect, it does so a little later, together with the
   * other calls of that function. Rejects with Stopped then.
   */
  batched<T>(run: OtherRun, body: () => T, release?: string): T | Promise<Awaited<T>> {
    if (this.#runsLeft === 0 || this.#hangOf(run, release) !== undefined) return body();
    const inBatch = (): T => {
      this.#isInBatch = true;
      try {
        return body();
      } finally {
        this.#isInBatch = false;
      }
    };
    const limit = (some: () => void): void => {
      try {
        this.#watched(run, some, true);
      } finally {
        this.#isInBatch = false;
      }
    };
    // Performers begin together. Calls over HTTP arrive one by one, within a turn of the event loop.
    const later = (flush: () => void): void =>
      run.kind === 'performer' ? void Promise.resolve().then(flush) : this.#context.clock.defer(flush);
    return this.#batches.add(keyOf(run), inBatch, limit, later);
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
    const { clock, isRealTime } = this.#context;
    if (isRealTime !== true || this.#hangOf(run, release) !== undefined)
      return around(() => this.run(run, body, release));
    const limit = (some: () => void): void => around(() => this.#watched(run, some, true));
    return this.#batches.add(keyOf(run), body, limit, (flush) => clock.defer(flush));
  }

  /** Like `run`, for a function that may go on after it has returned. */
  runAsync<T>(run: OtherRun, input: Input, body: () => T, release?: string): T {
    if (this.asyncRuns.hasEndedProcess(run, input)) {
      const what = 'has hung with the same input, and ended an earlier process; deploy a fix';
      this.#log.write('error', `a ${run.kind} is not run, since it ${what}`, () => ({ ...run }));
      throw new Stopped(`it ${what}`);
    }
    const hasLostPeer = this.#guesses && this.hasLostPeer;
    if (!hasLostPeer) this.asyncRuns.stopFollowing();
    const isSuspect = hasLostPeer && (run.kind !== 'schema' || this.#hasAsyncSchema);
    const result = this.asyncRuns.follow(run, input, isSuspect, () => this.run(run, body, release));
    this.#hasAsyncSchema ||= run.kind === 'schema' && isThenable(result);
    return result;
  }

  /**
   * Runs a function of the user under the watchdog, with a time limit if it may hang. `release` is the hash of the
   * release that has the function. Without `mayHang`, only a hang in an earlier process makes the function suspect.
   * @throws Stopped, and what `body` throws
   */
  run<T>(run: OtherRun, body: () => T, release?: string, mayHang = true): T {
    const hang = this.#hangOf(run, release);
    if (hang === undefined && !mayHang) return this.#watched(run, body, false);
    // Without its hooks, the node would serve nobody.
    if (hang?.isUnstoppable === true && run.kind !== 'hook')
      throw new Stopped('it has ended an earlier process, and no time limit can stop it; deploy a fix');
    if (this.#runsLeft > 0) this.#runsLeft = this.hasLostPeer ? this.#runsLeft - 1 : 0;
    if (this.#isInBatch) {
      this.#isInBatch = false;
      return body();
    }
    const isLimited =
      hang !== undefined ||
      run.kind === 'key function' ||
      this.#runsLeft > 0 ||
      (run.kind === 'feed' && this.#limitsFeed(run));
    return this.#watched(run, body, isLimited);
  }

  /** Stops `body` when the time is over, and returns undefined then. */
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

  #hangOf(run: Omit<OtherRun, 'groupIdx'>, release = ''): Hang | undefined {
    const hang = this.#context.watchdog?.hangs?.find((each) => each.input === undefined && isSame(each, run));
    if (hang === undefined) return undefined;
    if (!this.#suspectReleases.has(hang)) this.#suspectReleases.set(hang, release);
    return this.#suspectReleases.get(hang) === release ? hang : undefined;
  }

  #limitsFeed({ smId, name }: OtherRun): boolean {
    if (!this.#guesses) return false;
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
    const before = process.cpuUsage();
    let ended = this.within(LIMIT_MS, body);
    // If the process has hardly run, it was suspended, which is not the function's fault. But a performer may have
    // waited for its effect, and its attempts are counted.
    if (
      ended === undefined &&
      run.kind !== 'performer' &&
      process.cpuUsage(before).user / 1000 < LIMIT_MS / 50
    )
      ended = this.within(LIMIT_MS, body);
    if (ended !== undefined) return ended.result;
    if (run.kind === 'feed') this.#stoppedFeeds.set(key, { atMs: clock.monotonicMs(), rests: isRecent });
    const what = `was stopped after ${LIMIT_MS} ms, so that it does not block the node`;
    this.#log.write('error', `a ${run.kind} ${what}`, () => ({ ...run }));
    throw new Stopped(`it ${what}`);
  }
}
