/**
 * Remembers the boot and the number of commits of each peer's disk, also across restarts, and refuses a disk that comes
 * with less (docs/internals/protocol.md, "Restored copies of a disk").
 *
 * A peer reports its boot and its durable commits when it connects, and the commits in each heartbeat. Neither number
 * decreases as long as the disk is the same, even after `kill -9` or a power failure, because only what is durable is
 * reported. A disk that reports less is therefore an older copy, and has forgotten votes.
 *
 * Such a copy does not catch up by itself. Openings of the store do not count as commits, and a process that all peers
 * refuse makes none. A node that reaches no other node deletes no log of a group that needs the others (`Support`,
 * `GroupCleaning`). The exception is a node that is the only voter of some group: that group goes on committing, so a
 * copy of such a disk may be let in after a while.
 *
 * The numbers here may be too low but must never be too high. A new boot is written at once, although nothing waits for
 * it. Commits are written now and then with a commit that is made anyway, and when the peer goes down. The latest
 * heartbeat of a process decides: if it reports less than an earlier one, the earlier number was wrong and must not
 * keep the disk out.
 */

import type { Identity } from '@gaios/sm-base';
import {
  decodeNodeRecord,
  encodeNodeRecord,
  type NodeRecord,
  type PairMessageOf,
  type SeenDisk,
} from '@gaios/master';
import type { Telemetry } from '../api/telemetry.ts';

/** Stores the node record, then calls back. */
type StoreRecord = (record: Uint8Array, stored: () => void) => void;

/**
 * Disks that are remembered, at 40 bytes each. Each node has one, and some were replaced. The disk that connected
 * longest ago is forgotten first.
 */
const DISKS_MAX = 512;
/** When a disk has this many more commits than were written, the record is added to the next commit. */
const COMMITS_COARSE = 256;

export class RollbackDetector {
  readonly #telemetry: Pick<Telemetry, 'emit'>;
  readonly #store: StoreRecord;
  /** The last record that `Support` wanted to store. */
  #support: NodeRecord;
  /** The disks of peers that this node has met, by storageId, in the order in which it met them. */
  readonly #disks = new Map<string, SeenDisk>();
  /** The latest heartbeat of each disk's present boot. */
  readonly #seqs = new Map<string, number>();
  /** The commits of each disk as they were last written. */
  readonly #written = new Map<string, number>();
  /** Whether the record should be added to the next commit. */
  #isDue = false;
  readonly #refusals = new Map<number, string>();

  constructor(telemetry: Pick<Telemetry, 'emit'>, record: NodeRecord, store: StoreRecord) {
    this.#telemetry = telemetry;
    this.#store = store;
    this.#support = record;
    for (const disk of record.disks ?? []) {
      this.#disks.set(disk.storageId, disk);
      this.#written.set(disk.storageId, disk.commits);
    }
  }

  /** Peers that are not let in, for people. */
  get lines(): readonly string[] {
    return [...this.#refusals].map(([nodeId, reason]) => `node ${nodeId} is refused here: ${reason}`);
  }

  /** Whether a disk of this node is remembered. */
  hasMet(nodeId: number): boolean {
    return [...this.#disks.values()].some((disk) => disk.nodeId === nodeId);
  }

  /**
   * Returns why a peer is refused as a restored copy, if it is. Called before a connection is made. It does not
   * remember the peer, since that would be a commit. Peers are remembered by their heartbeats, which arrive only where
   * both sides have let each other in. So a copy that is refused everywhere makes no commit that would let it look
   * newer than it is.
   */
  refuses(peer: Identity, commits: number): string | undefined {
    const seen = this.#disks.get(peer.storageId);
    if (seen !== undefined && (peer.boot < seen.boot || commits < seen.commits)) {
      // The reason must fit into a close frame: 123 bytes.
      const reason = `a restored copy? boot ${peer.boot}, ${commits} commits; seen before: boot ${seen.boot}, ${seen.commits}`;
      if (this.#refusals.get(peer.nodeId) !== reason) this.#telemetry.emit('copyRefused', { peer, reason });
      this.#refusals.set(peer.nodeId, reason);
      return reason;
    }
    this.#refusals.delete(peer.nodeId);
    return undefined;
  }

  /** Forgets the refusals of nodes that are no longer peers. They are not asked again, so nothing else would end them. */
  setPeers(nodeIds: readonly number[]): void {
    for (const nodeId of this.#refusals.keys()) if (!nodeIds.includes(nodeId)) this.#refusals.delete(nodeId);
  }

  /** Handles a heartbeat of a peer that was let in. */
  heard(peer: Identity, { seq, commits }: Pick<PairMessageOf<'Heartbeat'>, 'seq' | 'commits'>): void {
    const { storageId, boot } = peer;
    const seen = this.#disks.get(storageId);
    if (seen === undefined || boot > seen.boot) {
      this.#seqs.set(storageId, seq);
      return this.#met(peer, Math.max(commits, seen?.commits ?? 0));
    }
    if (boot < seen.boot) return;
    const lastSeq = this.#seqs.get(storageId) ?? seq;
    this.#seqs.set(storageId, Math.max(seq, lastSeq));
    // A lower number counts only if it was sent later. The heartbeat may have been delayed.
    if (commits === seen.commits || (commits < seen.commits && seq <= lastSeq)) return;
    this.#disks.set(storageId, { ...seen, commits });
    const further = commits - (this.#written.get(storageId) ?? 0);
    if (further < 0 || further >= COMMITS_COARSE) this.#isDue = true;
  }

  /**
   * The node is down. Its last commits are written with the next commit, since no heartbeat will cause that any more.
   */
  gone(nodeId: number): void {
    for (const disk of this.#disks.values()) {
      if (disk.nodeId === nodeId && disk.commits > (this.#written.get(disk.storageId) ?? 0))
        this.#isDue = true;
    }
  }

  /** Stores the record of `Support` together with what is known of the disks. */
  store(support: Uint8Array, stored: () => void): void {
    this.#support = decodeNodeRecord(support) ?? this.#support;
    this.#store(this.#encode(), stored);
  }

  /** The record, if it should be added to a commit that is made anyway. */
  takeDue(): Uint8Array | undefined {
    return this.#isDue ? this.#encode() : undefined;
  }

  #met({ nodeId, storageId, boot }: Identity, commits: number): void {
    this.#disks.delete(storageId);
    this.#disks.set(storageId, { nodeId, storageId, boot, commits });
    const [oldest = ''] = this.#disks.keys();
    if (this.#disks.size > DISKS_MAX) {
      this.#disks.delete(oldest);
      this.#seqs.delete(oldest);
      this.#written.delete(oldest);
    }
    this.#store(this.#encode(), () => {});
  }

  #encode(): Uint8Array {
    this.#isDue = false;
    for (const { storageId, commits } of this.#disks.values()) this.#written.set(storageId, commits);
    const { longestMs, cleanBoot } = this.#support;
    return encodeNodeRecord({ longestMs, cleanBoot, disks: [...this.#disks.values()] });
  }
}
