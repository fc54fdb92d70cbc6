/**
 * Finds the links of this node that lose packets (packages/engine/README.md, "Poor links"). TCP hides a loss, but delivers
 * nothing until it has sent the packet again. So this counts the heartbeat intervals in which no answer arrives. A link that is
 * only long brings an answer in every interval.
 */

/** How many intervals are remembered. */
const WINDOW = 100;
/** The gap between these two is so wide that links with the same loss do not fall on both sides by chance. */
const LOSSY_FROM = 15;
const STEADY_UP_TO = 1;
/** The most intervals that count of one silence. An outage or a pause of the peer says little about the link. */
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

  /** A link must have been watched for a while to count as steady. */
  get steady(): number[] {
    return this.#nodesWith(({ silences, silent }) => silences.length >= LOSSY_FROM && silent <= STEADY_UP_TO);
  }

  answered(nodeId: number): void {
    const link = this.#links.get(nodeId);
    if (link === undefined) this.#links.set(nodeId, { silences: [], silent: 0, unanswered: 0 });
    else link.unanswered = 0;
  }

  /** The peer's process is gone, or is no member any more. */
  forget(nodeId: number): void {
    this.#links.delete(nodeId);
  }

  /** An interval has ended. `counts` is false for a link on which something other than loss may explain a missing answer. */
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
