/**
 * Finds out whether other voters would do better than a leader whose links are full or slow (packages/engine/README.md,
 * "Poor links"). Heartbeats get through such links, so they show too little. And the links between followers are idle,
 * so nobody knows their bandwidth. So the leader tells its voters at what rate it delivers data, and they probe whether
 * they can deliver more than that to each other.
 *
 * Invariant: a leader gives up only on proof that a quorum without it is faster. Where all links are alike, the leaders
 * stay. A missing answer proves nothing, since the question or its answer may be lost.
 */

import { encodePayload, type PeerPayload } from '@gaios/proto';
import type { NodeContext } from '../context/node-context.ts';
import type { Links, PoorLink } from './links.ts';
import type { ValueSources } from './value-sources.ts';
import { LASTING_TIMEOUTS } from './round-trips.ts';
import type { Due } from '../util/deadlines.ts';
import type { LinkQuality } from './link-quality.ts';

type ProbeMessage = Extract<PeerPayload, { kind: 'probe' }>['message'];

/** The peers to which this node has a poor link, and those of them whose link is stuck. */
export interface PoorPeers {
  readonly poor: readonly number[];
  readonly stuck: readonly number[];
  /**
   * Whether the trouble may end soon, because its cause may be a temporary route or a bulk import. The leader then does
   * not give way to a node with a lower priority.
   */
  readonly mayPass: boolean;
}

/** A group that this node leads, and whose lead it may give up because of poor links. */
export interface Judged {
  /**
   * Returns the other voters, if they form a quorum and this node's links hamper the group: it needs a poor link for
   * its quorum, or its link to a voter is stuck. Otherwise returns none.
   */
  rivals(peers: PoorPeers): readonly number[];
  /**
   * Reports that the first node of `nodeIds` has good links to the rest of them. This node may then give up the lead.
   */
  outreachedBy(nodeIds: readonly number[], peers: PoorPeers): void;
}

export interface ComparedPeers {
  readonly valueSources: ValueSources;
  readonly liveness: { readonly links: LinkQuality };
}

/** To count as faster, a voter must deliver data at this many times the leader's rate. */
const FASTER = 1.5;
/**
 * A poor link counts against the leader if the values of remote callers take more than this share of it. A smaller
 * share may be just a few calls beside a bulk import of the leader's own program.
 */
const LARGE_SHARE = 1 / 5;
/**
 * If the values of remote callers take this share of a link, they are taken to fill it by themselves. The share is
 * below one, because the same link may limit how fast their values arrive.
 */
const FULL_SHARE = 9 / 10;
/** For this many election timeouts, a voter answers a leader from its last probes. */
const PROBE_TIMEOUTS = 15;
/** The rate that a node names while its links to all the peers that it asks are stuck, and at no other time. */
const STUCK = 0;
/** For this many election timeouts after a question, the leader expects results of the probes that it has caused. */
const ANSWER_TIMEOUTS = 3;

/** The result of a voter's probes for one leader. */
interface Probed {
  /** The peers whose links were fast enough. */
  readonly nodeIds: number[];
  readonly untilMs: number;
}

export class LinkComparison implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #links: Links;
  readonly #peers: ComparedPeers;
  readonly #led: () => readonly Judged[];
  /** The results of the last probes, by the leader that asked for them. */
  readonly #results = new Map<number, Probed>();
  /**
   * The same for leaders whose links are stuck. These results are kept apart, because a link that has failed at the
   * leader's earlier rate still beats a stuck one, and a link that beats a stuck one may not beat it once it delivers.
   */
  readonly #resultsForStuck = new Map<number, Probed>();
  /** Until this time, a result may answer a question in which this node said that its links were stuck. */
  #stuckAnswersUntilMs = -Infinity;

  constructor(node: NodeContext, links: Links, peers: ComparedPeers, led: () => readonly Judged[]) {
    this.#node = node;
    this.#links = links;
    this.#peers = peers;
    this.#led = led;
  }

  /** Starts the comparison at once. It is called when a link of this node has become poor. */
  watch(): void {
    this.#node.deadlines.set(this, this.#node.clock.monotonicMs());
  }

  received(from: number, message: ProbeMessage): void {
    if (message.kind === 'AskForProbe') this.#probe(from, message);
    // Ignore a result if no values are waiting any more, since the burst that filled the link may have ended during the
    // probe.
    if (message.kind !== 'ProbeResult' || this.#links.waiting.length === 0) return;
    const peers = this.#peersOf(this.#poor);
    // The links deliver again, so the probe may have passed only because a stall of the whole network has ended.
    if (peers.stuck.length === 0 && this.#node.clock.monotonicMs() < this.#stuckAnswersUntilMs) return;
    for (const group of this.#led()) group.outreachedBy([from, ...message.nodeIds], peers);
  }

  /**
   * Handles a peer's report that it reaches `nodeIds` without loss, while its link to this node loses packets. The
   * report says nothing about bandwidth, so it is weighed only against this node's lossy links, and not its full ones.
   */
  steadyLinks(from: number, nodeIds: readonly number[]): void {
    const { lossy } = this.#peers.liveness.links.loss;
    if (!lossy.includes(from)) return;
    for (const group of this.#led())
      group.outreachedBy([from, ...nodeIds], { poor: lossy, stuck: [], mayPass: false });
  }

  /**
   * Collects the peers of these poor links, and adds the peers of lossy links, since one fault can make some links
   * stuck and others lossy.
   */
  #peersOf(links: readonly PoorLink[]): PoorPeers {
    const poor = [
      ...new Set([...links.map(({ nodeId }) => nodeId), ...this.#peers.liveness.links.loss.lossy]),
    ];
    const mayPass = links.every(
      (link) => !link.isStuck && (this.#isDetour(link) || this.#servesImport(link)),
    );
    return { poor, stuck: links.flatMap(({ nodeId, isStuck }) => (isStuck ? nodeId : [])), mayPass };
  }

  /**
   * Asks the other voters to probe their links. It repeats that once per election timeout while a link is poor, so a
   * lost question or answer only costs time.
   */
  onDue(nowMs: number): void {
    if (this.#links.poor.length === 0) return;
    const { electionTimeoutMs } = this.#node.options.tuning;
    this.#node.deadlines.set(this, nowMs + electionTimeoutMs);
    const poor = this.#poor;
    const peers = this.#peersOf(poor);
    const nodeIds = [...new Set(this.#led().flatMap((group) => group.rivals(peers)))];
    const isStuck = nodeIds.length > 0 && nodeIds.every((nodeId) => peers.stuck.includes(nodeId));
    if (isStuck) this.#stuckAnswersUntilMs = nowMs + ANSWER_TIMEOUTS * electionTimeoutMs;
    const measured = Math.ceil(Math.max(1, ...poor.map((link) => 1000 * link.nodeBytesPerMs)));
    const bytesPerSecond = isStuck ? STUCK : measured;
    for (const to of nodeIds) this.#send(to, { kind: 'AskForProbe', bytesPerSecond, nodeIds });
    // If there is no voter to ask, ask each peer behind a stuck link to probe its link to this node. That peer may be
    // the leader. A leader that gets no values sends none, and so would not notice that its side of the link is stuck,
    // too.
    if (nodeIds.length === 0)
      for (const to of peers.stuck)
        this.#send(to, { kind: 'AskForProbe', bytesPerSecond: STUCK, nodeIds: [this.#node.nodeId] });
  }

  /**
   * The poor links that a change of leader could help with. That excludes a link that is filled by this node's own
   * program, whose values would cross it under any leader.
   */
  get #poor(): PoorLink[] {
    return this.#links.poor.filter(
      (link) => link.isStuck || this.#favoursAnother(link) || this.#remoteShare(link) > LARGE_SHARE,
    );
  }

  /** Whether the link looks like a temporary longer route: it is slow but not full, and only since a short time. */
  #isDetour({ isFull, sinceMs }: PoorLink): boolean {
    const { clock, options } = this.#node;
    return !isFull && clock.monotonicMs() - sinceMs < LASTING_TIMEOUTS * options.tuning.electionTimeoutMs;
  }

  /**
   * Whether the link is busy with a harmless bulk import: this node's own program causes most of the load, and its
   * calls succeed. This node does not hear of calls that fail on other nodes. But remote calls overtake an import, so
   * they suffer only if they fill the link by themselves.
   */
  #servesImport(link: PoorLink): boolean {
    const hasFailedCalls = this.#peers.valueSources.failedMs > link.sinceMs;
    return !hasFailedCalls && !this.#favoursAnother(link) && this.#remoteShare(link) < FULL_SHARE;
  }

  #remoteShare({ bytesPerMs }: PoorLink): number {
    return this.#peers.valueSources.remoteBytesPerMs(this.#node.clock.monotonicMs()) / bytesPerMs;
  }

  #favoursAnother({ sinceMs }: PoorLink): boolean {
    return this.#peers.valueSources.favoursAnotherLeader(
      sinceMs - this.#node.options.tuning.electionTimeoutMs,
    );
  }

  #probe(leader: number, { bytesPerSecond, nodeIds }: ProbeMessage & { kind: 'AskForProbe' }): void {
    const { nodeId: self, clock, options } = this.#node;
    const peers = nodeIds.filter((nodeId) => nodeId !== self);
    const isStuck = bytesPerSecond === STUCK;
    const results = isStuck ? this.#resultsForStuck : this.#results;
    const last = results.get(leader);
    if (last !== undefined && clock.monotonicMs() < last.untilMs) return this.#answer(leader, last.nodeIds);
    // A link runs one probe at a time, and the leader will ask again.
    if (isStuck && peers.some((nodeId) => this.#links.at(nodeId)?.isProbing === true)) return;
    const passed: number[] = [];
    const untilMs = clock.monotonicMs() + PROBE_TIMEOUTS * options.tuning.electionTimeoutMs;
    results.set(leader, { nodeIds: passed, untilMs });
    for (const nodeId of peers)
      this.#links.at(nodeId)?.probe((FASTER * bytesPerSecond) / 1000 / peers.length, () => {
        passed.push(nodeId);
        this.#answer(leader, passed);
      });
  }

  /**
   * Tells the leader which links passed the probe. It leaves out peers whose answers are often late here, too. In that
   * case all routes have become longer or the peers are busy, and another leader would not help.
   */
  #answer(leader: number, passed: readonly number[]): void {
    const nodeIds = passed.filter((nodeId) => !this.#peers.liveness.links.roundTrips.isOftenLate(nodeId));
    if (nodeIds.length > 0) this.#send(leader, { kind: 'ProbeResult', nodeIds });
  }

  #send(to: number, message: ProbeMessage): void {
    this.#node.transport.send(to, 'consensus', encodePayload({ kind: 'probe', message }));
  }
}
