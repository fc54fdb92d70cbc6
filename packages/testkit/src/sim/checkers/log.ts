/**
 * Checks the disks and messages of one group. There is one canonical log, which every disk may only match or extend. A
 * quorum of the instance's configuration has accepted each value at one ballot. Votes are on disk before they are sent.
 * Promises and `chosenUpTo` never go back. The definitions are shared with the laboratory (lab/checker.ts).
 */

import {
  boundStorage,
  configurationAfter,
  decodeChange,
  decodeConcluded,
  initialConfiguration,
  isInitial,
  memberOf,
  type Configuration,
  type Member,
  type Message,
} from '@gaios/core';
import { decodeBatch, type GroupMeta, type GroupWrite, type LogRecord, type Proposal } from '@gaios/sm-base';
import { LabViolation, LabWatch, textOf, type LabDisk, type Watched } from '../../lab/checker.ts';
import { checkNeighbours } from './neighbours.ts';
import { SimViolation, violated } from './violation.ts';

/** A change of the configuration that took effect, and its proposer. */
export interface AppliedChange {
  readonly before: Configuration;
  readonly after: Configuration;
  readonly by: Proposal;
}

/** What the checker knows about one disk, for this group. */
interface Mirror extends Watched {
  readonly disk: LabDisk;
}

const hasIn = ({ disk }: Mirror, instanceId: number): boolean =>
  disk.records.has(instanceId) || instanceId < (disk.meta?.minChosen ?? 1);

/** Continues a checksum with a value. */
export type Chain = (checksum: number, value: Uint8Array) => number;

/** Compares configurations without regard to the order of their properties. */
const isSame = (a: Configuration, b: Configuration): boolean => ordered(a) === ordered(b);

const ordered = (configuration: Configuration): string =>
  JSON.stringify(configuration, (_key, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

export class LogChecker {
  readonly #groupIdx: number;
  readonly #watch = new LabWatch();
  /** The checker's mirror of each disk, by `nodeId/storageId`. */
  readonly #mirrors = new Map<string, Mirror>();
  /** The disks in use, by node. */
  readonly #mounted = new Map<number, Mirror>();
  /** Disks as they were when they were rolled back, or deleted their replica. */
  readonly #earlier: Mirror[] = [];
  /** The disks that have deleted a replica of the group. */
  readonly #deleted = new Set<string>();
  /** The highest `chosenUpTo` that each disk has ever stored. */
  readonly #everChosen = new Map<string, number>();
  readonly #applied: AppliedChange[] = [];
  /** `#configurations[i]` is the configuration of instance i + 1. */
  readonly #configurations: Configuration[];
  /** The versions of the stored configurations that were found right, by their bytes. Every write repeats one. */
  readonly #verified = new Map<string, number>();
  readonly #checksums = new Map<number, number>();
  readonly #chain: Chain | undefined;
  /** The correct checksum of the log so far. */
  #checksumNow = 0;

  /**
   * `chain` computes the correct checksum. Without it, the checker only tests that all nodes have the same checksum.
   */
  constructor(groupIdx: number, members: readonly Member[], chain?: Chain) {
    this.#groupIdx = groupIdx;
    this.#chain = chain;
    this.#configurations = [initialConfiguration(members)];
  }

  /** Number of instances that are known to be chosen. */
  get length(): number {
    return this.#configurations.length - 1;
  }

  /** The incarnation of the group; 0 if it is not bootstrapped. */
  get gid(): number {
    return this.#configurations[1]?.gid ?? 0;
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
    return this.#configurations.at(-1) as Configuration;
  }

  /** The configuration that this instance made; undefined if it made none, or is not known yet. */
  madeAt(version: number): Configuration | undefined {
    const after = this.#configurations[version];
    return after?.version === version ? after : undefined;
  }

  /** All changes of the configuration so far. */
  get applied(): readonly AppliedChange[] {
    return this.#applied;
  }

  /** Whether a disk holds a value of this instance, or a checkpoint in its place. */
  holds(nodeId: number, storageId: string, instanceId: number): boolean {
    const mirror = this.#mirrors.get(`${nodeId}/${storageId}`);
    return mirror !== undefined && hasIn(mirror, instanceId);
  }

  /**
   * The same, but also true if the disk held it before it was rolled back or deleted its replica. What the node correctly reported at that
   * time may reach other nodes later, and still count. The rollback is a fault that came after the report.
   */
  held(nodeId: number, storageId: string, instanceId: number): boolean {
    const isIt = (mirror: Mirror): boolean => mirror.nodeId === nodeId && mirror.storageId === storageId;
    return (
      this.holds(nodeId, storageId, instanceId) ||
      this.#earlier.some((mirror) => isIt(mirror) && hasIn(mirror, instanceId))
    );
  }

  /** The instance up to which a disk has stored that all are chosen. */
  chosenUpTo(nodeId: number, storageId: string): number {
    return this.#mirrors.get(`${nodeId}/${storageId}`)?.disk.meta?.chosenUpTo ?? 0;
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

  /** The same, but also true if the disk has lost that since. */
  hadConcluded(storageId: string, instanceId: number): boolean {
    return (this.#everChosen.get(storageId) ?? 0) >= instanceId;
  }

  /** The node uses another disk from now on; '' is an empty folder. */
  mounted(nodeId: number, storageId: string): void {
    this.#mounted.delete(nodeId);
    if (storageId !== '') this.#mirror(nodeId, storageId);
  }

  /**
   * Remembers the content of a disk. The returned function tells the checker that the disk holds exactly this content
   * again.
   */
  snapshot(nodeId: number, storageId: string): () => void {
    const { meta, records } = this.#mirror(nodeId, storageId).disk;
    const copy = new Map(records);
    return () => {
      this.#setAside(nodeId, storageId);
      const mirror = { nodeId, storageId, disk: { meta, records: new Map(copy) } };
      this.#mirrors.set(`${nodeId}/${storageId}`, mirror);
      this.#mounted.set(nodeId, mirror);
    };
  }

  /** Called when a message leaves a node. */
  sent(nodeId: number, storageId: string, message: Message): void {
    // A node also releases the ballots of a replica that it has deleted.
    if (message.kind === 'Release' && this.#deleted.has(storageId)) return;
    this.#translate(() => this.#watch.sent(this.#mirror(nodeId, storageId), message));
    const isVote = 'verdict' in message && (message.verdict === 'promised' || message.verdict === 'accepted');
    if (isVote && message.promised !== message.ballot) {
      violated('log', `node ${nodeId} votes at ${message.ballot}, but has promised ${message.promised}`);
    }
  }

  /** Called when a write has reached the disk. */
  written(
    nodeId: number,
    storageId: string,
    { drop, meta, records = [], deleteBelow = 0 }: GroupWrite,
  ): void {
    if (drop) {
      this.#setAside(nodeId, storageId);
      this.#deleted.add(storageId);
    }
    const mirror = this.#mirror(nodeId, storageId);
    const promised = mirror.disk.meta?.promised ?? 0;
    const low = records.find(({ ballot, chosen }) => !chosen && ballot < promised);
    if (low !== undefined) {
      violated('log', `node ${nodeId} accepts at ${low.ballot}, but its disk has promised ${promised}`);
    }
    this.#translate(() =>
      this.#watch.durable(mirror, {
        seq: 0,
        records,
        ...(deleteBelow === 0 ? {} : { deleteBelow }),
        ...(meta === undefined ? {} : { meta }),
      }),
    );
    for (const record of records) this.#put(mirror, record);
    if (meta === undefined) return;
    const before = mirror.disk.meta?.chosenUpTo ?? 0;
    mirror.disk.meta = meta;
    if (!this.hadConcluded(storageId, meta.chosenUpTo)) this.#everChosen.set(storageId, meta.chosenUpTo);
    // The instances below `minChosen` are in a checkpoint. Some node has executed them before it made the checkpoint.
    const installed = Math.min(meta.chosenUpTo, meta.minChosen - 1);
    for (let id = this.length + 1; id <= installed; id++) this.#concludeAnywhere(nodeId, id);
    for (let id = Math.max(before, installed) + 1; id <= meta.chosenUpTo; id++) this.#chosen(mirror, id);
    for (const id of mirror.disk.records.keys()) if (id < deleteBelow) mirror.disk.records.delete(id);
    this.#sameConfiguration(nodeId, meta);
    if (meta.chosenUpTo > 0) this.#checksum(`the disk of node ${nodeId}`, meta.chosenUpTo, meta.checksum);
  }

  /** Called before a state machine of the node executes an operation of this instance. */
  executing(nodeId: number, storageId: string, instanceId: number): void {
    const mirror = this.#mirror(nodeId, storageId);
    for (let id = this.length + 1; id <= instanceId; id++) this.#chosen(mirror, id);
    const onDisk = mirror.disk.records.get(instanceId);
    if (onDisk === undefined || textOf(onDisk.value) !== this.#watch.history.get(instanceId)) {
      violated('log', `node ${nodeId} executes ${this.#groupIdx}/${instanceId} before it is on its disk`);
    }
  }

  /**
   * Called when a state machine has executed a value of this instance. The value must come from a bound disk (rule 7).
   */
  executed(nodeId: number, instanceId: number, value: Uint8Array): void {
    const framed = this.#watch.history.get(instanceId);
    const configuration = this.#configurations[instanceId - 1];
    if (framed === undefined || configuration === undefined || isInitial(configuration)) return;
    const text = textOf(value);
    const { proposals } = decodeBatch(Buffer.from(framed, 'latin1'));
    const mine = proposals.filter(({ payload }) => textOf(payload) === text);
    if (mine.length === 0 || mine.some((each) => boundStorage(configuration, each.nodeId) === each.storageId))
      return;
    violated(
      'membership',
      `node ${nodeId} executes at ${this.#groupIdx}/${instanceId} a value that no bound disk proposed`,
    );
  }

  /** The value of an instance that is known to be chosen. */
  valueAt(instanceId: number): Uint8Array {
    return Buffer.from(this.#watch.history.get(instanceId) ?? '', 'latin1');
  }

  /** The chained checksum of an instance that is known to be chosen. */
  checksumAt(instanceId: number): number {
    return this.#checksums.get(instanceId) ?? 0;
  }

  /** A node reports the chained checksum of an instance. */
  checksum(nodeId: number, instanceId: number, checksum: number): void {
    if (instanceId > 0) this.#checksum(`node ${nodeId}`, instanceId, checksum);
  }

  #put({ nodeId, disk }: Mirror, record: LogRecord): void {
    const canonical = this.#watch.history.get(record.instanceId);
    const below = record.instanceId <= (disk.meta?.chosenUpTo ?? 0);
    if (below && canonical !== undefined && canonical !== textOf(record.value)) {
      violated('log', `node ${nodeId} overwrites the chosen value at ${this.#groupIdx}/${record.instanceId}`);
    }
    disk.records.set(record.instanceId, record);
  }

  #chosen(mirror: Mirror, instanceId: number): void {
    const record = mirror.disk.records.get(instanceId);
    if (record === undefined) {
      violated(
        'log',
        `node ${mirror.nodeId} concludes ${this.#groupIdx}/${instanceId}, which is not on its disk`,
      );
    } else {
      const configuration = this.#configurations[instanceId - 1];
      if (configuration === undefined) {
        violated(
          'log',
          `node ${mirror.nodeId} concludes ${this.#groupIdx}/${instanceId} before the one below it`,
        );
      } else {
        this.#translate(() => this.#watch.executed(mirror, record, configuration));
        if (instanceId === this.#configurations.length) this.#extend(configuration, record);
      }
    }
  }

  /**
   * Concludes an instance from what the disks hold, although no disk has stored yet that it is chosen. The node that
   * made a checkpoint of it knew that.
   */
  #concludeAnywhere(nodeId: number, instanceId: number): void {
    const isChosen = (mirror: Mirror): boolean => {
      try {
        this.#chosen(mirror, instanceId);
        return true;
      } catch (error) {
        if (error instanceof SimViolation) return false;
        throw error;
      }
    };
    const some = [...this.#mirrors.values()].some(
      (mirror) => mirror.disk.records.has(instanceId) && isChosen(mirror),
    );
    if (some) return;
    violated(
      'log',
      `node ${nodeId} installs ${this.#groupIdx}/${instanceId}, but only ${this.length} instances are chosen`,
    );
  }

  #extend(configuration: Configuration, { instanceId, value }: LogRecord): void {
    if (this.#chain !== undefined) {
      this.#checksumNow = this.#chain(this.#checksumNow, value);
      this.#checksum('the log', instanceId, this.#checksumNow);
    }
    let next = configuration;
    for (const proposal of decodeBatch(value).proposals) {
      const before = next;
      next = configurationAfter(before, instanceId, [proposal]);
      if (next === before) continue;
      this.#applied.push({ before, after: next, by: proposal });
      checkNeighbours(this.#groupIdx, before, next, decodeChange(proposal.payload)?.readmits);
    }
    this.#configurations.push(next);
  }

  /** Checks that the stored configuration of a version is the same on all disks. */
  #sameConfiguration(nodeId: number, { configuration: bytes, chosenUpTo }: GroupMeta): void {
    const text = textOf(bytes);
    if ((this.#verified.get(text) ?? Infinity) <= chosenUpTo) return;
    const stored = decodeConcluded(bytes)?.configuration;
    if (stored === undefined) return;
    const known = this.madeAt(stored.version);
    if (stored.version <= chosenUpTo && known !== undefined && isSame(known, stored))
      return void this.#verified.set(text, stored.version);
    violated(
      'membership',
      `the disk of node ${nodeId} has ${JSON.stringify(stored)} of ${this.#groupIdx}, others ${JSON.stringify(known)}`,
    );
  }

  #checksum(who: string, instanceId: number, checksum: number): void {
    const known = this.#checksums.get(instanceId);
    if (known === undefined) this.#checksums.set(instanceId, checksum);
    else if (known !== checksum) {
      violated('checksum', `${who} has ${checksum} at ${this.#groupIdx}/${instanceId}, others ${known}`);
    }
  }

  /** The disk holds nothing of the group any more. */
  #setAside(nodeId: number, storageId: string): void {
    this.#earlier.push(this.#mirror(nodeId, storageId));
    this.#mirrors.delete(`${nodeId}/${storageId}`);
  }

  #mirror(nodeId: number, storageId: string): Mirror {
    const name = `${nodeId}/${storageId}`;
    let mirror = this.#mirrors.get(name);
    if (mirror === undefined) {
      mirror = { nodeId, storageId, disk: { meta: undefined, records: new Map() } };
      this.#mirrors.set(name, mirror);
    }
    this.#mounted.set(nodeId, mirror);
    return mirror;
  }

  #translate(check: () => void): void {
    try {
      check();
    } catch (error) {
      if (!(error instanceof LabViolation)) throw error;
      violated('log', `group ${this.#groupIdx}: ${error.message}`);
    }
  }
}
