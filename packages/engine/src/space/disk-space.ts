/**
 * Keeps the volumes of a node from filling up (docs/recovery.md, "A disk fills up"). All replicas fill at the same
 * rate, so all would stop together. As space runs out, a node first deletes old log, then warns, and finally refuses
 * new commands.
 */

import { Alarm } from '@gaios/checkpoint';
import { quorumSystem, votersOf, type ReplicaView } from '@gaios/core';
import { GaiosError, unwrapRequest, type StorageUsage } from '@gaios/sm-base';
import { stateFilesOf } from '@gaios/sm-base/internal';
import type { Reading } from '../api/metrics.ts';
import { bytesText } from '../api/progress.ts';
import type { DiskStatus } from '../api/types.ts';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { Peers } from '../peers/peers.ts';
import { levelOf, levelOfInodes, LEVELS, type Level } from './levels.ts';
import { checkpointSizes, makeRoom, type CheckpointSizes } from './making-room.ts';
import { bytesToExecute, type CommandValue, type DryRunGroup } from './dry-run.ts';
import { holds, Volumes, type Folder, type Volume } from './volumes.ts';

/**
 * The assumed rate of writes. The node measures its free space again before writes at this rate could have used it up,
 * but at an interval within `MEASURE_MS`.
 */
const WRITE_BYTES_PER_MS = 250_000;
const MEASURE_MS = { min: 100, max: 5_000 };
/** How often a node frees what it can, and tells its peers that it is full. */
const ACT_MS = 1_000;
/** A peer counts as full for this long after it has last said so. */
const REPORT_MS = 5_000;
/** How long commands stay allowed on full disks after the operator has called `allow`. */
const ALLOWED_MS = 3_600_000;
/**
 * The share of the free space that a command may need if the operator has allowed it on full disks. The rest is for the
 * log, and for replicas that need more space than this one.
 */
const COMMAND_SHARE = 1 / 2;

interface GuardedGroup extends DryRunGroup {
  readonly view: ReplicaView;
}

interface Parts {
  readonly node: NodeContext;
  readonly peers: Peers;
  readonly groups: { readonly all: readonly GuardedGroup[] };
  readonly checkpoints: CheckpointManager;
}

type Rated = Volume & { readonly level: Level };

export class DiskSpace {
  /**
   * The status of the volume with the worst level. Undefined until it is measured, or if the storage cannot report its
   * usage.
   */
  status: DiskStatus | undefined;
  readonly #parts: Parts;
  readonly #alarm: Alarm;
  readonly #meter = new Volumes();
  /** The volumes as they were last measured. The first one holds the log. */
  #volumes: readonly Rated[] = [];
  /** When each peer has last said that it is full, and how much room its machines had. */
  readonly #reports = new Map<number, { readonly atMs: number; readonly freeBytes: number | undefined }>();
  /**
   * The commands that the operator allows despite full disks. If `names` is empty, all commands of the machine are
   * allowed.
   */
  #allowed: { smId: number; names: readonly string[]; untilMs: number } | undefined;
  /** The free space on the checkpoints' volume at the last rating, as if no checkpoint were being written. */
  #withoutCheckpointBytes = Infinity;
  #actedMs = -Infinity;
  #isClosed = false;

  constructor(parts: Parts) {
    const { clock, deadlines } = parts.node;
    this.#parts = parts;
    this.#alarm = new Alarm({ deadlines, nowMs: () => clock.monotonicMs() }, () => void this.measure());
  }

  /** Measures the free space now, and schedules the next measurement. Never rejects. */
  async measure(): Promise<void> {
    const { node, checkpoints } = this.#parts;
    if (node.storage.usage === undefined) return;
    // Ignore an error here, since the writes to a failing disk report it.
    const usage = await node.storage.usage().catch(() => undefined);
    const sizes = checkpointSizes(checkpoints, node.longOperations.list());
    const folders = this.#folders(sizes);
    const volumes =
      checkpoints.dataFolder === undefined
        ? [{ totalBytes: Infinity, freeBytes: Infinity, freeInodes: Infinity, folders }]
        : await this.#meter.measure(folders);
    if (this.#isClosed) return;
    if (usage !== undefined) this.#found(volumes.map((volume) => this.#rated(volume, usage, sizes)));
    const freeBytes = Math.min(...this.#volumes.map((volume) => volume.freeBytes));
    const leftMs = (freeBytes - node.options.tuning.diskReserveBytes) / WRITE_BYTES_PER_MS;
    this.#alarm.in(Math.ceil(Math.max(MEASURE_MS.min, Math.min(leftMs, MEASURE_MS.max))));
  }

  /**
   * The gauges for the free space of the checkpoints and machines, if the node uses several volumes. The gauge for the
   * data folder is reported elsewhere, with the log's size.
   */
  get gauges(): Reading[] {
    if (this.#volumes.length <= 1) return [];
    return (['checkpoints', 'machines'] as const)
      .filter((folder) => this.#volumes.some((volume) => holds(volume, folder)))
      .map((folder) => ['gaios_disk_free_bytes', this.#freeBytesFor(folder), { folder }]);
  }

  close(): void {
    this.#isClosed = true;
    this.#alarm.cancel();
  }

  /** Records a peer's report that its disk is full, or no longer is. */
  heard(nodeId: number, isFull: boolean, freeBytes: number | undefined): void {
    if (isFull) this.#reports.set(nodeId, { atMs: this.#nowMs, freeBytes });
    else this.#reports.delete(nodeId);
  }

  /** Allows these commands for an hour, even if disks are full. They replace the commands that were allowed before. */
  allow(smId: number, names: readonly string[]): void {
    this.#allowed = { smId, names, untilMs: this.#nowMs + ALLOWED_MS };
  }

  isFull(nodeId: number): boolean {
    if (nodeId === this.#parts.node.nodeId) return this.status?.level === 'full';
    return this.#nowMs < (this.#reports.get(nodeId)?.atMs ?? -Infinity) + REPORT_MS;
  }

  get fullPeers(): number[] {
    return [...this.#reports.keys()].filter((nodeId) => this.isFull(nodeId)).toSorted((a, b) => a - b);
  }

  /**
   * Returns the error with which to refuse a user's command, if the group has no quorum without a node whose disk is
   * full. Otherwise returns undefined.
   */
  refusal(group: GuardedGroup, smId: number, value: CommandValue, name = ''): GaiosError | undefined {
    const isAnyFull = this.#reports.size > 0 || this.status?.level === 'full';
    return isAnyFull ? this.#refusalWhileFull(group, smId, value, name) : undefined;
  }

  #refusalWhileFull(
    group: GuardedGroup,
    smId: number,
    value: CommandValue,
    name: string,
  ): GaiosError | undefined {
    const { groupIdx, view } = group;
    const { node, peers } = this.#parts;
    const up = votersOf(view.configuration).filter((id) => id === node.nodeId || peers.liveness.isUp(id));
    const nodeIds = up.filter((id) => this.isFull(id));
    const isQuorumWithout = (lacking: readonly number[]): boolean =>
      quorumSystem(view.configuration).isQuorum(new Set(up.filter((id) => !lacking.includes(id))));
    if (nodeIds.length === 0 || isQuorumWithout(nodeIds)) return undefined;
    const refusal = (detail: string): GaiosError =>
      new GaiosError('NO_SPACE', detail, { facts: { groupIdx, nodeIds }, outcome: 'not-executed' });
    const command =
      typeof value === 'function' ? { smId, payload: value } : unwrapRequest({ smId, payload: value });
    if (!this.#isAllowed(command.smId, name))
      return refusal(
        `group ${groupIdx} takes no commands, because the disk of node ${nodeIds.join(', ')} is nearly full: free some space, or grow the volume`,
      );
    const bytes = bytesToExecute(group, command.smId, command.payload, node.clock.wallMs());
    if (bytes === undefined)
      return refusal(
        `this node cannot tell now whether the command fits on the disks of group ${groupIdx}: try again`,
      );
    const ownBytes = this.#freeBytesFor('machines');
    const lacking = nodeIds.filter(
      (id) => bytes > COMMAND_SHARE * (this.#reports.get(id)?.freeBytes ?? ownBytes),
    );
    if (lacking.length === 0 || isQuorumWithout(lacking)) return undefined;
    const needs =
      bytes === Infinity ? 'more room than is free' : `${bytesText(bytes)}, over half of the free space`;
    return refusal(
      `the command needs ${needs} on node ${lacking.join(', ')}: change or delete fewer rows in each call`,
    );
  }

  /** The warning for the operator if a volume is low on space or full, and otherwise nothing. */
  get lines(): string[] {
    const volume = this.#worst;
    if (volume?.level !== 'low' && volume?.level !== 'full') return [];
    const { level, freeBytes, freeInodes, folders } = volume;
    const disk = holds(volume, 'log') ? 'the disk' : `the disk of ${folders[0]!.path}`;
    const lacksInodes = levelOfInodes(volume) === level;
    const room = lacksInodes ? `${freeInodes} inodes` : `${Math.floor(freeBytes / 2 ** 20)} MiB`;
    const effect =
      holds(volume, 'log') || holds(volume, 'machines')
        ? `the groups that need this node ${level === 'full' ? 'refuse' : 'will soon refuse'} commands`
        : 'checkpoints and backups may soon fail';
    const remedy = lacksInodes ? 'delete files' : 'free space';
    return [
      `${disk} has only ${room} free, so ${effect}: grow the volume, or ${remedy} outside the data folder (docs/recovery.md, "A disk fills up")`,
    ];
  }

  get #nowMs(): number {
    return this.#parts.node.clock.monotonicMs();
  }

  get #worst(): Rated | undefined {
    const known = this.#volumes.filter(({ freeBytes }) => freeBytes < Infinity);
    return known.toSorted((a, b) => LEVELS.indexOf(b.level) - LEVELS.indexOf(a.level))[0];
  }

  /**
   * Returns the least free space among the volumes that hold this kind of data. If there are none, returns the free
   * space of the log's volume.
   */
  #freeBytesFor(what: Folder['holds']): number {
    const volumes = this.#volumes.filter((volume) => holds(volume, what));
    if (volumes.length === 0) return this.#volumes[0]?.freeBytes ?? Infinity;
    return Math.min(...volumes.map(({ freeBytes }) => freeBytes));
  }

  #folders({ stateBytes }: CheckpointSizes): Folder[] {
    const { groups, checkpoints } = this.#parts;
    const { dataFolder = '', isOn } = checkpoints;
    const directories = new Map<string, number>();
    for (const { groupIdx, machines } of groups.all)
      for (const machine of machines.users()) {
        const directory = stateFilesOf(machine, groupIdx)?.directory;
        if (directory === undefined) continue;
        const files = (isOn ? checkpoints.store.newest(groupIdx)?.manifest.files : undefined) ?? [];
        const bytes = files.reduce((sum, { smId, size }) => sum + (smId === machine.smId ? size : 0), 0);
        directories.set(directory, (directories.get(directory) ?? 0) + bytes);
      }
    return [
      { holds: 'log', path: dataFolder, stateBytes: 0 },
      ...(isOn ? [{ holds: 'checkpoints', path: `${dataFolder}/checkpoints`, stateBytes } as const] : []),
      ...Array.from(directories, ([path, bytes]): Folder => ({ holds: 'machines', path, stateBytes: bytes })),
    ];
  }

  #rated(measured: Volume, usage: StorageUsage, { nextBytes, writtenBytes }: CheckpointSizes): Rated {
    const volume = holds(measured, 'log') ? { ...measured, freeBytes: usage.freeBytes } : measured;
    const reserveBytes = this.#parts.node.options.tuning.diskReserveBytes;
    let { freeBytes } = volume;
    if (holds(volume, 'checkpoints')) {
      // Count the bytes of a checkpoint under way as free, since it is using the room that was kept for it. But never
      // go above the last rating that way, because a cloned file counts as written and takes no room.
      const withoutCheckpoint = Math.min(freeBytes + writtenBytes, this.#withoutCheckpointBytes);
      if (freeBytes >= reserveBytes) freeBytes = Math.max(freeBytes, withoutCheckpoint);
      this.#withoutCheckpointBytes = freeBytes;
    }
    const facts = { logBytes: usage.bytes, nextBytes, reserveBytes, wasFull: this.status?.level === 'full' };
    return { ...volume, level: levelOf({ ...volume, freeBytes }, facts) };
  }

  #isAllowed(smId: number, name: string): boolean {
    const allowed = this.#allowed;
    if (allowed?.smId !== smId || this.#nowMs >= allowed.untilMs) return false;
    return allowed.names.length === 0 || allowed.names.includes(name);
  }

  #found(volumes: readonly Rated[]): void {
    const { node, peers, groups, checkpoints } = this.#parts;
    const [before, hadWarned] = [this.status?.level ?? 'enough', this.lines.length > 0];
    this.#volumes = volumes;
    const worst = this.#worst;
    this.status = worst && { level: worst.level, freeBytes: worst.freeBytes };
    const isFull = worst?.level === 'full';
    const hasChanged = (worst?.level ?? 'enough') !== before;
    if (hasChanged && (isFull || !hadWarned))
      for (const line of this.lines) node.telemetry.log('warn', line, {});
    if (hasChanged && before === 'full')
      node.telemetry.log('info', 'the disk has room for commands again', {});
    if (!hasChanged && this.#nowMs < this.#actedMs + ACT_MS) return;
    this.#actedMs = this.#nowMs;
    const ofCheckpoints = volumes.find((volume) => holds(volume, 'checkpoints'));
    makeRoom(
      checkpoints,
      volumes[0]!,
      ofCheckpoints?.level ?? 'enough',
      node.options.tuning.diskReserveBytes,
    );
    if (!isFull && before !== 'full') return;
    for (const { groupIdx, machines } of groups.all)
      for (const machine of machines.users()) stateFilesOf(machine, groupIdx)?.setFull?.(isFull);
    // Report at least 1 byte, because 0 in the message means that the free space is unknown.
    const freeBytes = Math.max(
      1,
      Math.min(Math.floor(this.#freeBytesFor('machines')), Number.MAX_SAFE_INTEGER),
    );
    for (const nodeId of peers.liveness.nodeIds)
      if (peers.liveness.isUp(nodeId)) peers.sender.space(nodeId, isFull, freeBytes);
  }
}
