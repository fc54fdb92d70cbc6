/** Where the groups run, as far as this node knows, and which node to ask for a group that it does not serve itself. */

import type { TargetMember } from '@gaios/config-sm';
import { isOutdatedLearner } from '@gaios/engine/internal';
import type { MachinesContext } from './context.ts';
import type { CallRequest } from './requests.ts';

/** A hint, which may be out of date. */
export interface Location {
  /** The members of the group, voters first. Empty: there is no such group. */
  readonly nodeIds: readonly number[];
  /** 0: not known. For a group of other nodes, it is known from the answers to forwarded calls. */
  readonly leader: number;
}

interface Route {
  /** The node that gets the calls. It stays the same while it answers, so that they arrive in order. */
  nodeId: number;
  leader: number;
}

/** A peer that has failed a call gets no read from nearby for this long, ms. */
const AVOID_MS = 5_000;

export class Locator {
  readonly #context: MachinesContext;
  readonly #routes = new Map<number, Route>();
  /** When each peer has last failed a call. */
  readonly #failedMs = new Map<number, number>();

  constructor(context: MachinesContext) {
    this.#context = context;
  }

  /** Whether this node has a replica of the group that is neither on its way in nor on its way out, nor outdated. */
  serves(groupIdx: number): boolean {
    const { groups, nodeId } = this.#context;
    const group = groups.at(groupIdx);
    if (group === undefined) return false;
    if (group.view.bound) return !isOutdatedLearner(group);
    // Calls wait at an initial voter until the group is bootstrapped.
    const own = group.bootstrap.members.find((member) => member.nodeId === nodeId);
    return group.historyId === 0 && own?.role === 'voter';
  }

  locate(groupIdx: number): Location {
    const members = this.#membersOf(groupIdx);
    const nodeIds = ['voter', 'learner'].flatMap((role) =>
      members.flatMap((member) => (member.role === role ? member.nodeId : [])),
    );
    const leader = this.leaderOf(groupIdx);
    return { nodeIds, leader: nodeIds.includes(leader) ? leader : 0 };
  }

  leaderOf(groupIdx: number): number {
    const known = this.serves(groupIdx)
      ? this.#context.groups.at(groupIdx)?.view
      : this.#routes.get(groupIdx);
    return known?.leader ?? 0;
  }

  /** The peer to ask. 0: none of the group's other voters is up. Undefined: it has no others. */
  peerFor(groupIdx: number): number | undefined {
    const { nodeId: self } = this.#context;
    const voters = this.#otherVoters(groupIdx);
    if (voters.length === 0) return undefined;
    const route = this.#routes.get(groupIdx);
    if (route !== undefined && voters.includes(route.nodeId) && this.#isUp(route.nodeId)) return route.nodeId;
    const up = voters.filter(this.#isUp);
    const nodeId = up[(groupIdx + self) % up.length] ?? 0;
    this.#routes.set(groupIdx, { nodeId, leader: 0 });
    return nodeId;
  }

  /**
   * The peer that gets a read from nearby: the member with the shortest round trip that is up, has not just failed, and does not
   * lag. Undefined if there is none, or if this node's own replica can answer without a long wait.
   */
  nearest(
    groupIdx: number,
    { instanceId, staleMs }: NonNullable<CallRequest<'view'>['nearby']>,
  ): number | undefined {
    const { nodeId: self, clock, peers, groups, lag } = this.#context;
    const own = this.serves(groupIdx) ? groups.at(groupIdx) : undefined;
    if (own?.leadership.lagsAlone === false) return undefined;
    if (own !== undefined && staleMs === Infinity && own.executor.executedUpTo >= instanceId)
      return undefined;
    const sinceMs = clock.monotonicMs() - AVOID_MS;
    const distanceOf = (nodeId: number): number =>
      Math.min(peers.liveness.links.roundTripTo(nodeId), Number.MAX_VALUE);
    return this.#membersOf(groupIdx)
      .map(({ nodeId }) => nodeId)
      .filter(
        (nodeId) =>
          nodeId !== self &&
          this.#isUp(nodeId) &&
          !lag.peerLags(nodeId, groupIdx) &&
          (this.#failedMs.get(nodeId) ?? -Infinity) < sinceMs,
      )
      .toSorted((a, b) => distanceOf(a) - distanceOf(b))[0];
  }

  /** A peer has answered, and has named the leader. Asking that one saves a hop. */
  answered(groupIdx: number, leader: number): void {
    const route = this.#routes.get(groupIdx);
    if (route === undefined || route.leader === leader) return;
    route.leader = leader;
    if (this.#otherVoters(groupIdx).includes(leader) && this.#isUp(leader)) route.nodeId = leader;
  }

  /** A peer could not serve the group, so the next one gets its turn. */
  failed(groupIdx: number, nodeId: number): void {
    this.#failedMs.set(nodeId, this.#context.clock.monotonicMs());
    const route = this.#routes.get(groupIdx);
    if (route?.nodeId !== nodeId) return;
    const up = this.#otherVoters(groupIdx).filter(this.#isUp);
    route.nodeId = up[(up.indexOf(nodeId) + 1) % up.length] ?? 0;
  }

  readonly #isUp = (nodeId: number): boolean => this.#context.peers.liveness.isUp(nodeId);

  votersOf(groupIdx: number): number[] {
    return this.#membersOf(groupIdx).flatMap(({ role, nodeId }) => (role === 'voter' ? nodeId : []));
  }

  /** Without a directory, a node knows the members only of the groups that it runs. Any peer may then be a voter. */
  #otherVoters(groupIdx: number): number[] {
    const { groups, directory, peers } = this.#context;
    const isUnlisted = groups.at(groupIdx) === undefined && directory.entryOf(groupIdx) === undefined;
    if (isUnlisted && directory.exists(groupIdx)) return peers.liveness.nodeIds;
    return this.votersOf(groupIdx).filter((nodeId) => nodeId !== this.#context.nodeId);
  }

  /** The group's own log is ahead of the directory, unless this node is still learning it or has left. */
  #membersOf(groupIdx: number): readonly TargetMember[] {
    const group = this.#context.groups.at(groupIdx);
    const entry = groupIdx === 0 ? undefined : this.#context.directory.entryOf(groupIdx);
    if (entry === undefined || group?.view.bound === true) return group?.members ?? [];
    return entry.state === 'destroyed' ? [] : entry.members;
  }
}
