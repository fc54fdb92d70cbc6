/**
 * Tracks whether the values that this node sends come from its own program or from remote callers, to judge whether
 * another leader would relieve its links. The values of its own program must cross its links whoever leads, and another
 * leader would only have to send them again. The values of clients and other nodes go to whichever node leads.
 */

/**
 * The bytes of this node's own program count this many times as much as those of remote callers, because its calls
 * would get slower under another leader.
 */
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

  /**
   * Returns the amount that is added per ms. With a steady flow, the sum holds the amount of between one and two
   * half-lives, which explains the divisor.
   */
  rate(nowMs: number): number {
    this.add(0, nowMs);
    return this.value / (this.#halfLifeMs + nowMs - this.#fadedMs);
  }
}

export class ValueSources {
  /** When a call on this node last timed out, or was refused because it would have waited too long. */
  failedMs = -Infinity;
  /**
   * The recent bytes of remote callers, minus `OWN_WEIGHT` times the bytes of the own program's calls that have ended.
   */
  readonly #balance: FadingSum;
  readonly #remoteBytes: FadingSum;
  /**
   * The bytes of the own program's calls that have not ended. They do not fade with age, because a bulk import may fill
   * the links long after its calls were made.
   */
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

  /** Notes that the admission queue of a group is overloaded, which means that its callers are running out of time. */
  overloaded(nowMs: number): void {
    this.#overloadedMs = nowMs;
  }

  /**
   * Whether another leader would serve the callers better: remote callers have written since `sinceMs`, and they either
   * cause nearly all of the load or suffer from an overload.
   */
  favoursAnotherLeader(sinceMs: number): boolean {
    const isMostlyRemote = this.#balance.value > OWN_WEIGHT * this.#ownBytesUnderWay;
    return this.#remoteMs > sinceMs && (isMostlyRemote || this.#overloadedMs > sinceMs);
  }

  remoteBytesPerMs(nowMs: number): number {
    return this.#remoteBytes.rate(nowMs);
  }
}
