/**
 * Where the values come from that this node has to send. Those of its own program must cross its links whoever leads, and
 * another leader would only have them sent again. Those of clients and other nodes follow the leader.
 */

/** The own program's calls get slower under another leader, so its bytes count this many times. */
const OWN_WEIGHT = 9;

export class ValueSources {
  readonly #halfLifeMs: number;
  /** The bytes of remote callers, less those of the own program's calls that have ended. Older bytes count less. */
  #balance = 0;
  /** These count in full however old they are, because an import may fill the links long after it was handed in. */
  #ownBytesUnderWay = 0;
  #agedMs = -Infinity;
  #remoteMs = -Infinity;
  #overloadedMs = -Infinity;

  constructor(halfLifeMs: number) {
    this.#halfLifeMs = halfLifeMs;
  }

  remoteArrived(bytes: number, nowMs: number): void {
    this.#add(bytes, nowMs);
    this.#remoteMs = nowMs;
  }

  ownBegan(bytes: number): void {
    this.#ownBytesUnderWay += bytes;
  }

  ownEnded(bytes: number, nowMs: number): void {
    this.#ownBytesUnderWay -= bytes;
    this.#add(-OWN_WEIGHT * bytes, nowMs);
  }

  /** The line of a group stands, so its callers are running out of time. */
  overloaded(nowMs: number): void {
    this.#overloadedMs = nowMs;
  }

  /** Whether remote callers have written since then, and either cause nearly all of the load or suffer from it. */
  favoursAnotherLeader(sinceMs: number): boolean {
    const isMostlyRemote = this.#balance > OWN_WEIGHT * this.#ownBytesUnderWay;
    return this.#remoteMs > sinceMs && (isMostlyRemote || this.#overloadedMs > sinceMs);
  }

  #add(bytes: number, nowMs: number): void {
    if (nowMs >= this.#agedMs + this.#halfLifeMs) {
      this.#balance /= 2 ** ((nowMs - this.#agedMs) / this.#halfLifeMs);
      this.#agedMs = nowMs;
    }
    this.#balance += bytes;
  }
}
