/** Runs a task of `node.whileMaster` in one group: once for each mastership, and never twice at the same time. */

import { setMaxListeners } from 'node:events';
import type { ServedGroup, NodeContext } from '@gaios/engine/internal';
import { invalid } from '@gaios/handles/internal';
import type { Clock } from '@gaios/sm-base';
import type { MasterTask } from '../api/machine-types.ts';
import { Mastership } from './mastership.ts';

/** The wait before a task that failed is started again, ms. */
const RESTART_MS = 1_000;

/** A timer with a longer delay fires at once. */
const SLEEP_MAX_MS = 2 ** 31 - 1;

/** Rejects with INVALID_ARGUMENT. */
const sleepUntilAborted = async (
  clock: Pick<Clock, 'setTimer'>,
  ms: number,
  signal: AbortSignal,
): Promise<void> => {
  if (typeof ms !== 'number' || Number.isNaN(ms)) throw invalid('sleep takes a number of milliseconds');
  if (signal.aborted) return;
  await new Promise<void>((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = clock.setTimer(Math.min(Math.max(0, ms), SLEEP_MAX_MS), end);
    signal.addEventListener('abort', end);
  });
  if (ms > SLEEP_MAX_MS) await sleepUntilAborted(clock, ms - SLEEP_MAX_MS, signal);
};

/** A call of `whileMaster`. */
export interface RegisteredTask {
  readonly task: MasterTask;
  /** The groups in which a run has not ended. A run may outlast its runner, and the next runner waits for it. */
  readonly runsIn: Set<number>;
}

export class MasterTaskRunner {
  readonly #group: ServedGroup;
  readonly #shared: NodeContext;
  readonly #task: MasterTask;
  readonly #mastership: Mastership;
  readonly #runsIn: Set<number>;
  /** The mastership for which the task has done its work. */
  #doneFor: AbortSignal | undefined;
  #notBeforeMs = 0;
  /** The last run. It never rejects. */
  #lastRun: Promise<void> | undefined;
  /** No run begins until this signal has aborted. */
  #heldBy: AbortSignal | undefined;

  constructor(group: ServedGroup, shared: NodeContext, { task, runsIn }: RegisteredTask) {
    this.#runsIn = runsIn;
    this.#group = group;
    this.#shared = shared;
    this.#task = task;
    this.#mastership = new Mastership(group, shared, () => this.review());
  }

  /** The incarnation of the group. Undefined until the replica is bootstrapped, because its options may name the wrong one. */
  get bootstrappedIncarnation(): number | undefined {
    return this.#group.historyId === 0 ? undefined : this.#group.bootstrap.life;
  }

  review(): void {
    const signal = this.#mastership.check();
    if (signal === undefined || signal === this.#doneFor || this.#runsIn.has(this.#group.groupIdx)) return;
    if (this.#heldBy?.aborted === false) return;
    if (this.#shared.clock.monotonicMs() >= this.#notBeforeMs) this.#lastRun = this.#run(signal);
  }

  /** Tells a running task to end, and resolves when it has. If this node stays the master, the task starts again after `signal`. */
  finish(signal: AbortSignal): Promise<void> | undefined {
    this.#heldBy = signal;
    if (!this.#runsIn.has(this.#group.groupIdx)) return undefined;
    this.#mastership.end();
    return this.#lastRun;
  }

  stop(): void {
    this.#mastership.stop();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { clock, telemetry } = this.#shared;
    const { groupIdx, master, timestamps } = this.#group;
    const { version } = master.known;
    const nowMs = (): number => timestamps.agreedNowMs();
    // Each sleep listens to the signal, and Node.js 20 takes the eleventh listener for a leak.
    setMaxListeners(Infinity, signal);
    const sleep = (ms: number): Promise<void> => sleepUntilAborted(clock, ms, signal);
    this.#runsIn.add(groupIdx);
    // Not within the turn of the group.
    await Promise.resolve();
    try {
      if (!signal.aborted) await this.#task({ groupIdx, signal, version, nowMs, sleep });
      this.#doneFor = signal;
    } catch (error) {
      if (!signal.aborted) {
        telemetry.log('error', 'a whileMaster task failed, and will be restarted', { groupIdx, error });
        this.#notBeforeMs = clock.monotonicMs() + RESTART_MS;
      }
    }
    this.#runsIn.delete(groupIdx);
    this.review();
  }
}
