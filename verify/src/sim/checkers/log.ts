/**
 * Checks the disks and messages of one group. There is one canonical log, which every disk may only match or extend. A
 * quorum of the instance's configuration has accepted each value at one ballot. Votes are on disk before they are sent.
 * Promises and `chosenUpTo` never go back. The definitions are shared with the laboratory (lab/checker.ts).
 */

import {
  boundStorage,
  decodeChange,
  decodeConcluded,
  isInitial,
  type Configuration,
  type Member,
  type Message,
} from '@gaios/core';
import { decodeBatch, type GroupMeta, type GroupWrite, type LogRecord } from '@gaios/sm-base';
import { ChosenLog, hasIn, violated, type Mirror } from '@gaios/testkit-base/internal';
import { LabViolation, LabWatch, textOf } from '../../lab/checker.ts';
import { checkNeighbours } from './neighbours.ts';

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

export class LogChecker extends ChosenLog {
  readonly #watch = new LabWatch();
  /** Disks as they were when they were rolled back, or deleted their replica. */
  readonly #earlier: Mirror[] = [];
  /** The disks that have deleted a replica of the group. */
  readonly #deleted = new Set<string>();
  /** The highest `chosenUpTo` that each disk has ever stored. */
  readonly #everChosen = new Map<string, number>();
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
    super(groupIdx, members);
    this.#chain = chain;
  }

  /**
   * Like `holds`, but also true if the disk held it before it was rolled back or deleted its replica. What the node correctly reported at that
   * time may reach other nodes later, and still count. The rollback is a fault that came after the report.
   */
  held(nodeId: number, storageId: string, instanceId: number): boolean {
    const isIt = (mirror: Mirror): boolean => mirror.nodeId === nodeId && mirror.storageId === storageId;
    return (
      this.holds(nodeId, storageId, instanceId) ||
      this.#earlier.some((mirror) => isIt(mirror) && hasIn(mirror, instanceId))
    );
  }

  /** Like `hasConcluded`, but also true if the disk has lost that since. */
  hadConcluded(storageId: string, instanceId: number): boolean {
    return (this.#everChosen.get(storageId) ?? 0) >= instanceId;
  }

  /** Called when a message leaves a node. */
  sent(nodeId: number, storageId: string, message: Message): void {
    // A node also releases the ballots of a replica that it has deleted.
    if (message.kind === 'Release' && this.#deleted.has(storageId)) return;
    this.#translate(() => this.#watch.sent(this.mirror(nodeId, storageId), message));
    const isVote = 'verdict' in message && (message.verdict === 'promised' || message.verdict === 'accepted');
    if (isVote && message.promised !== message.ballot) {
      violated('log', `node ${nodeId} votes at ${message.ballot}, but has promised ${message.promised}`);
    }
  }

  protected override store(mirror: Mirror, write: GroupWrite): void {
    const { nodeId, storageId } = mirror;
    const { drop, meta, records = [], deleteBelow = 0 } = write;
    if (drop) this.#deleted.add(storageId);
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
    for (const record of records) this.#checkOverwrite(mirror, record);
    super.store(mirror, write);
    if (meta === undefined) return;
    if (!this.hadConcluded(storageId, meta.chosenUpTo)) this.#everChosen.set(storageId, meta.chosenUpTo);
    this.#sameConfiguration(nodeId, meta);
    if (meta.chosenUpTo > 0) this.#checksum(`the disk of node ${nodeId}`, meta.chosenUpTo, meta.checksum);
  }

  override executing(nodeId: number, storageId: string, instanceId: number): void {
    super.executing(nodeId, storageId, instanceId);
    const onDisk = this.mirror(nodeId, storageId).disk.records.get(instanceId);
    if (onDisk === undefined || textOf(onDisk.value) !== this.#watch.history.get(instanceId)) {
      violated('log', `node ${nodeId} executes ${this.groupIdx}/${instanceId} before it is on its disk`);
    }
  }

  /**
   * Called when a state machine has executed a value of this instance. The value must come from a bound disk (rule 7).
   */
  executed(nodeId: number, instanceId: number, value: Uint8Array): void {
    const framed = this.#watch.history.get(instanceId);
    const configuration = this.configurations[instanceId - 1];
    if (framed === undefined || configuration === undefined || isInitial(configuration)) return;
    const text = textOf(value);
    const { proposals } = decodeBatch(Buffer.from(framed, 'latin1'));
    const mine = proposals.filter(({ payload }) => textOf(payload) === text);
    if (mine.length === 0 || mine.some((each) => boundStorage(configuration, each.nodeId) === each.storageId))
      return;
    violated(
      'membership',
      `node ${nodeId} executes at ${this.groupIdx}/${instanceId} a value that no bound disk proposed`,
    );
  }

  /** A node reports the chained checksum of an instance. */
  checksum(nodeId: number, instanceId: number, checksum: number): void {
    if (instanceId > 0) this.#checksum(`node ${nodeId}`, instanceId, checksum);
  }

  #checkOverwrite({ nodeId, disk }: Mirror, record: LogRecord): void {
    const canonical = this.#watch.history.get(record.instanceId);
    const below = record.instanceId <= (disk.meta?.chosenUpTo ?? 0);
    if (below && canonical !== undefined && canonical !== textOf(record.value)) {
      violated('log', `node ${nodeId} overwrites the chosen value at ${this.groupIdx}/${record.instanceId}`);
    }
  }

  /** Trusts no ballot, and looks for a disk with a value that a quorum has accepted. */
  protected override holderOf(instanceId: number): Mirror {
    const configuration = this.configurations[instanceId - 1] as Configuration;
    const holder = [...this.mirrors.values()].find(({ disk }) => {
      const record = disk.records.get(instanceId);
      return record !== undefined && this.#watch.isChosen(record, configuration);
    });
    return (
      holder ??
      violated(
        'log',
        `a node installs ${this.groupIdx}/${instanceId}, but only ${this.length} instances are chosen`,
      )
    );
  }

  protected override conclude(mirror: Mirror, record: LogRecord, configuration: Configuration): void {
    this.#translate(() => this.#watch.executed(mirror, record, configuration));
    if (record.instanceId <= this.length) return;
    if (this.#chain !== undefined) {
      this.#checksumNow = this.#chain(this.#checksumNow, record.value);
      this.#checksum('the log', record.instanceId, this.#checksumNow);
    }
    const checked = this.applied.length;
    super.conclude(mirror, record, configuration);
    for (const { before, after, by } of this.applied.slice(checked))
      checkNeighbours(this.groupIdx, before, after, decodeChange(by.payload)?.readmits);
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
      `the disk of node ${nodeId} has ${JSON.stringify(stored)} of ${this.groupIdx}, others ${JSON.stringify(known)}`,
    );
  }

  #checksum(who: string, instanceId: number, checksum: number): void {
    const known = this.#checksums.get(instanceId);
    if (known === undefined) this.#checksums.set(instanceId, checksum);
    else if (known !== checksum) {
      violated('checksum', `${who} has ${checksum} at ${this.groupIdx}/${instanceId}, others ${known}`);
    }
  }

  protected override setAside(nodeId: number, storageId: string): void {
    this.#earlier.push(this.mirror(nodeId, storageId));
    super.setAside(nodeId, storageId);
  }

  #translate(check: () => void): void {
    try {
      check();
    } catch (error) {
      if (!(error instanceof LabViolation)) throw error;
      violated('log', `group ${this.groupIdx}: ${error.message}`);
    }
  }
}
