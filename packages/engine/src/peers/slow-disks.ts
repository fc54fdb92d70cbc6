/**
 * How long the writes of this node and of its peers take, and whether this node should stand aside because of its disk
 * (docs/internals/subsystems.md, "Slow disks"). Standing aside helps only if the others are a quorum of faster disks. If all
 * disks are slow, the groups run at their speed.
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
  /** The process that runs as that node, while it is up. */
  readonly speaker: (nodeId: number) => Identity | undefined;
  /** Whether a peer that is up reaches that node. */
  readonly isReachedByPeer: (nodeId: number) => boolean;
}

/** A disk counts as faster than another if its writes take at most this share of the other's time. */
const FASTER = 1 / 4;
/** A node may stand aside once a write has taken this many election timeouts. */
const SLOW = 1 / 2;
/** After this many, the disk hangs. The node then stands aside for any group that this helps, although others may need it. */
const HUNG = 3;
/** An election waits for this many writes: those of the candidate and of a voter, each behind one that is under way. */
const ELECTION_WRITES = 4;

export class SlowDisks {
  readonly #parts: SlowDisksParts;
  /** What each peer has last said about its disk. It counts for one election timeout. */
  readonly #reports = new Map<number, { readonly writeMs: number; readonly untilMs: number }>();
  #hasReportedSlow = false;

  constructor(parts: SlowDisksParts) {
    this.#parts = parts;
  }

  /** What to tell the peers now: the time of a slow write, or once that of a fast one that follows. */
  nextReport(): number | undefined {
    const { writeMs, lastMs } = this.#parts.writes;
    if (this.#matters(writeMs)) {
      this.#hasReportedSlow = true;
      return Math.ceil(writeMs);
    }
    if (!this.#hasReportedSlow || this.#matters(lastMs)) return undefined;
    this.#hasReportedSlow = false;
    return Math.max(1, Math.ceil(lastMs));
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
    return waitedMs > limits.electionTimeoutMs * SLOW && this.#othersDoBetter(waitedMs);
  }

  /** Whether calls would be served sooner without this node's disk. */
  get isOutrun(): boolean {
    return this.#othersDoBetter(this.#parts.writes.writeMs);
  }

  /** How much longer than usual an election may take, because of the disks of this node and of the peers that are up. */
  get electionDelayMs(): number {
    const up = [...this.#reports.keys()].filter((nodeId) => this.#parts.speaker(nodeId) !== undefined);
    const times = [this.#parts.nodeId, ...up].map((nodeId) => Math.ceil(this.#writeMs(nodeId)));
    return ELECTION_WRITES * Math.max(0, ...times.filter((writeMs) => this.#matters(writeMs)));
  }

  /** The nodes whose writes take longer than an election timeout. This node may be one. */
  get slow(): number[] {
    const { nodeId, limits } = this.#parts;
    return [nodeId, ...this.#reports.keys()]
      .filter((each) => this.#writeMs(each) > limits.electionTimeoutMs)
      .toSorted((a, b) => a - b);
  }

  /** Messages for people. */
  get lines(): string[] {
    return this.slow.map(
      (nodeId) =>
        `the disk of node ${nodeId} is slow: a write to its log has taken ${(this.#writeMs(nodeId) / 1000).toFixed(1)} s. Check that disk`,
    );
  }

  /** Whether such a write is slow enough to report. A faster disk counts as fast beside any that may stand aside. */
  #matters(writeMs: number): boolean {
    return writeMs > this.#parts.limits.electionTimeoutMs * SLOW * FASTER;
  }

  /** For a peer: its last report, if that still counted at `atMs`. */
  #writeMs(nodeId: number, atMs = this.#parts.clock.monotonicMs()): number {
    if (nodeId === this.#parts.nodeId) return this.#parts.writes.writeMs;
    const report = this.#reports.get(nodeId);
    return report !== undefined && atMs < report.untilMs ? report.writeMs : 0;
  }

  /** A peer that falls silent about its disk during this node's write is only idle, so its last report stands. */
  #othersDoBetter(ownMs: number): boolean {
    const { nodeId: self, limits, writes, speaker, isReachedByPeer } = this.#parts;
    const hasFasterQuorum = (configuration: Configuration): boolean => {
      const faster = votersOf(configuration).filter((nodeId) => {
        if (nodeId === self || this.#writeMs(nodeId, writes.underWaySinceMs) > ownMs * FASTER) return false;
        const peer = speaker(nodeId);
        return peer === undefined ? isReachedByPeer(nodeId) : mayVote(configuration, peer);
      });
      return quorumSystem(configuration).isQuorum(new Set(faster));
    };
    const configurations = this.#parts.configurations();
    return ownMs > limits.electionTimeoutMs * HUNG
      ? configurations.some(hasFasterQuorum)
      : configurations.every(hasFasterQuorum);
  }
}
