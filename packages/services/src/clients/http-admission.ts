/**
 * Refuses the HTTP calls whose callers would close their connection before the answer (docs/overload.md). Few of them
 * name their timeout, so a group would take their calls as if they had all the time of the default.
 */

import { GaiosError, type Clock } from '@gaios/sm-base';
import { tooLate, WaitEstimate } from '@gaios/sm-base/internal';
import { keepLatest } from '@gaios/engine/internal';

/** The share of a caller's patience that its call may be expected to wait. */
const PATIENCE_SHARE = 2 / 3;
const QUEUES_MAX = 1_024;

interface Caller {
  /** Whether this is the first request of its connection, which may have waited in the kernel for long. */
  readonly isNew: boolean;
  readonly hasLeft: boolean;
}

export class HttpAdmission {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'defer'>;
  readonly #refused: () => void;
  readonly #backlogs = new Map<string, WaitEstimate>();

  constructor(clock: Pick<Clock, 'monotonicMs' | 'defer'>, refused: () => void) {
    this.#clock = clock;
    this.#refused = refused;
  }

  /** `queue` is the same for calls that wait for each other. Rejects with OVERLOADED or ABORTED, and as `call` does. */
  async run<T>(queue: string, timeoutMs: number, caller: Caller, call: () => Promise<T>): Promise<T> {
    // Callers that leave early say nothing about those that have named a much longer timeout. A gateway may pass on
    // the time that is left, which differs for each call.
    const key = `${Math.ceil(Math.log2(timeoutMs))}/${queue}`;
    let backlog = this.#backlogs.get(key);
    if (backlog === undefined) keepLatest(this.#backlogs, key, (backlog = new WaitEstimate()), QUEUES_MAX);
    if (caller.isNew && backlog.size > 0) {
      await this.#nextRead();
      if (caller.hasLeft) throw new GaiosError('ABORTED', 'the caller has closed its connection');
    }
    const beganMs = this.#clock.monotonicMs();
    const waitMs = backlog.excessiveMs(
      PATIENCE_SHARE * backlog.observedPatienceMs(Infinity, beganMs),
      beganMs,
    );
    if (waitMs > 0) {
      this.#refused();
      throw tooLate(waitMs);
    }
    const position = backlog.add(beganMs);
    const answer = await call();
    const nowMs = this.#clock.monotonicMs();
    if (caller.hasLeft) backlog.left(nowMs - beganMs, nowMs);
    backlog.served(position, nowMs);
    return answer;
  }

  /** Node.js reads the end of a connection one round of the event loop after its data. */
  #nextRead(): Promise<void> {
    return new Promise((resolve) => this.#clock.defer(() => this.#clock.defer(resolve)));
  }
}
