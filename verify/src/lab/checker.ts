/**
 * Checks the laboratory from outside. These checks know the definition of "chosen", and not how the replicas choose.
 * There must be one history. A quorum of the disks that count must have accepted each of its values durably. There is
 * one value per ballot and instance, and no node speaks of a promise or an acceptance before it is on disk.
 */

import {
  boundStorage,
  configurationAfter,
  decodeConcluded,
  isInitial,
  memberOf,
  type Configuration,
  type LearnedValue,
  type Member,
  type Message,
  type Replica,
  type Write,
} from '@gaios/core';
import { decodeBatch, type GroupMeta, type LogRecord } from '@gaios/sm-base';

/** What survives the process of a node. */
export interface LabDisk {
  meta: GroupMeta | undefined;
  readonly records: Map<number, LogRecord>;
}

/** The node whose message or write is checked. */
export interface Watched {
  readonly nodeId: number;
  readonly storageId: string;
  readonly disk: LabDisk;
}

export class LabViolation extends Error {
  constructor(sentence: string) {
    super(sentence);
    this.name = 'LabViolation';
  }
}

/**
 * Checks a replica's claim that nothing follows from an input. A driver then does not call `take`, so there must be
 * nothing to take.
 */
export const checkNothingFollows = (replica: Replica, dueMs: number): void => {
  const { write, installed, sends, chosen, loads, reads, events } = replica.take();
  const asked = sends.length + chosen.length + loads.length + reads.length + events.length;
  if (asked > 0 || write !== undefined || installed !== undefined || replica.deadlineMs < dueMs)
    throw new LabViolation('an input had consequences, although the replica said that it had none');
};

interface Vote {
  readonly nodeId: number;
  readonly storageId: string;
  /** Infinity if the value was learned as chosen, which counts as a vote at any ballot. */
  readonly ballot: number;
  readonly value: string;
}

/** Has one character per byte, so that equal texts mean equal bytes. */
export const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

const refuse = (sentence: string): never => {
  throw new LabViolation(sentence);
};

export class LabWatch {
  readonly #seesFloors: boolean;
  /** The framed value of each instance that any node has executed. */
  readonly history = new Map<number, string>();
  readonly #proposed = new Map<string, string>();
  readonly #votes = new Map<number, Vote[]>();

  /**
   * @param seesFloors whether a promise below the ballot of a configuration change is a violation by itself. Tests that
   *   remove this part of rule 4 on purpose turn the check off, to see what follows from that
   */
  constructor(seesFloors = true) {
    this.#seesFloors = seesFloors;
  }

  /** Call this when a node sends a message, also if it is to itself. */
  sent(node: Watched, message: Message): void {
    if ('ballot' in message && message.kind !== 'PrepareDryRun') this.#checkOwnPromise(node, message);
    if (message.kind === 'Accept') this.#checkBound(node);
    if (message.kind === 'Accept') {
      for (const entry of message.entries) this.#checkOneValue({ ...entry, ballot: message.ballot });
    }
    if (message.kind === 'AcceptReply' && message.verdict === 'accepted') {
      for (const id of message.instanceIds) this.#checkOnDisk(node, id, message.ballot);
    }
    if (message.kind === 'PrepareReply' && message.verdict === 'promised') {
      for (const { instanceId, ballot } of message.accepted) this.#checkOnDisk(node, instanceId, ballot);
    }
  }

  /** Call this when a write becomes durable, before `node.disk` holds it. */
  durable(node: Watched, write: Write): void {
    for (const { instanceId, ballot, chosen, value } of write.records) {
      if (!chosen) this.#checkOneValue({ instanceId, ballot, value });
      const votes = this.#votes.get(instanceId) ?? [];
      const { nodeId, storageId } = node;
      votes.push({ nodeId, storageId, ballot: chosen ? Infinity : ballot, value: textOf(value) });
      this.#votes.set(instanceId, votes);
    }
    if (this.#seesFloors) this.#checkFloor(node, write);
    const before = node.disk.meta;
    if (before === undefined || write.meta === undefined) return;
    if (write.meta.promised < before.promised) refuse(`node ${node.nodeId}: the stored promise went down`);
    if (write.meta.chosenUpTo < before.chosenUpTo)
      refuse(`node ${node.nodeId}: the stored chosenUpTo went back`);
    if (write.meta.minChosen < before.minChosen)
      refuse(`node ${node.nodeId}: the stored minChosen went back`);
    this.#checkKept(node, write);
  }

  /** Call this when a node executes an instance. `configuration` is the one that the instance was chosen in. */
  executed(
    node: Watched,
    instance: { readonly instanceId: number; readonly value: Uint8Array },
    configuration: Configuration,
  ): void {
    const { instanceId, value } = instance;
    const mine = textOf(value);
    const onDisk = node.disk.records.get(instanceId);
    if (onDisk === undefined || textOf(onDisk.value) !== mine) {
      refuse(`node ${node.nodeId} executed ${instanceId} before it was on its disk`);
    }
    const canonical = this.history.get(instanceId);
    if (canonical !== undefined && canonical !== mine) {
      refuse(`agreement: node ${node.nodeId} executed another value at instance ${instanceId}`);
    }
    if (canonical !== undefined) return;
    if (!this.isChosen(instance, configuration)) {
      refuse(`node ${node.nodeId} executed ${instanceId}, which no quorum has accepted at one ballot`);
    }
    this.history.set(instanceId, mine);
  }

  /**
   * Rules 1 and 2: a node speaks of a ballot, as its owner or as a voter, only after its disk has promised that ballot.
   */
  #checkOwnPromise(node: Watched, message: Message & { readonly ballot: number }): void {
    const promised = node.disk.meta?.promised ?? 0;
    const { kind, ballot } = message;
    // A returning replica also releases the ballots of one that its disk may have deleted. It cannot tell those from the
    // ballots of another disk, but a `Release` ends only the bonds to the disk that sends it.
    if (kind === 'Release' && mayBeReturning(node)) return;
    const isOwner = ballot % 65_536 === node.nodeId && !kind.endsWith('Reply');
    const isVote = 'verdict' in message && (message.verdict === 'promised' || message.verdict === 'accepted');
    if ((isOwner || isVote) && promised < ballot) {
      refuse(`node ${node.nodeId} sent ${kind} at ${ballot}, and its disk has promised ${promised}`);
    }
  }

  /** Rule 7, as far as the configuration on the disk tells. */
  #checkBound({ nodeId, storageId, disk: { meta } }: Watched): void {
    const { configuration } = decodeConcluded(meta?.configuration ?? new Uint8Array(0)) ?? {};
    if (configuration === undefined || boundStorage(configuration, nodeId) === storageId) return;
    refuse(`node ${nodeId} proposes, and its disk is not bound to it`);
  }

  /**
   * Rules 4 and 7: a node that knows of a change, or was bound by it, promises nothing below the ballot of that change.
   */
  #checkFloor({ nodeId }: Watched, { meta }: Write): void {
    const { ballot = 0 } = decodeConcluded(meta?.configuration ?? new Uint8Array(0)) ?? {};
    if (meta === undefined || ballot <= meta.promised) return;
    refuse(`node ${nodeId} has promised ${meta.promised}, and its configuration was chosen at ${ballot}`);
  }

  #checkOnDisk(node: Watched, instanceId: number, ballot: number): void {
    const record = node.disk.records.get(instanceId);
    // The instance was chosen, and its record has been deleted since.
    if (instanceId < (node.disk.meta?.minChosen ?? 1)) return;
    if (record === undefined || (record.ballot < ballot && !record.chosen)) {
      refuse(`node ${node.nodeId} spoke of ${instanceId} at ${ballot} before that was on its disk`);
    }
  }

  /** Rule 1: an acceptance is never deleted unless its instance is known to be chosen. */
  #checkKept(node: Watched, { meta, deleteBelow = 0 }: Write): void {
    if (deleteBelow > (meta?.minChosen ?? 0) || (meta?.minChosen ?? 1) > (meta?.chosenUpTo ?? 0) + 1)
      refuse(`node ${node.nodeId} deletes below ${deleteBelow} what it does not know to be chosen`);
  }

  /** Rule 2: one value per ballot and instance. */
  #checkOneValue({ instanceId, ballot, value }: LearnedValue): void {
    const key = `${ballot}/${instanceId}`;
    const mine = textOf(value);
    const known = this.#proposed.get(key);
    if (known !== undefined && known !== mine)
      refuse(`two values at instance ${instanceId} and ballot ${ballot}`);
    this.#proposed.set(key, mine);
  }

  /** Whether a quorum of the configuration has accepted this value at one ballot. */
  isChosen(
    instance: { readonly instanceId: number; readonly value: Uint8Array },
    configuration: Configuration,
  ): boolean {
    const { instanceId, value } = instance;
    const votes = (this.#votes.get(instanceId) ?? []).filter((vote) => vote.value === textOf(value));
    return [...new Set(votes.map(({ ballot }) => ballot))].some((ballot) => {
      const voted = (member: Member): boolean =>
        votes.some(
          (vote) =>
            vote.nodeId === member.nodeId &&
            vote.storageId === member.storageId &&
            (vote.ballot === ballot || vote.ballot === Infinity),
        );
      if (isInitial(configuration)) {
        const bound = configurationAfter(configuration, instanceId, decodeBatch(value).proposals);
        return bound.members.filter(({ role }) => role === 'voter').every(voted);
      }
      return [configuration.members, configuration.outgoing].every(
        (side) => side === undefined || hasMajority(side, voted),
      );
    });
  }
}

/** Whether the disk is still joining, or has lost its binding to a node that is a member again. Such a disk cannot propose. */
const mayBeReturning = ({ nodeId, storageId, disk: { meta } }: Watched): boolean => {
  if (meta === undefined) return true;
  const { configuration, joinsAt } = decodeConcluded(meta.configuration) ?? {};
  if (joinsAt !== undefined) return true;
  const isFormer = configuration?.formerDisks?.includes(storageId) === true;
  return isFormer && memberOf(configuration, nodeId)?.storageId === '';
};

const hasMajority = (members: readonly Member[], voted: (member: Member) => boolean): boolean => {
  const voters = members.filter(({ role }) => role === 'voter');
  return voters.filter(voted).length > voters.length / 2;
};
