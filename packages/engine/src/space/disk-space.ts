/**
 * Keeps the data disk from filling up (docs/recovery.md, "A disk fills up"). All replicas fill at the same rate, so all
 * would stop together. A node first frees its log, then warns, and at last refuses new commands.
 */

import { Alarm } from '@gaios/checkpoint';
import { quorumSystem, votersOf, type ReplicaView } from '@gaios/core';
import { GaiosError, type StorageUsage } from '@gaios/sm-base';
import type { DiskStatus } from '../api/types.ts';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { Peers } from '../peers/peers.ts';
import { checkpointSizes, makeRoom, type CheckpointSizes } from './making-room.ts';

/** A node measures again before writes at this rate could have used up its room, but within these times. */
const WRITE_BYTES_PER_MS = 250_000;
const MEASURE_MS = { min: 100, max: 5_000 };
/** How often a node frees what it can, and tells its peers that it is full. */
const ACT_MS = 1_000;
/** A peer counts as full for this long after it has last said so. */
const REPORT_MS = 5_000;
/** A full disk needs this share of the reserve on top, so that writes do not resume for a moment. */
const RESUME_SHARE = 1 / 4;
/** The most room that is kept for a checkpoint. With more than this free, a cluster may serve for months without one. */
const CHECKPOINT_ROOM_MAX = 2 ** 30;
/** How long the operator's exception lasts. */
const ALLOWED_MS = 3_600_000;

/** A disk counts as full while the next checkpoint still fits, since backups and the freeing of the log need one. */
const levelOf = (
  { bytes: logBytes, freeBytes }: StorageUsage,
  { stateBytes, nextBytes }: CheckpointSizes,
  reserveBytes: number,
  wasFull: boolean,
): DiskStatus['level'] => {
  if (reserveBytes === 0) return 'enough';
  // A checkpoint fails unless it leaves some room for the log.
  const checkpointBytes = Math.min(nextBytes + Math.min(nextBytes, reserveBytes), CHECKPOINT_ROOM_MAX);
  const fullBytes = reserveBytes + checkpointBytes;
  if (freeBytes < fullBytes + (wasFull ? RESUME_SHARE * reserveBytes : 0)) return 'full';
  const lowBytes = fullBytes + reserveBytes + stateBytes + logBytes / 4;
  if (freeBytes < lowBytes) return 'low';
  return freeBytes < 2 * lowBytes + 4 * reserveBytes ? 'short' : 'enough';
};

interface Parts {
  readonly node: NodeContext;
  readonly peers: Peers;
  readonly checkpoints: CheckpointManager;
}

export class DiskSpace {
  /** Undefined until it is measured, and if the storage cannot tell. */
  status: DiskStatus | undefined;
  readonly #parts: Parts;
  readonly #alarm: Alarm;
  /** When each peer has last said that it is full. */
  readonly #reportedMs = new Map<number, number>();
  /** The commands that the operator lets through. Without names, all commands of the machine. */
  #allowed: { smId: number; names: readonly string[]; untilMs: number } | undefined;
  /** The last measurement while no checkpoint was under way. */
  #calm: StorageUsage | undefined;
  #actedMs = -Infinity;
  #isClosed = false;

  constructor(parts: Parts) {
    const { clock, deadlines } = parts.node;
    this.#parts = parts;
    this.#alarm = new Alarm({ deadlines, nowMs: () => clock.monotonicMs() }, () => void this.measure());
  }

  /** Measures now, and from then on by itself. Never rejects. */
  async measure(): Promise<void> {
    const { node, checkpoints } = this.#parts;
    if (node.storage.usage === undefined) return;
    // A disk that fails is reported by the writes.
    const usage = await node.storage.usage().catch(() => undefined);
    if (this.#isClosed || usage?.freeBytes === Infinity) return;
    const reserveBytes = node.options.tuning.diskReserveBytes;
    if (usage !== undefined) {
      const sizes = checkpointSizes(checkpoints);
      if (!sizes.isBusy || this.#calm === undefined) this.#calm = usage;
      // A checkpoint that is under way is using the room that was kept for it. Only what the log has taken meanwhile counts.
      const calmBytes = this.#calm.freeBytes - (usage.bytes - this.#calm.bytes);
      const freeBytes =
        usage.freeBytes < reserveBytes ? usage.freeBytes : Math.max(usage.freeBytes, calmBytes);
      const level = levelOf({ ...usage, freeBytes }, sizes, reserveBytes, this.status?.level === 'full');
      this.#found({ level, freeBytes: usage.freeBytes });
    }
    const leftMs = ((usage?.freeBytes ?? Infinity) - reserveBytes) / WRITE_BYTES_PER_MS;
    this.#alarm.in(Math.ceil(Math.max(MEASURE_MS.min, Math.min(leftMs, MEASURE_MS.max))));
  }

  close(): void {
    this.#isClosed = true;
    this.#alarm.cancel();
  }

  /** A peer says that its disk is full, or no longer is. */
  heard(nodeId: number, isFull: boolean): void {
    if (isFull) this.#reportedMs.set(nodeId, this.#nowMs);
    else this.#reportedMs.delete(nodeId);
  }

  /** Lets these commands through for an hour, in place of those that were allowed before. */
  allow(smId: number, names: readonly string[]): void {
    this.#allowed = { smId, names, untilMs: this.#nowMs + ALLOWED_MS };
  }

  /** The error for a user's command, if the group would need a full disk to store it. */
  refusal(group: { groupIdx: number; view: ReplicaView }, smId: number, name = ''): GaiosError | undefined {
    if (this.#reportedMs.size === 0 && this.status?.level !== 'full') return undefined;
    const { groupIdx, view } = group;
    const { node, peers } = this.#parts;
    const up = votersOf(view.configuration).filter((id) => id === node.nodeId || peers.liveness.isUp(id));
    const nodeIds = up.filter((id) => this.#isFull(id));
    const others = new Set(up.filter((id) => !nodeIds.includes(id)));
    if (nodeIds.length === 0 || quorumSystem(view.configuration).isQuorum(others)) return undefined;
    if (this.#isAllowed(smId, name)) return undefined;
    const detail = `group ${groupIdx} takes no commands, because the disk of node ${nodeIds.join(', ')} is nearly full: free some space, or grow the volume`;
    return new GaiosError('NO_SPACE', detail, { facts: { groupIdx, nodeIds }, outcome: 'not-executed' });
  }

  /** A message for people, if they have to act. */
  get lines(): string[] {
    const { level, freeBytes = 0 } = this.status ?? {};
    if (level !== 'low' && level !== 'full') return [];
    const refuses = level === 'full' ? 'refuse' : 'will soon refuse';
    return [
      `the disk has only ${Math.floor(freeBytes / 2 ** 20)} MiB free, so the groups that need this node ${refuses} commands: grow the volume, or free space outside the data folder (docs/recovery.md, "A disk fills up")`,
    ];
  }

  get #nowMs(): number {
    return this.#parts.node.clock.monotonicMs();
  }

  #isFull(nodeId: number): boolean {
    if (nodeId === this.#parts.node.nodeId) return this.status?.level === 'full';
    return this.#nowMs < (this.#reportedMs.get(nodeId) ?? -Infinity) + REPORT_MS;
  }

  #isAllowed(smId: number, name: string): boolean {
    const allowed = this.#allowed;
    if (allowed?.smId !== smId || this.#nowMs >= allowed.untilMs) return false;
    return allowed.names.length === 0 || allowed.names.includes(name);
  }

  #found(status: DiskStatus): void {
    const { node, peers, checkpoints } = this.#parts;
    const before = this.status?.level ?? 'enough';
    const [isFull, hadWarned] = [status.level === 'full', this.lines.length > 0];
    this.status = status;
    const hasChanged = status.level !== before;
    if (hasChanged && (isFull || !hadWarned))
      for (const line of this.lines) node.telemetry.log('warn', line, {});
    if (hasChanged && before === 'full')
      node.telemetry.log('info', 'the disk has room for commands again', {});
    if (!hasChanged && this.#nowMs < this.#actedMs + ACT_MS) return;
    this.#actedMs = this.#nowMs;
    makeRoom(checkpoints, status, node.options.tuning.diskReserveBytes);
    if (!isFull && before !== 'full') return;
    for (const nodeId of peers.liveness.nodeIds)
      if (peers.liveness.isUp(nodeId)) peers.sender.space(nodeId, isFull);
  }
}
