/**
 * Finds out whether other voters would do better than a leader whose links are full or slow (docs/internals/subsystems.md, "Poor links").
 * Heartbeats pass such links, so they prove too little. And the links between followers are idle, so nobody knows their rates.
 * So the leader tells its voters how much it gets delivered, and they try to deliver more than that to each other.
 *
 * Invariant: a leader gives up only on proof that a quorum without it is faster. Where all links are alike, the leaders stay.
 * Silence proves nothing, since a peer may run a release that does not know the question.
 */

import { encodePayload, type PeerPayload } from '@gaios/proto';
import type { NodeContext } from '../context/node-context.ts';
import type { Links, PoorLink } from '../links/links.ts';
import type { ClientUrls } from './client-urls.ts';
import type { PeerLiveness } from './liveness.ts';
import type { Due } from '../util/deadlines.ts';

type ProbeMessage = Extract<PeerPayload, { kind: 'probe' }>['message'];

/** A group that this node leads. `poor`: the peers to which this node has a poor link. */
export interface Judged {
  /** The voters that could go on without this node, if this node needs a poor link for its quorum. */
  rivals(poor: readonly number[]): readonly number[];
  /** The first of these nodes has good links to the others. */
  outreachedBy(nodeIds: readonly number[], poor: readonly number[]): void;
}

export interface ComparedPeers {
  readonly clientUrls: Pick<ClientUrls, 'servesClients'>;
  readonly liveness: Pick<PeerLiveness, 'roundTrips'>;
}

/** A voter must deliver this many times as much as the leader. */
const FASTER = 1.5;
/** For this many election timeouts, a voter answers a leader from its last probes, and starts no new ones. */
const PROBE_TIMEOUTS = 15;

export class LinkComparison implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #links: Links;
  readonly #peers: ComparedPeers;
  readonly #led: () => readonly Judged[];
  /** For each leader that has asked: the peers to which a probe has passed. */
  readonly #results = new Map<number, { readonly nodeIds: number[]; readonly untilMs: number }>();
  #forwardedMs = -Infinity;

  constructor(node: NodeContext, links: Links, peers: ComparedPeers, led: () => readonly Judged[]) {
    this.#node = node;
    this.#links = links;
    this.#peers = peers;
    this.#led = led;
  }

  /** A link of this node has become poor. */
  watch(): void {
    this.#node.deadlines.set(this, this.#node.clock.monotonicMs());
  }

  /** A peer has forwarded a call to this node. */
  forwarded(): void {
    this.#forwardedMs = this.#node.clock.monotonicMs();
  }

  received(from: number, message: ProbeMessage): void {
    if (message.kind === 'AskForProbe') this.#probe(from, message);
    // A burst may have ended during the probe.
    if (message.kind !== 'ProbeResult' || !this.#links.isWaiting) return;
    const poor = this.#poor.map(({ nodeId }) => nodeId);
    for (const group of this.#led()) group.outreachedBy([from, ...message.nodeIds], poor);
  }

  /** Asks once in an election timeout while a link is poor, so a lost question or answer only costs time. */
  onDue(nowMs: number): void {
    if (this.#links.poor.length === 0) return;
    this.#node.deadlines.set(this, nowMs + this.#node.options.tuning.electionTimeoutMs);
    const poor = this.#poor;
    const poorIds = poor.map(({ nodeId }) => nodeId);
    const nodeIds = [...new Set(this.#led().flatMap((group) => group.rivals(poorIds)))];
    const bytesPerSecond = Math.ceil(1000 * Math.max(0, ...poor.map((link) => link.nodeBytesPerMs)));
    for (const to of nodeIds) this.#send(to, { kind: 'AskForProbe', bytesPerSecond, nodeIds });
  }

  /**
   * The poor links that another leader would avoid. The values of this node's own program must cross its links whoever leads,
   * and another leader would only have them sent again. Clients and the callers on other nodes follow the leader.
   */
  get #poor(): PoorLink[] {
    const { electionTimeoutMs } = this.#node.options.tuning;
    return this.#links.poor.filter(
      ({ isStuck, sinceMs }) =>
        isStuck || this.#peers.clientUrls.servesClients || this.#forwardedMs > sinceMs - electionTimeoutMs,
    );
  }

  #probe(leader: number, { bytesPerSecond, nodeIds }: ProbeMessage & { kind: 'AskForProbe' }): void {
    const { nodeId: self, clock, options } = this.#node;
    const last = this.#results.get(leader);
    if (last !== undefined && clock.monotonicMs() < last.untilMs) return this.#answer(leader, last.nodeIds);
    const passed: number[] = [];
    const untilMs = clock.monotonicMs() + PROBE_TIMEOUTS * options.tuning.electionTimeoutMs;
    this.#results.set(leader, { nodeIds: passed, untilMs });
    const peers = nodeIds.filter((nodeId) => nodeId !== self);
    for (const nodeId of peers)
      this.#links.at(nodeId)?.probe((FASTER * bytesPerSecond) / 1000 / peers.length, () => {
        passed.push(nodeId);
        this.#answer(leader, passed);
      });
  }

  /** If answers are late here, too, then all routes have become longer or the peers are busy, and no other leader would help. */
  #answer(leader: number, passed: readonly number[]): void {
    const nodeIds = passed.filter((nodeId) => !this.#peers.liveness.roundTrips.isOftenLate(nodeId));
    if (nodeIds.length > 0) this.#send(leader, { kind: 'ProbeResult', nodeIds });
  }

  #send(to: number, message: ProbeMessage): void {
    this.#node.transport.send(to, 'consensus', encodePayload({ kind: 'probe', message }));
  }
}
