/**
 * Holds the commands of a node back while more keep arriving. Callers with a connection each send their next commands while
 * the node is still reading the first, and a round of consensus for each such trickle costs messages and syncs on all nodes.
 * There is no timer: the wait ends with the first turn of the event loop that brings nothing new.
 *
 * Needed by `pnpm bench meter --only nodes/transfer/c50`. Without the wait, a call allocates an eighth more, and takes more CPU time.
 */

import type { Clock } from '@gaios/sm-base';

export const LINGER_TURNS_MAX = 4;
/** After this long, no further turn is waited for, ms. The turns of a busy node bring enough by themselves. */
const LINGER_MS_MAX = 5;

export class Linger {
  readonly #clock: Pick<Clock, 'defer' | 'monotonicMs'>;
  #flushes: (() => void)[] = [];
  #arrivals = 0;
  #turns = 0;
  #beganMs = 0;

  constructor(clock: Pick<Clock, 'defer' | 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** All machines are flushed together, so that their groups share messages. */
  hold(flush: () => void): void {
    if (this.#flushes.push(flush) > 1) return;
    this.#turns = 0;
    this.#beganMs = this.#clock.monotonicMs();
    this.#clock.defer(this.#endOfTurn);
  }

  /** A command has joined those that are held. */
  arrived(): void {
    this.#arrivals++;
  }

  readonly #endOfTurn = (): void => {
    // A command that comes alone waits for no second turn.
    const hasGrown = this.#arrivals > (this.#turns++ === 0 ? 1 : 0);
    this.#arrivals = 0;
    if (
      hasGrown &&
      this.#turns < LINGER_TURNS_MAX &&
      this.#clock.monotonicMs() - this.#beganMs < LINGER_MS_MAX
    )
      return this.#clock.defer(this.#endOfTurn);
    for (const flush of this.#flushes.splice(0)) flush();
  };
}
