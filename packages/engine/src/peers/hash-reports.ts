/** What this node's heartbeats say about its hashes of state machines (audits/bytes/state-rounds.ts). */

import type { PairMessageOf } from '@gaios/master';

export class HashReports {
  /** The machines whose hash takes too long, by `smId`. */
  readonly slow = new Set<number>();
  /** The groups in which a hash has thrown ever since their startup check. */
  readonly throwing = new Set<number>();
  readonly #sendHeartbeats: () => void;
  #first = 0;

  constructor(sendHeartbeats: () => void) {
    this.#sendHeartbeats = sendHeartbeats;
  }

  /** Counts a machine's first hash when it begins or ends, and tells the peers at once. */
  countFirst(change: 1 | -1): void {
    this.#first += change;
    this.#sendHeartbeats();
  }

  get fields(): Pick<PairMessageOf<'Heartbeat'>, 'slowHashes' | 'firstHashes' | 'failedChecks'> {
    return { slowHashes: [...this.slow], firstHashes: this.#first, failedChecks: this.throwing.size };
  }
}
