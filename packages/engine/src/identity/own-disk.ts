/**
 * Keeps the history of this node's disk, and reacts if a member proves that the disk was rolled back (docs/recovery.md,
 * "A disk that was rolled back"). The node then never serves on this disk again. Once the other nodes have a quorum
 * without it, the node sets the disk aside, so that it can rebuild.
 */

import { GaiosError } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';
import { sleep } from '../util/sleep.ts';
import { lacks, RUNS_MAX, type Run, type Sighting } from './disk-history.ts';
import type { Affiliation } from './greeting.ts';
import type { NodeRecordKeeper } from './node-record.ts';
import { rolledBackLine, SET_ASIDE_LINE } from './notices.ts';

/**
 * How long `awaitRebuild` waits, as a multiple of `transportRefusedRetryMs`. A refused member dials again within that
 * interval, and the extra half allows for a busy computer.
 */
const DIALS_AWAITED = 1.5;
const POLL_MS = 50;

export interface OwnDiskHost {
  /** Stops all groups. */
  rolledBack(error: GaiosError): void;
  /** Stops all writes. The node has to be restarted. */
  storageFailed(error: unknown): void;
}

export class OwnDisk {
  /** The last processes that have run on this disk, oldest first. The last entry is the present process. */
  readonly runs: readonly Run[];
  readonly #node: NodeContext;
  readonly #keeper: NodeRecordKeeper;
  readonly #host: OwnDiskHost;
  #isSetAside = false;

  constructor(node: NodeContext, keeper: NodeRecordKeeper, host: OwnDiskHost) {
    const { self, clock, storage } = node;
    const present = { boot: self.boot, startedMs: Math.round(clock.wallMs()), commits: storage.commits };
    this.runs = [...(keeper.past.runs ?? []), present].slice(-RUNS_MAX);
    this.#node = node;
    this.#keeper = keeper;
    this.#host = host;
    keeper.change({ runs: this.runs });
  }

  get isRolledBack(): boolean {
    return this.#keeper.past.rolledBack !== undefined;
  }

  get lines(): readonly string[] {
    const { rolledBack } = this.#keeper.past;
    if (rolledBack === undefined) return [];
    const { nodeId, storage } = this.#node;
    const mayRebuild = storage.setAside !== undefined;
    return [this.#isSetAside ? SET_ASIDE_LINE : rolledBackLine(nodeId, rolledBack, mayRebuild)];
  }

  /**
   * Stops the groups before they do anything, if an earlier process has recorded that this disk was rolled back. If a
   * repair has begun a new generation since, the finding is cleared instead, because the disk has forgotten nothing of
   * that generation. What was seen of the peers' disks is cleared too: a repair accepts a rolled-back disk only
   * together with other disks that were rolled back.
   */
  start({ formerIds }: Affiliation): void {
    const { rolledBack } = this.#keeper.past;
    if (rolledBack === undefined) return;
    if (!formerIds.includes(rolledBack.clusterId)) return this.#stop();
    this.#keeper.disks.clear();
    this.#keeper.change({ rolledBack: undefined });
  }

  /**
   * Delays the start of a node whose disk was rolled back, until the members have had time to dial it. The user's
   * program may exit at its first call, which fails. Without this wait, no process would live long enough to hear that
   * it may rebuild.
   * @throws GaiosError DISK_ROLLED_BACK if the next start rebuilds
   */
  async awaitRebuild(): Promise<void> {
    const { clock, options, storage } = this.#node;
    if (!this.isRolledBack || storage.setAside === undefined) return;
    const untilMs = clock.monotonicMs() + DIALS_AWAITED * options.tuning.transportRefusedRetryMs;
    while (!this.#isSetAside && clock.monotonicMs() < untilMs) await sleep(clock, POLL_MS);
    if (this.#isSetAside) throw new GaiosError('DISK_ROLLED_BACK', SET_ASIDE_LINE);
  }

  /**
   * Returns a peer's sighting that proves a rollback, because this disk lacks what the peer saw. Undefined if there is
   * none.
   */
  evidenceIn(sightings: readonly Sighting[]): Sighting | undefined {
    const { self, storage } = this.#node;
    return sightings.find(
      (seen) => seen.storageId === self.storageId && lacks(this.runs, storage.commits, seen),
    );
  }

  /** Records a member's proof that this disk was rolled back, and stops all groups. */
  shown(nodeId: number, seen: Sighting, { clusterId }: Affiliation): void {
    if (this.isRolledBack) return;
    this.#keeper.change({ rolledBack: { nodeId, seen, clusterId } });
    this.#keeper.write();
    this.#stop();
  }

  /**
   * Sets the rolled-back disk aside and stops the node, so that the next start begins with an empty disk. It is called
   * when a member says that the other nodes have a quorum.
   */
  rebuild(): void {
    const { storage, telemetry } = this.#node;
    if (!this.isRolledBack || this.#isSetAside || storage.setAside === undefined) return;
    try {
      storage.setAside('it was rolled back');
    } catch (error) {
      return telemetry.log('error', 'the disk that was rolled back could not be given up', { error });
    }
    this.#isSetAside = true;
    this.#host.storageFailed(new GaiosError('DISK_ROLLED_BACK', SET_ASIDE_LINE));
  }

  #stop(): void {
    const [line] = this.lines;
    const { nodeId, seen } = this.#keeper.past.rolledBack ?? {};
    this.#host.rolledBack(new GaiosError('DISK_ROLLED_BACK', undefined, { facts: { nodeId, seen } }));
    this.#node.telemetry.log('error', line ?? '', {});
  }
}
