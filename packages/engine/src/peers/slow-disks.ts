/**
 * Tracks how long the writes of this node and of its peers take, and decides whether this node should stand aside
 * because of its disk (packages/engine/README.md, "Slow disks"). A node stands aside by sending no heartbeats, so that
 * the others go on without it. That helps only if the others are a quorum of faster disks. If all disks are slow, the
 * groups run at the speed of those disks.
 */

import { mayVote, quorumSystem, votersOf, type Configuration } from '@gaios/core';
import type { Clock, Identity } from '@gaios/sm-base';

/** The writes of this node's log. */
export interface Writes {
  /** When the oldest unfinished write began; undefined: none is under way. */
  readonly underWaySinceMs: number | undefined;
  /** How long a write takes at present. */
  readonly writeMs: number;
  /** How long the last write has taken, however long ago that was. */
  readonly lastMs: number;
}

export interface SlowDisksParts {
  readonly nodeId: number;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly limits: { readonly electionTimeoutMs: number };
  readonly writes: Writes;
  /** The configurations of all groups of this node. */
  readonly configurations: () => readonly Configuration[];
  /** Returns the identity of that node's process, or undefined while the node is down. */
  readonly speaker: (nodeId: number) => Identity | undefined;
  /** Whether a peer that is up reaches that node. */
  readonly isReachedByPeer: (nodeId: number) => boolean;
}

/** A disk counts as faster than another if its writes take at most this share of the other's time. */
const FASTER_SHARE = 1 / 4;
/** A node may stand aside once a write has taken this many election timeouts. */
const SLOW_TIMEOUTS = 1 / 2;
/**
 * A disk hangs once a write has taken this many election timeouts. Its node then stands aside if that helps any group, even if
 * other groups need the node.
 */
const HUNG_TIMEOUTS = 3;
/**
 * How many disk writes an election waits for. The candidate and a voter each write a promise, and each promise may wait
 * behind a write that is under way.
 */
const ELECTION_WRITES = 4;

export class SlowDisks {
  readonly #parts: SlowDisksParts;
  /** The last report of each peer about its disk. A report expires after one election timeout. */
  readonly #reports = new Map<number, { readonly writeMs: number; readonly untilMs: number }>();

  constructor(parts: SlowDisksParts) {
    this.#parts = parts;
  }

  /**
   * Returns the duration of a write that this node reports to a peer in this heartbeat interval, or undefined if no
   * report is due. A slow disk is reported to every peer. A fast disk is reported only to peers whose own disks are
   * slow, since they may still hold an older report that called this disk slow.
   *
   * Invariant: a report is repeated for as long as it matters, so no decision depends on one message.
   */
  reportFor(nodeId: number): number | undefined {
    const { writeMs, lastMs } = this.#parts.writes;
    if (this.#isReportable(writeMs)) return Math.ceil(writeMs);
    const isAwaited = this.#isReportable(this.#writeMs(nodeId)) && !this.#isReportable(lastMs);
    return isAwaited ? Math.max(1, Math.ceil(lastMs)) : undefined;
  }

  heard(nodeId: number, writeMs: number): void {
    const { clock, limits } = this.#parts;
    this.#reports.set(nodeId, { writeMs, untilMs: clock.monotonicMs() + limits.electionTimeoutMs });
  }

  forget(nodeId: number): void {
    this.#reports.delete(nodeId);
  }

  /** Whether this node should send no heartbeats now, so that the others go on without it. */
  get standsAside(): boolean {
    const { writes, clock, limits } = this.#parts;
    const waitedMs = clock.monotonicMs() - (writes.underWaySinceMs ?? Infinity);
    return waitedMs > limits.electionTimeoutMs * SLOW_TIMEOUTS && this.#othersDoBetter(waitedMs);
  }

  /** Whether calls would be served sooner without this node's disk. */
  get isOutrun(): boolean {
    return this.#othersDoBetter(this.#parts.writes.writeMs);
  }

  /** How much longer than usual an election may take, because of the disks of this node and of the peers that are up. */
  get electionDelayMs(): number {
    const up = [...this.#reports.keys()].filter((nodeId) => this.#parts.speaker(nodeId) !== undefined);
    const times = [this.#parts.nodeId, ...up].map((nodeId) => Math.ceil(this.#writeMs(nodeId)));
    return ELECTION_WRITES * Math.max(0, ...times.filter((writeMs) => this.#isReportable(writeMs)));
  }

  /** The nodes whose writes take longer than an election timeout. The list may include this node. */
  get slow(): number[] {
    const { nodeId, limits } = this.#parts;
    return [nodeId, ...this.#reports.keys()]
      .filter((each) => this.#writeMs(each) > limits.electionTimeoutMs)
      .toSorted((a, b) => a - b);
  }

  /** A message for the node's status about each slow disk. */
  get lines(): string[] {
    return this.slow.map(
      (nodeId) =>
        `the disk of node ${nodeId} is slow: a write to its log has taken ${(this.#writeMs(nodeId) / 1000).toFixed(1)} s. Check that disk`,
    );
  }

  /**
   * Whether a write is slow enough to report. Quicker writes need no report, since such a disk counts as faster than
   * any disk that is slow enough to stand aside.
   */
  #isReportable(writeMs: number): boolean {
    return writeMs > this.#parts.limits.electionTimeoutMs * SLOW_TIMEOUTS * FASTER_SHARE;
  }

  /** How long a write of that node takes. For a peer, that is its last report, or 0 if the report had expired by `atMs`. */
  #writeMs(nodeId: number, atMs = this.#parts.clock.monotonicMs()): number {
    if (nodeId === this.#parts.nodeId) return this.#parts.writes.writeMs;
    const report = this.#reports.get(nodeId);
    return report !== undefined && atMs < report.untilMs ? report.writeMs : 0;
  }

  /**
   * Whether the other voters are a quorum of faster disks. A slow peer stops reporting when it is idle, so a report that was
   * valid when this node's write began counts until that write ends, or until the peer reports again.
   */
  #othersDoBetter(ownMs: number): boolean {
    const { nodeId: self, limits, writes, speaker, isReachedByPeer } = this.#parts;
    const hasFasterQuorum = (configuration: Configuration): boolean => {
      const faster = votersOf(configuration).filter((nodeId) => {
        if (nodeId === self || this.#writeMs(nodeId, writes.underWaySinceMs) > ownMs * FASTER_SHARE)
          return false;
        const peer = speaker(nodeId);
        return peer === undefined ? isReachedByPeer(nodeId) : mayVote(configuration, peer);
      });
      return quorumSystem(configuration).isQuorum(new Set(faster));
    };
    const configurations = this.#parts.configurations();
    return ownMs > limits.electionTimeoutMs * HUNG_TIMEOUTS
      ? configurations.some(hasFasterQuorum)
      : configurations.every(hasFasterQuorum);
  }
}
