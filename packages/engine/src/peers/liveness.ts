/**
 * Exchanges heartbeats with each peer, and tracks whether the peer is up. The heartbeats also carry *support*, on which
 * the leases of leaders rest (docs/internals/protocol.md, "Leases"). This works per node, so ten thousand idle groups
 * cost no more than one. The class `Support` (packages/master) decides which support is granted and relied on. This
 * file gives it messages, timers and clock readings, and takes each reading at the moment it is needed.
 *
 * A peer is up while there is a connection to it and this node supports it: this node hears the peer, and the peer
 * shows that it hears this node. The messages of flow control show that too, so a peer whose data keeps arriving stays
 * up.
 *
 * A node sends no heartbeats after a storage error, nor while it stands aside because its disk is slow (slow-disks.ts).
 * After a pause of this process, the node first receives the messages that have waited, and only then withdraws support
 * from any peer (pauses.ts).
 */

import type { Clock, Identity, Transport } from '@gaios/sm-base';
import {
  Support,
  type NodeRecord,
  type PairMessage,
  type PairMessageOf,
  type PairSend,
  type SupportEvent,
} from '@gaios/master';
import { CLUSTER_VERSION } from '@gaios/sm-base/internal';
import { encodePayload } from '@gaios/proto';
import { SLEEP_SLACK_MS } from '../api/limits.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';
import type { Absences } from './absences.ts';
import { ClusterClock, type ClusterClockLimits } from './cluster-clock.ts';
import { PeerClocks, type ClockReading, type Side } from './peer-clocks.ts';
import { SeenTime } from './seen-time.ts';
import { SlowDisks, type SlowDisksParts } from './slow-disks.ts';
import type { Telemetry } from '../api/telemetry.ts';
import { LinkQuality } from '../links/link-quality.ts';
import { HashReports } from './hash-reports.ts';
import { Pauses } from './pauses.ts';

export interface LivenessLimits extends ClusterClockLimits {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
}

export interface PeerLivenessParts extends Pick<SlowDisksParts, 'writes' | 'configurations'> {
  readonly self: Identity;
  readonly clock: Clock;
  readonly deadlines: Deadlines;
  readonly transport: Transport;
  readonly telemetry: Telemetry;
  readonly limits: LivenessLimits;
  readonly absences: Pick<Absences, 'announcedStop' | 'down'>;
  /** Called once per heartbeat interval. */
  readonly tick: (nowMs: number) => void;
  /** The stored record of the support that was granted in the past. */
  readonly record: NodeRecord;
  /** Stores the record, then calls `stored`. */
  readonly store: (record: Uint8Array, stored: () => void) => void;
  /**
   * Returns the number of durable commits on this node's disk, which this node reports in its heartbeats. The next
   * callback, `heartbeat`, receives the same report from each peer.
   */
  readonly commits: () => number;
  readonly heartbeat: (peer: Identity, message: PairMessageOf<'Heartbeat'>) => void;
  readonly refusalBy: (nodeId: number) => string | undefined;
  /** Returns the voters of all groups of this node, without duplicates. */
  readonly voters: () => Side;
  /** Whether large values are on their way to that peer. */
  readonly isSendingBulk: (nodeId: number) => boolean;
  readonly up: (peer: Identity) => void;
  readonly down: (nodeId: number) => void;
  /** Called when a peer's support for this node has begun or lapsed. */
  readonly supportChanged: (nodeId: number) => void;
  /**
   * Called when this node or a peer has changed which nodes it supports. Other nodes may then be able to become leader.
   */
  readonly supportersChanged: () => void;
}

interface Peer {
  readonly nodeId: number;
  /** The process at the other end of the connection. */
  identity: Identity | undefined;
  up: boolean;
  /** Whether a message has arrived over this connection. */
  heard: boolean;
  /** Whether this node has sent the one extra heartbeat that follows the peer's first answer without support. */
  greeted: boolean;
  /** The last heartbeat over this connection. It tells what the peer's release can do. */
  lastHeartbeat?: PairMessageOf<'Heartbeat'>;
  /**
   * The peer's SQLite version, from its last heartbeat over any connection. It is 0 if that heartbeat named no version.
   */
  sqliteVersion?: number;
  /** When `dataArrived` was last called for this peer. */
  dataMs?: number;
}

/**
 * Turns a wall-clock time into a positive integer for a heartbeat. Peers would refuse a heartbeat with a time before
 * 1970, and a wrong clock must not cost a node its support.
 */
const sendable = (ms: number): number => Math.max(1, Math.floor(ms));

/** SQLite's own number for a version: 3_045_001 for 3.45.1. */
export const sqliteVersionNumber = (version: string | undefined): number | undefined =>
  version?.split('.', 3).reduce((number, part) => number * 1_000 + Number(part), 0);

export class PeerLiveness implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly support: Support;
  readonly clocks: PeerClocks;
  readonly clusterClock: ClusterClock;
  readonly seen: SeenTime;
  readonly pauses: Pauses;
  readonly links: LinkQuality;
  readonly disks: SlowDisks;
  readonly hashes = new HashReports(() => this.#beat(this.nodeIds));
  /** This node's version of SQLite, as heartbeats name it. */
  sqliteVersion: number | undefined = undefined;
  readonly #parts: PeerLivenessParts;
  readonly #peers = new Map<number, Peer>();
  #beatMs = 0;
  #silent = false;
  #onCleanStop: (() => void) | undefined;

  constructor(parts: PeerLivenessParts) {
    const { clock, limits, self, record } = parts;
    this.#parts = parts;
    this.links = new LinkQuality(parts);
    this.pauses = new Pauses(parts);
    this.support = new Support({
      self,
      durationMs: limits.electionTimeoutMs,
      driftPpm: limits.maxClockDriftPpm,
      slackMs: clock.uptimeMs === undefined ? 0 : SLEEP_SLACK_MS,
      record,
      startMs: this.pauses.lastSeenMs,
    });
    this.clocks = new PeerClocks({ nodeId: self.nodeId, ageMaxMs: limits.electionTimeoutMs });
    this.clusterClock = new ClusterClock(this.clocks, limits);
    this.seen = new SeenTime({ clock, clocks: this.clocks, clusterClock: this.clusterClock, limits });
    this.disks = new SlowDisks({
      ...parts,
      nodeId: self.nodeId,
      speaker: (nodeId) => this.speaker(nodeId),
      isReachedByPeer: (nodeId) => this.isReachedByPeer(nodeId),
    });
  }

  /**
   * Sets the nodes to exchange heartbeats with. A node that is no longer among them is down, and its support runs out.
   */
  setPeers(nodeIds: readonly number[]): void {
    for (const nodeId of nodeIds) {
      if (this.#peers.has(nodeId)) continue;
      this.#peers.set(nodeId, { nodeId, identity: undefined, up: false, heard: false, greeted: false });
    }
    for (const peer of this.#peers.values()) {
      if (nodeIds.includes(peer.nodeId)) continue;
      this.#peers.delete(peer.nodeId);
      this.links.roundTrips.forget(peer.nodeId);
      this.links.loss.forget(peer.nodeId);
      this.disks.forget(peer.nodeId);
      this.#down(peer, 'it is no longer a member', true);
    }
  }

  get nodeIds(): number[] {
    return [...this.#peers.keys()];
  }

  /** Whether this node keeps a link to the given node, or tries to. */
  isPeer(nodeId: number): boolean {
    return this.#peers.has(nodeId);
  }

  /** After a pause of this process, no support is withdrawn before this time. See `Pauses`. */
  get graceUntilMs(): number {
    return this.pauses.graceUntilMs;
  }

  /** Returns the identity of the process that runs as the given node, or undefined if the node is not up. */
  speaker(nodeId: number): Identity | undefined {
    const peer = this.#peers.get(nodeId);
    return peer?.up === true ? peer.identity : undefined;
  }

  /** The last heartbeat of that node, while it is up. */
  heartbeatOf(nodeId: number): PairMessageOf<'Heartbeat'> | undefined {
    return this.isUp(nodeId) ? this.#peers.get(nodeId)?.lastHeartbeat : undefined;
  }

  /** The newest wire version of that node, while it is connected and has sent a heartbeat. */
  wireVersionOf(nodeId: number): number | undefined {
    const { identity, lastHeartbeat } = this.#peers.get(nodeId) ?? {};
    return identity && lastHeartbeat && (lastHeartbeat.wireVersion ?? 1);
  }

  /**
   * Whether the given node had the same SQLite version as this node at its last heartbeat. The answer is also true if
   * either node names no version. It is undefined if no heartbeat has come from that node.
   */
  hasSameSqlite(nodeId: number): boolean | undefined {
    const own = this.sqliteVersion;
    if (own === undefined || nodeId === this.#parts.self.nodeId) return true;
    const version = this.#peers.get(nodeId)?.sqliteVersion;
    return version === undefined ? undefined : version === own || version === 0;
  }

  isUp(nodeId: number): boolean {
    return this.#peers.get(nodeId)?.up ?? false;
  }

  /** Whether some peer that is up reports that it reaches the given node. */
  isReachedByPeer(nodeId: number): boolean {
    const nowMs = this.#parts.clock.monotonicMs();
    return this.nodeIds.some((peer) => this.isUp(peer) && this.support.supports(peer, nodeId, nowMs));
  }

  /** Why a peer refuses the connection, if it does. Such a peer runs, but does not count as up. */
  refusalBy(nodeId: number): string | undefined {
    return this.#parts.refusalBy(nodeId);
  }

  /**
   * Whether the node `nodeId` is known not to support `leader`. For this node itself, the answer comes from its own
   * table of support. For a peer, it comes from the peer's last heartbeat.
   */
  isFreeOf(nodeId: number, leader: number): boolean {
    const { self, clock } = this.#parts;
    if (nodeId === self.nodeId) return !this.support.supported.includes(leader);
    return this.support.supports(nodeId, leader, clock.monotonicMs()) === false;
  }

  /**
   * Estimates how far the peer's wall clock is ahead, assuming that its heartbeat took half a round trip to arrive.
   * Only the metrics use this.
   */
  clockOffsetMs(nodeId: number): number | undefined {
    const aheadMs = this.clocks.aheadMs(nodeId, this.#read());
    const roundTripMs = this.links.roundTrips.lastMs(nodeId);
    return aheadMs === undefined || roundTripMs === undefined ? undefined : aheadMs + roundTripMs / 2;
  }

  /** Whether the computer was suspended, and `#noticeSleep` has not handled that yet. */
  get hasSlept(): boolean {
    return this.pauses.hasSlept;
  }

  /**
   * Reads the monotonic clock for checking a lease. If the computer was suspended, this first drops all support that
   * this node relied on.
   */
  leaseReading(): number {
    this.#noticeSleep();
    this.#settle();
    return this.#parts.clock.monotonicMs();
  }

  start(): void {
    this.pauses.lastSeenMs = this.#parts.clock.monotonicMs();
    this.#settle();
    this.onDue(this.pauses.lastSeenMs);
  }

  /** Stops sending heartbeats, for example because the storage has failed. The peers then see this node as down. */
  silence(): void {
    this.#silent = true;
  }

  stop(): void {
    this.#silent = true;
    this.#parts.deadlines.remove(this);
  }

  /**
   * Withdraws this node's support from all peers. Resolves when no peer relies on that support any more and the disk
   * records this, so that the next start need not wait for old support to expire.
   */
  stopCleanly(): Promise<void> {
    if (this.#silent) return Promise.resolve();
    const ended = new Promise<void>((resolve) => {
      this.#onCleanStop = resolve;
    });
    this.support.stop(this.#parts.clock.monotonicMs());
    this.#settle();
    return ended;
  }

  connected(identity: Identity): void {
    const peer = this.#peers.get(identity.nodeId);
    if (peer === undefined) return;
    const { identity: known } = peer;
    if (known !== undefined && (known.boot !== identity.boot || known.storageId !== identity.storageId)) {
      this.#down(peer, 'it was restarted');
    }
    Object.assign(peer, { identity, heard: false, greeted: false, lastHeartbeat: undefined });
    this.#beat([identity.nodeId]);
  }

  disconnected(nodeId: number, reason: string, isDeliberate = false): void {
    const peer = this.#peers.get(nodeId);
    if (peer === undefined) return;
    peer.identity = undefined;
    this.links.loss.forget(nodeId);
    this.disks.forget(nodeId);
    this.#down(peer, reason, isDeliberate);
  }

  received(from: Identity, message: PairMessage): void {
    const peer = this.#peers.get(from.nodeId);
    const { identity } = peer ?? {};
    if (peer === undefined || identity?.boot !== from.boot || identity.storageId !== from.storageId) return;
    const isFirst = !peer.heard;
    peer.heard = true;
    const readingMs = this.#parts.clock.monotonicMs();
    this.support.receive(from, message, readingMs);
    if (message.kind === 'DropSupport') this.#parts.absences.announcedStop(from);
    if (message.kind === 'HeartbeatAnswer' && message.boot === this.#parts.self.boot) {
      this.links.roundTrips.answered(from.nodeId, message.seq, readingMs);
      this.links.loss.answered(from.nodeId);
    }
    if (message.kind === 'Heartbeat') {
      peer.lastHeartbeat = message;
      peer.sqliteVersion = message.sqliteVersion ?? 0;
      const answeredMs = this.support.answeredMs(from, message.seq);
      this.clocks.heard(from.nodeId, message, { answeredMs, atMs: readingMs });
      this.#parts.heartbeat(from, message);
    }
    this.#settle();
    // After the peer's first message, and after its first answer without support, send a heartbeat at once. The two
    // nodes then support each other after two round trips instead of two heartbeat intervals.
    const isUnsupported = message.kind === 'HeartbeatAnswer' && message.epoch === 0;
    if (isFirst || (isUnsupported && !peer.greeted)) {
      if (isUnsupported) peer.greeted = true;
      this.#beat([peer.nodeId]);
    }
    this.#refresh(peer);
  }

  /** Whether this node sends heartbeats at present. */
  get isBeating(): boolean {
    return !this.#silent && !this.disks.standsAside;
  }

  /**
   * Prolongs the support for a peer from which data or an acknowledgement has arrived. Call this only for a peer that
   * still sends heartbeats. If its heartbeats are late although data arrives, the link is only busy.
   */
  dataArrived(from: Identity): void {
    const peer = this.#peers.get(from.nodeId);
    if (peer?.up !== true) return;
    peer.dataMs = this.#parts.clock.monotonicMs();
    this.support.prolong(from, peer.dataMs);
    this.links.loss.answered(from.nodeId);
  }

  /** Whether the peer's support has run out for lack of timely answers, although data keeps passing the link. */
  isCongested(nodeId: number): boolean {
    const nowMs = this.#parts.clock.monotonicMs();
    const { dataMs = -Infinity } = this.#peers.get(nodeId) ?? {};
    if (nowMs - dataMs > this.#parts.limits.electionTimeoutMs || !this.isUp(nodeId) || !this.isBeating)
      return false;
    return nowMs >= (this.support.held(nodeId)?.untilMs ?? Infinity);
  }

  /** Sends heartbeats every interval, and handles what expires in between. */
  onDue(nowMs: number): void {
    const { limits, clock, deadlines, telemetry } = this.#parts;
    this.pauses.observe(nowMs);
    this.#noticeSleep();
    if (nowMs >= this.#beatMs) {
      if (this.#beatMs > 0)
        telemetry.observe('gaios_event_loop_delay_seconds', (nowMs - this.#beatMs) / 1000);
      this.links.review(this, nowMs - this.#beatMs);
      this.#beatMs = nowMs + limits.heartbeatIntervalMs;
      this.clusterClock.update(this.#parts.voters(), this.#read());
      this.seen.review(this.#read());
      this.#beat([...this.#peers.keys()]);
      this.#reportDisk();
      this.#parts.tick(nowMs);
    }
    const isInGrace = nowMs < this.graceUntilMs;
    if (!isInGrace) this.support.tick(clock.monotonicMs());
    this.#settle();
    const expiresMs = isInGrace ? this.graceUntilMs : this.support.deadlineMs;
    deadlines.set(this, Math.max(nowMs + 1, Math.min(this.#beatMs, expiresMs)));
  }

  #beat(nodeIds: readonly number[]): void {
    const connected = nodeIds.filter((nodeId) => this.#peers.get(nodeId)?.identity !== undefined);
    const readingMs = this.#parts.clock.monotonicMs();
    if (connected.length === 0 || !this.isBeating) return;
    const own = this.#read();
    const agreedMs = this.hasSlept ? undefined : this.clusterClock.agreedMs(own);
    const agreed = agreedMs === undefined ? undefined : sendable(agreedMs);
    this.support.beat(connected, readingMs, this.#parts.commits(), sendable(own.wallMs), agreed);
    this.#settle();
  }

  #read(): ClockReading {
    const { clock } = this.#parts;
    return { nowMs: clock.monotonicMs(), wallMs: clock.wallMs() };
  }

  /**
   * Reports a slow disk to the peers. A node does this even after it has stopped its heartbeats because of that disk,
   * so that its peers can tell why it is down.
   */
  #reportDisk(): void {
    if (this.#silent) return;
    for (const { nodeId, identity } of this.#peers.values()) {
      const writeMs = this.disks.reportFor(nodeId);
      if (writeMs === undefined || identity === undefined) continue;
      const payload = encodePayload({ kind: 'disk', message: { kind: 'SlowDisk', writeMs } });
      this.#parts.transport.sendUrgent(nodeId, payload);
    }
  }

  #noticeSleep(): void {
    if (!this.pauses.takeSleep()) return;
    this.support.suspended();
    this.clocks.clear(this.#parts.clock.monotonicMs());
    this.clusterClock.clear();
  }

  /**
   * Performs the pending effects of `Support`: sends its messages, stores its record, and handles its events. `Support`
   * has updated its table by then, so an epoch always advances before any group acts on the change.
   */
  #settle(): void {
    const { sends, events, record } = this.support.take();
    for (const send of sends) this.#send(send);
    if (record !== undefined) {
      this.#parts.store(record, () => {
        this.support.persisted();
        this.#settle();
      });
    }
    for (const event of events) this.#handleEvent(event);
  }

  #send({ to, message }: PairSend): void {
    if (message.kind === 'Heartbeat')
      this.links.roundTrips.sent(to, message.seq, this.#parts.clock.monotonicMs());
    const own = {
      wireVersion: CLUSTER_VERSION,
      flowVersion: 1,
      ...this.hashes.fields,
      sqliteVersion: this.sqliteVersion,
    };
    const sent = message.kind === 'Heartbeat' ? { ...own, ...message } : message;
    this.#parts.transport.sendUrgent(to, encodePayload({ kind: 'pair', message: sent }));
  }

  #handleEvent(event: SupportEvent): void {
    const { supportChanged, supportersChanged } = this.#parts;
    if (event.kind === 'stoppedCleanly') return this.#onCleanStop?.();
    if (event.kind === 'held' || event.kind === 'lapsed') return supportChanged(event.nodeId);
    const peer = this.#peers.get(event.nodeId);
    if (event.kind === 'withdrawn' && peer !== undefined) {
      this.#down(peer, this.#whyWithdrawn(event));
    }
    if (event.kind === 'granted' && peer !== undefined) this.#refresh(peer);
    supportersChanged();
  }

  #whyWithdrawn({ nodeId, why }: SupportEvent & { readonly kind: 'withdrawn' }): string {
    if (why === 'dropped') return 'this node is stopping';
    if (why === 'restarted') return 'it was restarted';
    if (this.disks.slow.includes(nodeId)) return 'its disk is slow, so it has stopped sending heartbeats';
    return `it did not hear from this node, or this node did not hear from it, for ${this.#parts.limits.electionTimeoutMs} ms`;
  }

  #refresh(peer: Peer): void {
    const { identity, lastHeartbeat } = peer;
    if (
      peer.up ||
      lastHeartbeat === undefined ||
      identity === undefined ||
      this.support.granted(identity) === 0
    )
      return;
    peer.up = true;
    this.#parts.telemetry.emit('peerUp', { peer: identity });
    this.#parts.up(identity);
  }

  #down(peer: Peer, reason: string, isDeliberate = false): void {
    if (!peer.up) return;
    peer.up = false;
    const isRoutine = this.#parts.absences.down(peer.nodeId, reason, isDeliberate);
    this.#parts.telemetry.emit('peerDown', { nodeId: peer.nodeId, reason }, isRoutine);
    this.#parts.down(peer.nodeId);
  }
}
