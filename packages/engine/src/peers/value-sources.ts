/**
 * Where the values come from that this node has to send. Those of its own program must cross its links whoever leads, and
 * another leader would only have them sent again. Those of clients and other nodes follow the leader.
 */

/** The own program's calls get slower under another leader, so its bytes count this many times. */
const OWN_WEIGHT = 9;

export class ValueSources {
  readonly #halfLifeMs: number;
  /** The bytes of remote callers, less those of the own program. Older bytes count less. */
  #balance = 0;
  #agedMs = -Infinity;
  #remoteMs = -Infinity;
  #overloadedMs = -Infinity;

  constructor(halfLifeMs: number) {
    this.#halfLifeMs = halfLifeMs;
  }

  add(bytes: number, isRemote: boolean, nowMs: number): void {
    if (nowMs >= this.#agedMs + this.#halfLifeMs) {
      this.#balance /= 2 ** ((nowMs - this.#agedMs) / this.#halfLifeMs);
      this.#agedMs = nowMs;
    }
    this.#balance += isRemote ? bytes : -OWN_WEIGHT * bytes;
    if (isRemote) this.#remoteMs = nowMs;
  }

  /** The line of a group stands, so its callers are running out of time. */
  overloaded(nowMs: number): void {
    this.#overloadedMs = nowMs;
  }

  /** Whether remote callers have written since then, and either cause nearly all of the load or suffer from it. */
  favoursAnotherLeader(sinceMs: number): boolean {
    return this.#remoteMs > sinceMs && (this.#balance > 0 || this.#overloadedMs > sinceMs);
  }
}
