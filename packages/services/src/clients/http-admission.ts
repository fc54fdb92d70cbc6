/**
 * Refuses the HTTP calls whose callers would close their connection before the answer (docs/overload.md). Few of them
 * name their timeout, so a group would take their calls as if they had all the time of the default.
 */

import type { Clock } from '@gaios/sm-base';
import { tooLate, WaitEstimate } from '@gaios/sm-base/internal';
import { keepLatest } from '@gaios/engine/internal';

/** The share of a caller's patience that its call may be expected to wait. */
const PATIENCE_SHARE = 2 / 3;
const QUEUES_MAX = 1_024;

export class HttpAdmission {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #refused: () => void;
  readonly #backlogs = new Map<string, WaitEstimate>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, refused: () => void) {
    this.#clock = clock;
    this.#refused = refused;
  }

  /** `queue` is the same for calls that wait for each other. Rejects with OVERLOADED, and as `call` does. */
  async run<T>(queue: string, exchange: { readonly isOver: boolean }, call: () => Promise<T>): Promise<T> {
    let backlog = this.#backlogs.get(queue);
    if (backlog === undefined) keepLatest(this.#backlogs, queue, (backlog = new WaitEstimate()), QUEUES_MAX);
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
    if (exchange.isOver) backlog.left(nowMs - beganMs, nowMs);
    backlog.served(position, nowMs);
    return answer;
  }
}
