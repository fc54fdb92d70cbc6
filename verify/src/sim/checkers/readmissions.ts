/**
 * Checks that replicas leave and return safely (invariants M3, M5, M8 and M9; docs/internals/subsystems.md, "Returning to a
 * group"). A disk keeps its id when it deletes a replica, so nothing else shows that it has forgotten its promises.
 */

import { boundStorage, quorumSystem, votersOf, type Message, type MessageKind } from '@gaios/core';
import { violated, type AppliedChange } from '@gaios/testkit-base/internal';
import type { LogChecker } from './log.ts';

/** A disk, and the process that has opened it. */
export interface OpenDisk {
  readonly storageId: string;
  readonly boot: number;
}

export interface Sender {
  readonly nodeId: number;
  readonly disk: { readonly storageId: string };
  /** Undefined while the node starts. */
  status(groupIdx: number): { readonly chosenUpTo: number } | undefined;
}

const OF_THE_BOUND: ReadonlySet<MessageKind> = new Set([
  'PrepareDryRun',
  'PrepareDryRunReply',
  'Prepare',
  'Accept',
  'Fortified',
  'ConfirmLeaderReply',
]);

/** Whether only a bound disk may send this message. */
const takesPart = (message: Message): boolean => {
  if (message.kind === 'SendNewValue') return (message.origin ?? 0) === 0;
  if ('verdict' in message) return message.verdict === 'promised' || message.verdict === 'accepted';
  return OF_THE_BOUND.has(message.kind);
};

/** The former disks that a change binds again. */
const readmittedBy = ({ before, after }: AppliedChange): string[] =>
  (before.formerDisks ?? []).filter((disk) => after.members.some(({ storageId }) => storageId === disk));

const isReturn = (change: AppliedChange): boolean => readmittedBy(change).length > 0;

export class Readmissions {
  readonly #logs: readonly LogChecker[];
  /** By disk and group: the version that removed the replica which the disk has deleted last. */
  readonly #removals = new Map<string, number>();
  /** By disk, group and ballot: the last instance that its owner had concluded when it first used the ballot. */
  readonly #ballots = new Map<string, number>();
  /** By process and group: the disks that group 0 had replaced when the process was first asked for a change. */
  readonly #replaced = new Map<string, readonly string[]>();

  constructor(logs: readonly LogChecker[]) {
    this.#logs = logs;
  }

  /** The number of changes that have readmitted a disk. */
  get count(): number {
    return this.#logs.flatMap(({ applied }) => applied.filter(isReturn)).length;
  }

  /** A process is asked to move a group, or to change its members. */
  requested({ storageId, boot }: OpenDisk, groupIdx: number): void {
    const key = `${storageId}.${boot}/${groupIdx}`;
    if (!this.#replaced.has(key)) this.#replaced.set(key, this.#logs[0]?.configuration.formerDisks ?? []);
  }

  /** Called when a disk has deleted its replica of a group. */
  dropped(nodeId: number, storageId: string, groupIdx: number): void {
    const log = this.#logs[groupIdx];
    if (log === undefined) return;
    if (log.isBound(nodeId, storageId))
      violated('readmission', `node ${nodeId} deletes its replica of group ${groupIdx}, whose disk is bound`);
    const removal = log.applied.findLast(({ before }) => boundStorage(before, nodeId) === storageId);
    if (removal === undefined) return;
    const { version } = removal.after;
    this.#removals.set(`${storageId}/${groupIdx}`, version);
    const isKnown = ({ after }: AppliedChange): boolean => {
      const knowing = votersOf(after).filter((voter) =>
        log.hadConcluded(boundStorage(after, voter), version),
      );
      return after.version >= version && quorumSystem(after).isQuorum(new Set(knowing));
    };
    if (!log.applied.some(isKnown))
      violated(
        'readmission',
        `node ${nodeId} deletes its replica of group ${groupIdx} before a quorum has stored its removal at ${version}`,
      );
  }

  /** Called when a message leaves a node. */
  sent(from: Sender, groupIdx: number, message: Message): void {
    this.#checkBallot(from, groupIdx, message);
    const removal = this.#removals.get(`${from.disk.storageId}/${groupIdx}`);
    if (removal === undefined || !takesPart(message)) return;
    const chosenUpTo = from.status(groupIdx)?.chosenUpTo ?? Infinity;
    if (chosenUpTo >= removal) return;
    violated(
      'readmission',
      `node ${from.nodeId} sends ${message.kind} after instance ${chosenUpTo} of group ${groupIdx}, in the place of the replica that it deleted after instance ${removal}`,
    );
  }

  /** Called at the end of a run, when the logs are complete. */
  finish(): void {
    for (const [groupIdx, { applied }] of this.#logs.entries()) {
      for (const change of applied.filter(isReturn)) {
        const { after, by } = change;
        const name = `version ${after.version} of group ${groupIdx} readmits a disk`;
        const replaced = this.#replaced.get(`${by.storageId}.${by.boot}/${groupIdx}`);
        if (groupIdx === 0 || replaced === undefined)
          violated('readmission', `${name}, which only a requested change of another group than 0 may do`);
        else if (readmittedBy(change).some((disk) => replaced.includes(disk)))
          violated('readmission', `${name} that group 0 had replaced`);
      }
    }
  }

  /** Promises for a ballot from before a return may be those of the deleted replica. */
  #checkBallot({ nodeId, disk }: Sender, groupIdx: number, message: Message): void {
    if (message.kind !== 'Prepare' && message.kind !== 'Accept' && message.kind !== 'ProposerSendSuccess')
      return;
    const key = `${disk.storageId}/${groupIdx}/${message.ballot}`;
    const upTo = message.kind === 'Prepare' ? message.from - 1 : message.chosenUpTo;
    const first = this.#ballots.get(key);
    if (first === undefined) return void this.#ballots.set(key, upTo);
    // A request for a further page of a promise begins anywhere.
    if (message.kind === 'Prepare' || this.#replaced.size === 0) return;
    const passed = this.#logs[groupIdx]?.applied.find(
      (change) => change.after.version > first && change.after.version <= upTo && isReturn(change),
    );
    if (passed === undefined) return;
    violated(
      'readmission',
      `node ${nodeId} keeps ballot ${message.ballot} although version ${passed.after.version} of group ${groupIdx} has readmitted a disk`,
    );
  }
}
