/** What this node's heartbeats say about its hashes of state machines (audits/bytes/state-rounds.ts). */

import type { PairMessageOf } from '@gaios/master';

export class HashReports {
  /** The machines whose hash takes too long, by `smId`. */
  readonly slow = new Set<number>();
  /** The groups in which a machine's hash has thrown at the startup check, and at every attempt since. */
  readonly throwing = new Set<number>();
  readonly #sendHeartbeats: () => void;
  #first = 0;

  constructor(sendHeartbeats: () => void) {
    this.#sendHeartbeats = sendHeartbeats;
  }

  /**
   * Counts the first hashes of machines that are under way: pass 1 when one begins, and -1 when it ends. It sends
   * heartbeats at once, so that the peers learn the new count.
   */
  countFirst(change: 1 | -1): void {
    this.#first += change;
    this.#sendHeartbeats();
  }

  get fields(): Pick<PairMessageOf<'Heartbeat'>, 'slowHashes' | 'firstHashes' | 'failedChecks'> {
    return { slowHashes: [...this.slow], firstHashes: this.#first, failedChecks: this.throwing.size };
  }
}
