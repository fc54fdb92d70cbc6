/**
 * The history of this node's disk, and what follows if a member shows that the disk was rolled back (docs/recovery.md, "A
 * disk that was rolled back"): the node stops for good on this disk, and gives it up once the others can do without it.
 */

import { GaiosError } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';
import { sleep } from '../util/sleep.ts';
import { lacks, RUNS_MAX, type Run, type Sighting } from './disk-history.ts';
import type { Affiliation } from './greeting.ts';
import type { NodeRecordKeeper } from './node-record.ts';
import { rolledBackLine, SET_ASIDE_LINE } from './notices.ts';

/** A member that is refused dials again within `transportRefusedRetryMs`. The rest is for a busy computer. */
const DIALS_AWAITED = 1.5;
const POLL_MS = 50;

export interface OwnDiskHost {
  /** Stops all groups. */
  rolledBack(error: GaiosError): void;
  /** Stops all writes. The node has to be restarted. */
  storageFailed(error: unknown): void;
}

export class OwnDisk {
  /** The last is this process. */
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
   * Stops the groups before they do anything, if an earlier process was shown the rollback. In the generations that a
   * repair has begun since, the disk has forgotten nothing. Neither have those of its peers: a repair takes such a disk
   * only together with others that were rolled back.
   */
  start({ formerIds }: Affiliation): void {
    const { rolledBack } = this.#keeper.past;
    if (rolledBack === undefined) return;
    if (!formerIds.includes(rolledBack.clusterId)) return this.#stop();
    this.#keeper.disks.clear();
    this.#keeper.change({ rolledBack: undefined });
  }

  /**
   * Holds up the start of a node whose disk was rolled back, until the members have dialled it. Its program may end at its
   * first call, which fails. Without this wait, no process would live long enough to hear that it may rebuild.
   * @throws GaiosError DISK_ROLLED_BACK if the next start rebuilds
   */
  async awaitRebuild(): Promise<void> {
    const { clock, options, storage } = this.#node;
    if (!this.isRolledBack || storage.setAside === undefined) return;
    const untilMs = clock.monotonicMs() + DIALS_AWAITED * options.tuning.transportRefusedRetryMs;
    while (!this.#isSetAside && clock.monotonicMs() < untilMs) await sleep(clock, POLL_MS);
    if (this.#isSetAside) throw new GaiosError('DISK_ROLLED_BACK', SET_ASIDE_LINE);
  }

  /** The sighting that this disk does not live up to, if there is one. */
  evidenceIn(sightings: readonly Sighting[]): Sighting | undefined {
    const { self, storage } = this.#node;
    return sightings.find(
      (seen) => seen.storageId === self.storageId && lacks(this.runs, storage.commits, seen),
    );
  }

  /** A member has shown that this disk was rolled back. */
  shown(nodeId: number, seen: Sighting, { clusterId }: Affiliation): void {
    if (this.isRolledBack) return;
    this.#keeper.change({ rolledBack: { nodeId, seen, clusterId } });
    this.#keeper.write();
    this.#stop();
  }

  /** A member says that the others have a quorum, so the next start may begin with an empty disk. */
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
