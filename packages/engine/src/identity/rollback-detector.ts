/**
 * Remembers the last process and the number of commits of each peer's disk, also across restarts, and recognises a disk
 * that comes with less (docs/internals/protocol.md, "Restored copies of a disk").
 *
 * A peer reports its boot and its durable commits when it connects, and the commits in each heartbeat. Neither number
 * decreases as long as the disk is the same, even after `kill -9` or a power failure, because only what is durable is
 * reported. A disk that reports less is therefore an older copy, and has forgotten votes. So is a disk whose history
 * lacks what was seen, however far its numbers have run on since.
 *
 * The numbers here may be too low but must never be too high. A new boot is written at once, although nothing waits for
 * it. Commits are written now and then with a commit that is made anyway, and when the peer goes down. The latest
 * heartbeat of a process decides: if it reports less than an earlier one, the earlier number was wrong and must not
 * keep the disk out.
 */

import type { PairMessageOf } from '@gaios/master';
import type { Identity } from '@gaios/sm-base';
import { lacks, type Run, type Sighting } from './disk-history.ts';
import type { NodeRecordKeeper } from './node-record.ts';

/**
 * Disks that are remembered, at about 54 bytes each. Each node has one, and some were replaced. The disk that connected
 * longest ago is forgotten first.
 */
const DISKS_MAX = 512;
/** When a disk has this many more commits than were written, the record is added to the next commit. */
const COMMITS_COARSE = 256;
/** How many disks of a peer a greeting names. The one that is bound may not be the last that was tried. */
const SIGHTINGS_MAX = 3;

type Heartbeat = Pick<PairMessageOf<'Heartbeat'>, 'seq' | 'commits'>;

export class RollbackDetector {
  readonly #keeper: NodeRecordKeeper;
  /** The latest heartbeat of each disk's present boot. */
  readonly #seqs = new Map<string, number>();

  constructor(keeper: NodeRecordKeeper) {
    this.#keeper = keeper;
  }

  /** The disks of this node that were met last. */
  sightingsOf(nodeId: number): Sighting[] {
    return [...this.#keeper.disks.values()]
      .filter((disk) => disk.nodeId === nodeId)
      .slice(-SIGHTINGS_MAX)
      .map(({ storageId, boot, startedMs, commits }) => ({ storageId, boot, startedMs, commits }));
  }

  /** Whether a disk of this node is remembered. */
  hasMet(nodeId: number): boolean {
    return this.sightingsOf(nodeId).length > 0;
  }

  /**
   * Returns why a peer is refused as a restored copy, if it is. It is judged by its `runs` if it has told them, and
   * otherwise by its counters. The peer is not remembered here, but by its heartbeats, which arrive only where both
   * sides have let each other in. So a copy that is refused does not replace the evidence against it.
   */
  refuses(peer: Identity, commits: number, runs?: readonly Run[]): string | undefined {
    const seen = this.#keeper.disks.get(peer.storageId);
    if (seen === undefined) return undefined;
    // Heartbeats of the present process may have overtaken its hello, so its history is judged without its commits.
    const isCopy = runs ? lacks(runs, Infinity, seen) : peer.boot < seen.boot || commits < seen.commits;
    // The reason must fit into a close frame: 123 bytes.
    return isCopy
      ? `a restored copy? boot ${peer.boot}, ${commits} commits; seen before: boot ${seen.boot}, ${seen.commits}`
      : undefined;
  }

  /** Handles a heartbeat of a peer that was let in. `startedMs` is from its greeting. */
  heard(peer: Identity, { seq, commits }: Heartbeat, startedMs?: number): void {
    const { storageId, boot } = peer;
    const { disks } = this.#keeper;
    const seen = disks.get(storageId);
    if (seen === undefined || boot > seen.boot) {
      this.#seqs.set(storageId, seq);
      return this.#met(peer, Math.max(commits, seen?.commits ?? 0), startedMs);
    }
    if (boot < seen.boot) return;
    const lastSeq = this.#seqs.get(storageId) ?? seq;
    this.#seqs.set(storageId, Math.max(seq, lastSeq));
    // A lower number counts only if it was sent later. The heartbeat may have been delayed.
    if (commits === seen.commits || (commits < seen.commits && seq <= lastSeq)) return;
    disks.set(storageId, { ...seen, commits, startedMs: seen.startedMs ?? startedMs });
    const further = commits - this.#keeper.writtenCommits(storageId);
    if (further < 0 || further >= COMMITS_COARSE) this.#keeper.change();
  }

  /**
   * The node is down. Its last commits are written with the next commit, since no heartbeat will cause that any more.
   */
  gone(nodeId: number): void {
    for (const disk of this.#keeper.disks.values()) {
      if (disk.nodeId === nodeId && disk.commits > this.#keeper.writtenCommits(disk.storageId))
        this.#keeper.change();
    }
  }

  #met({ nodeId, storageId, boot }: Identity, commits: number, startedMs: number | undefined): void {
    const { disks } = this.#keeper;
    disks.delete(storageId);
    disks.set(storageId, { nodeId, storageId, boot, startedMs, commits });
    const [oldest = ''] = disks.keys();
    if (disks.size > DISKS_MAX) {
      disks.delete(oldest);
      this.#seqs.delete(oldest);
    }
    this.#keeper.write();
  }
}
