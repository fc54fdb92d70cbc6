/**
 * Records what an operator has to keep in mind: which machines are members of which groups, and which of them have
 * forgotten something. This shows which machines may lose their disk or become voters without ending a group. These
 * decisions protect liveness only. Safety must not depend on them.
 */

import { boundStorage, votersOf, type Configuration } from '@gaios/core';
import type { NodeAddress } from 'gaios/engine';
import type { ChosenLog } from './chosen-log.ts';
import type { SimNode } from './sim-node.ts';

/** The voters of one side of a configuration. */
type Side = readonly number[];

/**
 * A requested change. Even after its call has ended, the change may still take effect while the configuration has the
 * version from which the change was proposed.
 */
interface Wanted {
  readonly groupIdx: number;
  readonly voters: Side;
  /** The members that it adds and removes. */
  readonly joining: readonly number[];
  readonly leaving: readonly number[];
  /** The version of the configuration when the call ended. */
  endedAt: number;
  isOver: boolean;
}

export const votersIn = (members: readonly NodeAddress[]): number[] =>
  members.filter(({ role = 'voter' }) => role === 'voter').map(({ nodeId }) => nodeId);

export interface RosterParts {
  readonly logs: readonly ChosenLog[];
  readonly nodes: readonly SimNode[];
  /** Whether the operator moves replicas. */
  readonly moves: boolean;
}

export class Roster {
  /** Set by runs with releases or purges. Those wait for every member, and a node outside group 0 may be out of reach. */
  keepsAllInGroup0 = false;
  readonly #parts: RosterParts;
  #wanted: Wanted[] = [];
  /** Nodes that lost their disk and are not bound again yet. */
  readonly #forgetful = new Set<number>();

  constructor(parts: RosterParts) {
    this.#parts = parts;
  }

  /** The latest configuration that is known to be chosen. */
  configuration(groupIdx: number): Configuration {
    const { logs } = this.#parts;
    return (logs[groupIdx] as ChosenLog).configuration;
  }

  /** Whether every group has a log. */
  get isFounded(): boolean {
    return this.#parts.logs.every(({ length }) => length > 0);
  }

  /** Whether the node is in either side of the group's configuration. */
  isMember(nodeId: number, groupIdx: number): boolean {
    const { members, outgoing = [] } = this.configuration(groupIdx);
    return [...members, ...outgoing].some((member) => member.nodeId === nodeId);
  }

  /**
   * Whether the node is or may become a member of any group, or is the only one that knows about its removal. In the
   * last case, the other nodes may still need it to complete the change (docs/membership.md, "Remove a node").
   */
  isNeeded(nodeId: number): boolean {
    return this.#parts.logs.some(
      (_, groupIdx) =>
        this.isMember(nodeId, groupIdx) ||
        this.#sides(groupIdx).some((side) => side.includes(nodeId)) ||
        !this.#isKnown(groupIdx, nodeId),
    );
  }

  /**
   * Whether the group's configuration binds the disk that the node runs on. Old copies do not count, although they have
   * the same storageId.
   */
  isBound({ nodeId, disk, isAway }: SimNode, groupIdx: number): boolean {
    return (
      !isAway &&
      disk.storageId !== '' &&
      boundStorage(this.configuration(groupIdx), nodeId) === disk.storageId
    );
  }

  /** Whether the disk has lost its binding in all groups. */
  isFormerDisk(storageId: string): boolean {
    return this.#parts.logs.every(
      ({ configuration }) => configuration.formerDisks?.includes(storageId) ?? false,
    );
  }

  /** Whether the node is not bound and knows none of the present members, so that its folder is useless. */
  isLost(node: SimNode, groupIdx: number): boolean {
    const known = node.membership(groupIdx);
    if (known === undefined || this.isBound(node, groupIdx)) return false;
    return known.members.every(({ nodeId }) => nodeId === node.nodeId || !this.isMember(nodeId, groupIdx));
  }

  /**
   * Whether the node is not bound in any group, so that none of its promises count. If it is the only one that knows a
   * configuration, it must tell others first.
   */
  isUnbound(node: SimNode): boolean {
    return this.#parts.logs.every(
      (_, groupIdx) => !this.isBound(node, groupIdx) && this.#isKnown(groupIdx, node.nodeId),
    );
  }

  /** Whether the node's disk has lost its binding in this group, and is never bound again. */
  isFormer(node: SimNode, groupIdx: number): boolean {
    return this.#hasLeft(node, groupIdx) && !this.mayReturn(node, groupIdx);
  }

  /** Whether the node's disk has lost its binding in this group, and a move can bind it again. */
  mayReturn(node: SimNode, groupIdx: number): boolean {
    if (!this.#parts.moves || !this.#hasLeft(node, groupIdx) || !this.isBound(node, 0)) return false;
    return this.staysInGroup0(node.nodeId) && !votersOf(this.configuration(groupIdx)).includes(node.nodeId);
  }

  /** Whether the node is in group 0, with a disk that is or can be bound there, and no change may remove it. */
  staysInGroup0(nodeId: number): boolean {
    const node = this.#parts.nodes[nodeId - 1];
    if (node === undefined || !this.isMember(nodeId, 0)) return false;
    if (this.#hasLeft(node, 0) && !node.isAway) return false;
    return this.#wantedOf(0).every(({ leaving }) => !leaving.includes(nodeId));
  }

  /**
   * Whether every group keeps a voter in group 0 after this change, which it needs if there is a directory
   * (docs/membership.md, "Group 0"). Nodes check that, too, but cannot know of changes under way elsewhere.
   */
  keepsDirectory(groupIdx: number, voters: Side, leaving: readonly number[]): boolean {
    if (!this.#parts.moves) return true;
    if (groupIdx !== 0) return voters.some((nodeId) => this.staysInGroup0(nodeId));
    const stays = (nodeId: number): boolean => !leaving.includes(nodeId) && this.staysInGroup0(nodeId);
    return (
      leaving.length === 0 ||
      this.#parts.logs.every((_, each) => each === 0 || this.#sides(each).every((side) => side.some(stays)))
    );
  }

  /**
   * Whether this change may leave a member of some group outside group 0, in a run that cannot have that. The node refuses
   * to take such a member out of group 0, unless it is forced, or the member is only about to be added to the other group.
   */
  strandsMember(
    groupIdx: number,
    { joining, leaving }: Readonly<Record<'joining' | 'leaving', readonly number[]>>,
    isForced = false,
  ): boolean {
    if (!this.keepsAllInGroup0) return false;
    // Without a directory, a new node follows group 0 even if it is no member.
    if (groupIdx !== 0) return this.#parts.moves && joining.some((nodeId) => !this.staysInGroup0(nodeId));
    const isIn = (nodeId: number, other: number): boolean =>
      (isForced && this.isMember(nodeId, other)) ||
      this.#wantedOf(other).some((each) => each.joining.includes(nodeId));
    return this.#parts.logs.some((_, other) => other !== 0 && leaving.some((nodeId) => isIn(nodeId, other)));
  }

  #hasLeft({ disk }: SimNode, groupIdx: number): boolean {
    return this.configuration(groupIdx).formerDisks?.includes(disk.storageId) ?? false;
  }

  /**
   * Announces that a change to these voters is about to be requested. Call the returned function when the request has
   * ended, with the latest version from which the change was proposed.
   */
  want(
    groupIdx: number,
    voters: Side,
    leaving: readonly number[] = [],
    joining: readonly number[] = [],
  ): (fromVersion: number) => void {
    const wanted: Wanted = { groupIdx, voters, joining, leaving, endedAt: 0, isOver: false };
    this.#wanted.push(wanted);
    return (fromVersion) => {
      wanted.isOver = true;
      // Nodes may know of later versions than this roster.
      wanted.endedAt = Math.max(this.configuration(groupIdx).version, fromVersion);
    };
  }

  /** Announces that no change whose request has ended can still be chosen. */
  dropEndedRequests(): void {
    this.#wanted = this.#wanted.filter(({ isOver }) => !isOver);
  }

  /** The node has lost its disk. */
  forgot(nodeId: number): void {
    this.#forgetful.add(nodeId);
  }

  /** Whether every quorum that may be needed survives if this node forgets everything. */
  mayLose(nodeId: number): boolean {
    return (
      this.isFounded &&
      this.#parts.logs.every(
        (_, groupIdx) =>
          this.#isKnown(groupIdx, nodeId) &&
          this.#sides(groupIdx).every((side) => this.#hasQuorum(side, groupIdx, nodeId)),
      )
    );
  }

  /**
   * Whether another bound node knows the latest configuration. After a rebinding or a removal, the configuration may
   * have been chosen by nodes that are no longer a quorum. If they lose it, it is gone.
   */
  #isKnown(groupIdx: number, without: number): boolean {
    const { version } = this.configuration(groupIdx);
    const log = this.#parts.logs[groupIdx];
    return this.#parts.nodes.some(
      (node) =>
        node.nodeId !== without &&
        this.isBound(node, groupIdx) &&
        log?.hasConcluded(node.nodeId, node.disk.storageId, version) === true,
    );
  }

  /** Whether these voters have a quorum without those that have forgotten something. */
  mayVote(groupIdx: number, voters: Side): boolean {
    return voters.length > 0 && this.#hasQuorum(voters, groupIdx);
  }

  /** The nodes that an empty folder is started with. */
  joining(nodeId: number): NodeAddress[] {
    const known = new Map<number, NodeAddress>();
    for (const [groupIdx] of this.#parts.logs.entries()) {
      const { members, outgoing = [] } = this.configuration(groupIdx);
      const all = [...members, ...outgoing];
      const isVoter = ({ role }: NodeAddress): boolean => role === 'voter';
      // Voters come first, because options must name at least one voter.
      for (const { nodeId: id, address, role } of [...all.filter(isVoter), ...all]) {
        // By mistake, two groups may have the same address for different nodes. Options must name each address once.
        const isTaken = [...known.values()].some((each) => each.address === address);
        if (id !== nodeId && !isTaken && !known.has(id)) known.set(id, { nodeId: id, address, role });
      }
    }
    const taken = [...known.values()].map(({ address }) => address);
    const address = [`memory:${nodeId}`, `elsewhere:${nodeId}`].find((each) => !taken.includes(each)) ?? '';
    return [...known.values(), { nodeId, address, role: 'learner' }];
  }

  /** All sets of voters of which a quorum may be needed, now or because of a change under way. */
  #sides(groupIdx: number): Side[] {
    const { members, outgoing } = this.configuration(groupIdx);
    return [
      votersIn(members),
      ...(outgoing === undefined ? [] : [votersIn(outgoing)]),
      ...this.#wantedOf(groupIdx).map(({ voters }) => voters),
    ].filter(({ length }) => length > 0);
  }

  #wantedOf(groupIdx: number): Wanted[] {
    this.#wanted = this.#wanted.filter(
      (each) => !each.isOver || this.configuration(each.groupIdx).version <= each.endedAt,
    );
    return this.#wanted.filter((each) => each.groupIdx === groupIdx);
  }

  #hasQuorum(side: Side, groupIdx: number, without = 0): boolean {
    const intact = side.filter((nodeId) => nodeId !== without && this.#isIntact(nodeId, groupIdx));
    return intact.length > side.length / 2;
  }

  #isIntact(nodeId: number, groupIdx: number): boolean {
    const node = this.#parts.nodes[nodeId - 1];
    if (node === undefined || node.lost || node.isImpaired) return false;
    const bound = boundStorage(this.configuration(groupIdx), nodeId);
    if (this.isBound(node, groupIdx)) return true;
    // A move makes it a voter only after binding this disk.
    if (this.#parts.moves && bound === '' && this.isBound(node, 0)) return true;
    if (this.#isWholeAgain(node)) this.#forgetful.delete(nodeId);
    return bound === '' && !this.#forgetful.has(nodeId) && !this.isFormer(node, groupIdx);
  }

  /** Whether the node's present disk is bound in every group that needs the node. */
  #isWholeAgain(node: SimNode): boolean {
    return this.#parts.logs.every((_, groupIdx) => {
      const isWanted = this.#wanted.some(
        (each) => each.groupIdx === groupIdx && each.voters.includes(node.nodeId),
      );
      return this.isBound(node, groupIdx) || (!this.isMember(node.nodeId, groupIdx) && !isWanted);
    });
  }
}
