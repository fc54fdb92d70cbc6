/**
 * Checks what nodes delete, and which checkpoints they trust. No log is cut off without a checkpoint that survives any
 * crash, or while a receiver of a checkpoint needs it. No node starts with a checkpoint whose manifest is damaged.
 */

import type { GroupWrite } from '@gaios/sm-base';
import { violated, type CheckpointWatcher, type WatchedNode } from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import { checkLastCopy } from './last-copy.ts';
import type { LogChecker } from './log.ts';
import type { Shipping } from './shipping.ts';

export interface DeletionsParts {
  readonly logs: readonly LogChecker[];
  readonly shipping: Shipping;
  readonly checkpoints: Pick<CheckpointWatcher, 'isOn' | 'excuses'>;
  fail(error: unknown): void;
}

const idsOf = (members: readonly { readonly nodeId: number }[]): number[] =>
  members.map(({ nodeId }) => nodeId);

export class Deletions {
  readonly #parts: DeletionsParts;
  /** The nodes that have booted. */
  readonly #nodes = new Set<WatchedNode>();
  /** The node of each disk that has run, by its storage id. */
  readonly #disks = new Map<string, number>();
  /** The disk that has last taken a checkpoint, by sender, group and receiver. */
  readonly #takers = new Map<string, string>();
  /** The files of each node that were damaged when its process booted. A later flip may come after they are read. */
  readonly #damagedAtBoot = new Map<number, readonly string[] | undefined>();
  /** The last version of the members that each process has reported, by incarnation and group. */
  readonly #versions = new Map<string, number>();

  constructor(parts: DeletionsParts) {
    this.#parts = parts;
  }

  booting(node: WatchedNode): void {
    this.#damagedAtBoot.set(node.nodeId, node.disk.damagedPaths);
    this.#nodes.add(node);
    node.disk.onDeleted = (groupIdx, instanceId) => this.#deleted(node, groupIdx, instanceId);
  }

  started(node: WatchedNode, running: Node): void {
    if (!this.#parts.checkpoints.isOn) return;
    const { nodeId, incarnation } = node;
    this.#disks.set(node.disk.storageId, nodeId);
    this.#trusts(node, running);
    for (const { groupIdx, membershipVersion } of running.status().groups)
      this.#versions.set(`${incarnation}/${groupIdx}`, membershipVersion);
    running.on('membershipChange', ({ groupIdx, members, version }) => {
      this.#versions.set(`${incarnation}/${groupIdx}`, version);
      this.#parts.shipping.members(incarnation, groupIdx, idsOf(members));
    });
  }

  #deleted({ nodeId }: WatchedNode, groupIdx: number, instanceId: number): void {
    try {
      checkLastCopy(
        { nodeId, groupIdx, instanceId },
        [...this.#nodes].map(({ disk }) => disk),
      );
    } catch (error) {
      this.#parts.fail(error);
    }
  }

  /** Called when a node asks a sender to begin a transfer. */
  takes({ nodeId, disk }: WatchedNode, sender: number, groupIdx: number): void {
    this.#takers.set(`${sender}/${groupIdx}/${nodeId}`, disk.storageId);
  }

  /** Called when a write that may delete log reaches the disk. `chosenBefore` is how far the disk was before it. */
  cleaning(node: WatchedNode, { groupIdx, deleteBelow }: GroupWrite, chosenBefore?: number): void {
    if (!this.#parts.checkpoints.isOn || deleteBelow === undefined) return;
    const { nodeId, disk } = node;
    const { logs, shipping } = this.#parts;
    const log = logs[groupIdx] as LogChecker;
    const isInstallation = deleteBelow > (chosenBefore ?? log.chosenUpTo(nodeId, disk.storageId)) + 1;
    const newest = Math.max(0, ...disk.checkpoints(groupIdx));
    if (newest < deleteBelow - 1) {
      violated(
        'cleaning',
        `node ${nodeId} deletes its log of group ${groupIdx} below ${deleteBelow}, but its last checkpoint is at ${newest}`,
      );
    }
    if (isInstallation) return;
    // A sender lets go of a node when its removal is chosen, but reports the removal only when it is executed.
    const reported = this.#versions.get(`${node.incarnation}/${groupIdx}`) ?? 0;
    for (const { version, members, outgoing = [] } of log.applied.map(({ after }) => after))
      if (version > reported) shipping.members(node.incarnation, groupIdx, idsOf([...members, ...outgoing]));
    if (this.#parts.checkpoints.excuses.has('purge', [nodeId], groupIdx))
      shipping.members(node.incarnation, groupIdx, this.#membersWithout(nodeId, groupIdx, deleteBelow - 1));
    shipping.cleaned(node, groupIdx, deleteBelow);
  }

  /** The members that have not had the log up to this instance, on the disk that took the sender's checkpoint or a later one. */
  #membersWithout(sender: number, groupIdx: number, instanceId: number): number[] {
    const log = this.#parts.logs[groupIdx] as LogChecker;
    const { members, outgoing = [] } = log.configuration;
    const has = (nodeId: number): boolean => {
      const disks = [...this.#disks].flatMap(([storageId, owner]) => (owner === nodeId ? storageId : []));
      const taker = disks.indexOf(this.#takers.get(`${sender}/${groupIdx}/${nodeId}`) ?? '');
      return disks.slice(Math.max(0, taker)).some((disk) => log.hasConcluded(nodeId, disk, instanceId));
    };
    return [...members, ...outgoing].flatMap(({ nodeId }) => (has(nodeId) ? [] : nodeId));
  }

  /** Checks that a starting process accepts no checkpoint with a damaged manifest. */
  #trusts({ nodeId, disk }: WatchedNode, running: Node): void {
    const wasDamaged = (path: string): boolean =>
      disk.isDamaged(path) && this.#damagedAtBoot.get(nodeId)?.includes(path) !== false;
    for (const { groupIdx } of running.status().groups) {
      const trusted = running.listCheckpoints(groupIdx);
      const damaged = trusted.find(({ id }) => wasDamaged(`/checkpoints/${groupIdx}/${id}/manifest`));
      if (damaged === undefined) continue;
      violated(
        'checkpoint',
        `node ${nodeId} starts with ${groupIdx}/${damaged.id}, whose manifest is damaged`,
      );
    }
  }
}
