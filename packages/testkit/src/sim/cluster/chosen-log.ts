/**
 * The chosen log of one group, and its configurations, as the simulator learns them from the writes to all disks. The
 * operator and the faults act on this knowledge. It takes for granted that consensus works.
 */

import zlib from 'node:zlib';
import {
  boundStorage,
  configurationAfter,
  initialConfiguration,
  memberOf,
  type Configuration,
  type Member,
} from '@gaios/core';
import { decodeBatch, type GroupMeta, type GroupWrite, type LogRecord, type Proposal } from '@gaios/sm-base';
import { violated } from '../checkers/violation.ts';

/** A change of the configuration that took effect, and its proposer. */
export interface AppliedChange {
  readonly before: Configuration;
  readonly after: Configuration;
  readonly by: Proposal;
}

/** A copy of what one disk holds of the group. */
export interface Mirror {
  readonly nodeId: number;
  readonly storageId: string;
  readonly disk: { meta: GroupMeta | undefined; readonly records: Map<number, LogRecord> };
}

/** Whether the disk holds a value of this instance, or a checkpoint in its place. */
export const hasIn = ({ disk }: Mirror, instanceId: number): boolean =>
  disk.records.has(instanceId) || instanceId < (disk.meta?.minChosen ?? 1);

export class ChosenLog {
  protected readonly groupIdx: number;
  /** By `nodeId/storageId`. */
  protected readonly mirrors = new Map<string, Mirror>();
  /** `configurations[i]` is the configuration of instance i + 1. */
  protected readonly configurations: Configuration[];
  /** The disks in use, by node. */
  readonly #mounted = new Map<number, Mirror>();
  readonly #applied: AppliedChange[] = [];
  /** The instances from 1 on, each with the chained checksum up to it. */
  readonly #entries: { readonly value: Uint8Array; readonly checksum: number }[] = [];

  constructor(groupIdx: number, members: readonly Member[]) {
    this.groupIdx = groupIdx;
    this.configurations = [initialConfiguration(members)];
  }

  /** Number of instances that are known to be chosen. */
  get length(): number {
    return this.configurations.length - 1;
  }

  /** The incarnation of the group; 0 if it is not bootstrapped. */
  get historyId(): number {
    return this.configurations[1]?.gid ?? 0;
  }

  /** Whether the disks of all these nodes have stored that instance 1 is chosen. */
  isFounded(nodeIds: readonly number[]): boolean {
    return nodeIds.every((nodeId) => (this.#mounted.get(nodeId)?.disk.meta?.chosenUpTo ?? 0) >= 1);
  }

  /**
   * Whether the group's configuration binds this disk to the node. A node without a bound disk follows the group, but
   * proposes nothing.
   */
  isBound(nodeId: number, storageId: string): boolean {
    return boundStorage(this.configuration, nodeId) === storageId;
  }

  /** The latest configuration that is known to be chosen. */
  get configuration(): Configuration {
    return this.configurations.at(-1) as Configuration;
  }

  /** The configuration that this instance made; undefined if it made none, or is not known yet. */
  madeAt(version: number): Configuration | undefined {
    const after = this.configurations[version];
    return after?.version === version ? after : undefined;
  }

  /** All changes of the configuration so far. */
  get applied(): readonly AppliedChange[] {
    return this.#applied;
  }

  /** Whether a disk holds a value of this instance, or a checkpoint in its place. */
  holds(nodeId: number, storageId: string, instanceId: number): boolean {
    const mirror = this.mirrors.get(`${nodeId}/${storageId}`);
    return mirror !== undefined && hasIn(mirror, instanceId);
  }

  /** The instance up to which a disk has stored that all are chosen. */
  chosenUpTo(nodeId: number, storageId: string): number {
    return this.mirrors.get(`${nodeId}/${storageId}`)?.disk.meta?.chosenUpTo ?? 0;
  }

  /** The configuration that has last removed the node, even if it was added again. */
  removalOf(nodeId: number): Configuration | undefined {
    return this.#applied.findLast(({ before, after }) => memberOf(before, nodeId) && !memberOf(after, nodeId))
      ?.after;
  }

  /** Whether the node is no member now, and has stored the change that has removed it and this disk. */
  knowsRemoval(nodeId: number, storageId: string): boolean {
    const removal = memberOf(this.configuration, nodeId) ? undefined : this.removalOf(nodeId);
    return (
      removal?.formerDisks?.includes(storageId) === true &&
      this.hasConcluded(nodeId, storageId, removal.version)
    );
  }

  /** Whether a disk has stored that an instance and all before it are chosen. */
  hasConcluded(nodeId: number, storageId: string, instanceId: number): boolean {
    return this.chosenUpTo(nodeId, storageId) >= instanceId;
  }

  /** The value of an instance that is known to be chosen. */
  valueAt(instanceId: number): Uint8Array {
    return Buffer.from(this.#entries[instanceId - 1]?.value ?? []);
  }

  /** The chained checksum of an instance that is known to be chosen. */
  checksumAt(instanceId: number): number {
    return this.#entries[instanceId - 1]?.checksum ?? 0;
  }

  /** The node uses another disk from now on; '' is an empty folder. */
  mounted(nodeId: number, storageId: string): void {
    this.#mounted.delete(nodeId);
    if (storageId !== '') this.mirror(nodeId, storageId);
  }

  /**
   * Remembers the content of a disk. The returned function tells this log that the disk holds exactly this content
   * again.
   */
  snapshot(nodeId: number, storageId: string): () => void {
    const { meta, records } = this.mirror(nodeId, storageId).disk;
    const copy = new Map(records);
    return () => {
      this.setAside(nodeId, storageId);
      const mirror = { nodeId, storageId, disk: { meta, records: new Map(copy) } };
      this.mirrors.set(`${nodeId}/${storageId}`, mirror);
      this.#mounted.set(nodeId, mirror);
    };
  }

  /** Called when a write has reached the disk. */
  written(nodeId: number, storageId: string, write: GroupWrite): void {
    if (write.drop) this.setAside(nodeId, storageId);
    this.store(this.mirror(nodeId, storageId), write);
  }

  /** Called before a state machine of the node executes an operation of this instance. */
  executing(nodeId: number, storageId: string, instanceId: number): void {
    const mirror = this.mirror(nodeId, storageId);
    for (let id = this.length + 1; id <= instanceId; id++) this.concludeOn(mirror, id);
  }

  protected store(mirror: Mirror, { meta, records = [], deleteBelow = 0 }: GroupWrite): void {
    for (const record of records) mirror.disk.records.set(record.instanceId, record);
    if (meta === undefined) return;
    const before = mirror.disk.meta?.chosenUpTo ?? 0;
    mirror.disk.meta = meta;
    // The instances below `minChosen` are in a checkpoint. Some node has executed them before it made the checkpoint.
    const installed = Math.min(meta.chosenUpTo, meta.minChosen - 1);
    for (let id = this.length + 1; id <= installed; id++) this.concludeOn(this.holderOf(id) ?? mirror, id);
    for (let id = Math.max(before, installed) + 1; id <= meta.chosenUpTo; id++) this.concludeOn(mirror, id);
    for (const id of mirror.disk.records.keys()) if (id < deleteBelow) mirror.disk.records.delete(id);
  }

  /** A disk with the value of an instance that is chosen, although no disk says so yet. The highest ballot has that value. */
  protected holderOf(instanceId: number): Mirror | undefined {
    const rankOf = ({ disk }: Mirror): number => {
      const record = disk.records.get(instanceId);
      return record?.chosen ? Number.MAX_SAFE_INTEGER : (record?.ballot ?? -1);
    };
    return [...this.mirrors.values()].toSorted((a, b) => rankOf(b) - rankOf(a))[0];
  }

  /** The node of this disk takes its value of the instance for chosen. */
  protected concludeOn(mirror: Mirror, instanceId: number): void {
    const name = `node ${mirror.nodeId} concludes ${this.groupIdx}/${instanceId}`;
    const record =
      mirror.disk.records.get(instanceId) ?? violated('log', `${name}, which is not on its disk`);
    const configuration =
      this.configurations[instanceId - 1] ?? violated('log', `${name} before the one below it`);
    this.conclude(mirror, record, configuration);
  }

  protected conclude(_mirror: Mirror, { instanceId, value }: LogRecord, configuration: Configuration): void {
    if (instanceId <= this.length) return;
    this.#entries.push({
      value: Buffer.from(value),
      checksum: zlib.crc32(value, this.checksumAt(this.length)),
    });
    let next = configuration;
    for (const proposal of decodeBatch(value).proposals) {
      const before = next;
      next = configurationAfter(before, instanceId, [proposal]);
      if (next !== before) this.#applied.push({ before, after: next, by: proposal });
    }
    this.configurations.push(next);
  }

  /** The disk holds nothing of the group any more. */
  protected setAside(nodeId: number, storageId: string): void {
    this.mirrors.delete(`${nodeId}/${storageId}`);
  }

  protected mirror(nodeId: number, storageId: string): Mirror {
    const name = `${nodeId}/${storageId}`;
    let mirror = this.mirrors.get(name);
    if (mirror === undefined) {
      mirror = { nodeId, storageId, disk: { meta: undefined, records: new Map() } };
      this.mirrors.set(name, mirror);
    }
    this.#mounted.set(nodeId, mirror);
    return mirror;
  }
}
