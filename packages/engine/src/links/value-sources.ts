/**
 * Where the values come from that this node has to send. Those of its own program must cross its links whoever leads, and
 * another leader would only have them sent again. Those of clients and other nodes follow the leader.
 */

/** The own program's calls get slower under another leader, so its bytes count this many times. */
const OWN_WEIGHT = 9;
/** The half-life of the remote callers' rate, in election timeouts. It is long, so that one large value does not count as a load. */
const SHARE_TIMEOUTS = 4;

/** A sum in which older amounts count less. It fades only when an amount is added. */
class FadingSum {
  value = 0;
  readonly #halfLifeMs: number;
  #fadedMs = -Infinity;

  constructor(halfLifeMs: number) {
    this.#halfLifeMs = halfLifeMs;
  }

  add(amount: number, nowMs: number): void {
    if (nowMs >= this.#fadedMs + this.#halfLifeMs) {
      this.value /= 2 ** ((nowMs - this.#fadedMs) / this.#halfLifeMs);
      this.#fadedMs = nowMs;
    }
    this.value += amount;
  }

  /** The amount per ms. A steady flow keeps between one and two half-lives of itself in the sum. */
  rate(nowMs: number): number {
    this.add(0, nowMs);
    return this.value / (this.#halfLifeMs + nowMs - this.#fadedMs);
  }
}

export class ValueSources {
  /** When a call on this node has last timed out, or was refused for its wait. */
  failedMs = -Infinity;
  /** The bytes of remote callers, less those of the own program's calls that have ended. */
  readonly #balance: FadingSum;
  readonly #remoteBytes: FadingSum;
  /** These count in full however old they are, because an import may fill the links long after it was handed in. */
  #ownBytesUnderWay = 0;
  #remoteMs = -Infinity;
  #overloadedMs = -Infinity;

  constructor(electionTimeoutMs: number) {
    this.#balance = new FadingSum(electionTimeoutMs);
    this.#remoteBytes = new FadingSum(SHARE_TIMEOUTS * electionTimeoutMs);
  }

  remoteArrived(bytes: number, nowMs: number): void {
    this.#balance.add(bytes, nowMs);
    this.#remoteBytes.add(bytes, nowMs);
    this.#remoteMs = nowMs;
  }

  ownBegan(bytes: number): void {
    this.#ownBytesUnderWay += bytes;
  }

  ownEnded(bytes: number, nowMs: number): void {
    this.#ownBytesUnderWay -= bytes;
    this.#balance.add(-OWN_WEIGHT * bytes, nowMs);
  }

  /** The admission queue of a group is overloaded, so its callers are running out of time. */
  overloaded(nowMs: number): void {
    this.#overloadedMs = nowMs;
  }

  /** Whether remote callers have written since then, and either cause nearly all of the load or suffer from it. */
  favoursAnotherLeader(sinceMs: number): boolean {
    const isMostlyRemote = this.#balance.value > OWN_WEIGHT * this.#ownBytesUnderWay;
    return this.#remoteMs > sinceMs && (isMostlyRemote || this.#overloadedMs > sinceMs);
  }

  remoteBytesPerMs(nowMs: number): number {
    return this.#remoteBytes.rate(nowMs);
  }
}
