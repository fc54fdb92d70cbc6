/**
 * Finds the links of this node that lose packets (packages/engine/README.md, "Poor links"). TCP hides a loss, but delivers
 * nothing until it has sent the packet again. So this counts the heartbeat intervals in which no answer arrives. A link that is
 * only long brings an answer in every interval.
 */

/** How many intervals are remembered. */
const WINDOW = 100;
/**
 * A link is lossy from this many intervals without an answer, and steady up to `STEADY_UP_TO`. The two limits are far
 * apart, so that of two links with the same loss, chance does not make one lossy and the other steady.
 */
const LOSSY_FROM = 15;
const STEADY_UP_TO = 1;
/**
 * At most this many consecutive intervals without an answer are counted. A longer silence is an outage or a pause of
 * the peer, which says little about the link.
 */
const RUN_MAX = 5;

interface History {
  /** For each remembered interval, whether it had no answer. Oldest first. */
  readonly silences: boolean[];
  silent: number;
  /** How many intervals have ended since the last answer. */
  unanswered: number;
}

export class LinkLoss {
  readonly #links = new Map<number, History>();

  get lossy(): number[] {
    return this.#nodesWith(({ silent }) => silent >= LOSSY_FROM);
  }

  /** The peers whose links lose next to nothing. A link must have been watched for a while to count as steady. */
  get steady(): number[] {
    return this.#nodesWith(({ silences, silent }) => silences.length >= LOSSY_FROM && silent <= STEADY_UP_TO);
  }

  answered(nodeId: number): void {
    const link = this.#links.get(nodeId);
    if (link === undefined) this.#links.set(nodeId, { silences: [], silent: 0, unanswered: 0 });
    else link.unanswered = 0;
  }

  /** Forgets the history of a link. Call it when the peer's process is gone, or the peer has ceased to be a member. */
  forget(nodeId: number): void {
    this.#links.delete(nodeId);
  }

  /**
   * Records for each link whether the heartbeat interval that has just ended had an answer. `counts` returns false for
   * a link on which something other than loss may explain a missing answer.
   */
  endInterval(counts: (nodeId: number) => boolean): void {
    for (const [nodeId, link] of this.#links) {
      const run = link.unanswered++;
      if (!counts(nodeId) || run > RUN_MAX) continue;
      link.silences.push(run > 0);
      if (run > 0) link.silent++;
      if (link.silences.length > WINDOW && link.silences.shift() === true) link.silent--;
    }
  }

  #nodesWith(holds: (link: History) => boolean): number[] {
    return [...this.#links].flatMap(([nodeId, link]) => (holds(link) ? nodeId : []));
  }
}
