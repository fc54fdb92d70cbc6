/**
 * Detects peers whose disk was rolled back (docs/internals/protocol.md, "Restored copies of a disk"). It remembers the
 * last process and the number of commits of each peer's disk, also across restarts, and refuses a disk that reports
 * less.
 *
 * A peer reports its boot number and its durable commits when it connects, and the commits in each heartbeat. Neither
 * number decreases as long as the disk is the same, even after `kill -9` or a power failure, because only what is
 * durable is reported. A disk that reports less is therefore an older copy, and has forgotten votes. The same holds for
 * a disk whose history lacks what was seen of it, however high its numbers have grown since.
 *
 * The remembered numbers may be too low, but must never be too high. A new boot number is written at once, although
 * nothing waits for that write. The commits are written now and then, and when the peer goes down, as part of a commit
 * that this node makes anyway. The latest heartbeat of a process decides: if it reports less than an earlier heartbeat,
 * the earlier number was wrong, and must not lock the disk out.
 */

import type { PairMessageOf } from '@gaios/master';
import type { Identity } from '@gaios/sm-base';
import { lacks, type Run, type Sighting } from './disk-history.ts';
import type { NodeRecordKeeper } from './node-record.ts';

/**
 * The most disks that are remembered, at about 54 bytes each. They include the present disk of each node, and replaced
 * disks. The disk that connected longest ago is forgotten first.
 */
const DISKS_MAX = 512;
/** When a disk has this many more commits than were written, the record is added to the next commit. */
const COMMITS_COARSE = 256;
/**
 * The most disks of one peer that a greeting lists. One is not enough, since the peer's bound disk may not be the last
 * disk with which it connected.
 */
const SIGHTINGS_MAX = 3;

type Heartbeat = Pick<PairMessageOf<'Heartbeat'>, 'seq' | 'commits'>;

export class RollbackDetector {
  readonly #keeper: NodeRecordKeeper;
  /** By disk: the highest sequence number of a heartbeat from the disk's present boot. */
  readonly #seqs = new Map<string, number>();

  constructor(keeper: NodeRecordKeeper) {
    this.#keeper = keeper;
  }

  /** Returns what this node has seen of the most recent disks of the peer `nodeId`. */
  sightingsOf(nodeId: number): Sighting[] {
    return [...this.#keeper.disks.values()]
      .filter((disk) => disk.nodeId === nodeId)
      .slice(-SIGHTINGS_MAX)
      .map(({ storageId, boot, startedMs, commits }) => ({ storageId, boot, startedMs, commits }));
  }

  /** Whether any disk of the peer `nodeId` is remembered. */
  hasMet(nodeId: number): boolean {
    return this.sightingsOf(nodeId).length > 0;
  }

  /**
   * Returns why a peer is refused as a restored copy, if it is. The peer is judged by its `runs` if it has sent them,
   * and otherwise by its counters. This method records nothing. Only heartbeats update the record, and they arrive only
   * after both sides have accepted each other. So a refused copy cannot overwrite the evidence against it.
   */
  refuses(peer: Identity, commits: number, runs?: readonly Run[]): string | undefined {
    const seen = this.#keeper.disks.get(peer.storageId);
    if (seen === undefined) return undefined;
    // If the peer has sent its runs, ignore the commits in its handshake (hence Infinity). Heartbeats of the same
    // process may have overtaken the handshake, and reported more.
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
    // Accept a lower number only from a heartbeat that was sent later. An earlier heartbeat may merely have been
    // delayed.
    if (commits === seen.commits || (commits < seen.commits && seq <= lastSeq)) return;
    disks.set(storageId, { ...seen, commits, startedMs: seen.startedMs ?? startedMs });
    const further = commits - this.#keeper.writtenCommits(storageId);
    if (further < 0 || further >= COMMITS_COARSE) this.#keeper.change();
  }

  /**
   * Handles a peer that has gone down. Its last number of commits is stored with the next commit, since no further
   * heartbeat will trigger that.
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
