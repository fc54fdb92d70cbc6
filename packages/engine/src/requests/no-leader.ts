/** Explains why a call found no leader, for people and for programs. */

import { errorCodes, type Identity } from '@gaios/sm-base';
import { memberOf, votersOf, type ReplicaView } from '@gaios/core';
import type { PeerLiveness } from '../peers/liveness.ts';

export interface WhyNoLeader {
  /** The error code for a call that has run out of time. It is `TIMEOUT` if the group has a quorum. */
  readonly code: 'NO_QUORUM' | 'TIMEOUT';
  readonly detail: string;
  readonly facts: LeaderlessFacts;
}

export interface LeaderlessFacts {
  readonly isFounded: boolean;
  /** Other voters that are not up. */
  readonly down: readonly number[];
  /**
   * The voters in `down` that run but refuse this node's connection, and the reason that the first of them gives.
   * Absent if there are none.
   */
  readonly refusal?: { readonly nodeIds: readonly number[]; readonly reason: string };
  /**
   * Other voters that are up but do not vote, because their disk is not the disk that the configuration records for
   * them.
   */
  readonly unbound: readonly number[];
  /** The voters that are up but have sent nothing about the group. It matters only while the group is not bootstrapped. */
  readonly silent: readonly number[];
}

export interface Beginning {
  /** Whether the node's options create this group, as opposed to a group that is created later. */
  readonly isInitial: boolean;
  /**
   * Whether this node takes no part in bootstrapping the group, because its disk has replaced a lost disk, or the
   * option `bootstrap` is false.
   */
  readonly skipsBootstrap: boolean;
}

export interface Obstacles {
  /** The nodes whose disks are slow. */
  readonly slowDisks: readonly number[];
  /** Why this node cannot lead, although the group has a quorum. */
  readonly own: string | undefined;
}

/** Builds the error for a call that found no leader. The message names what a person should check next. */
export const whyNoLeader = (
  facts: LeaderlessFacts,
  { isInitial, skipsBootstrap }: Beginning,
  { slowDisks, own }: Obstacles,
): WhyNoLeader => {
  if (own !== undefined) return { code: 'TIMEOUT', detail: `${errorCodes.TIMEOUT}: ${own}`, facts };
  const { isFounded, down, unbound, silent, refusal } = facts;
  const absent = down.filter((nodeId) => refusal?.nodeIds.includes(nodeId) !== true);
  const who = [
    ...(down.length === 0 ? ['all voters are up'] : []),
    ...(absent.length === 0 ? [] : [`not up: ${absent.join(', ')}`]),
    ...(refusal === undefined ? [] : [`${refusalLine(refusal.nodeIds)}: ${refusal.reason}`]),
    ...(unbound.length === 0 ? [] : [`not voting, because the disk has changed: ${unbound.join(', ')}`]),
    ...(slowDisks.length === 0 ? [] : [`slow disks: ${slowDisks.join(', ')}`]),
  ].join('; ');
  const but = silent.length === 0 ? '' : `, but ${silentLine(silent)}`;
  const waits = isInitial
    ? `the group is not bootstrapped yet; bootstrapping it needs all the voters named in the options (${who}${but})`
    : `the group is not bootstrapped yet, or this node has not learned it (${who}${but}); see \`gaios status\``;
  const notBootstrapped = skipsBootstrap ? `${LEARNS_ONLY} (${who})` : waits;
  const detail = isFounded ? `no leader is known (${who})` : notBootstrapped;
  return { code: 'NO_QUORUM', detail: `${errorCodes.NO_QUORUM}: ${detail}`, facts };
};

/**
 * The message for a node that may not bootstrap the group. It avoids the words "not bootstrapped yet", since an
 * operator who read them might empty the data folders, and lose the data that was set aside there.
 */
export const LEARNS_ONLY =
  'this node has no data of the group and may not bootstrap it, so it is waiting for a node that has the log';

export const outsideLine = (nodeId: number): string =>
  `node ${nodeId} is not a member of the group, and fetches it only once it has been added`;

const refusalLine = (nodeIds: readonly number[]): string =>
  nodeIds.length === 1
    ? `node ${nodeIds[0]} refuses this node`
    : `nodes ${nodeIds.join(', ')} refuse this node`;

export const silentLine = (silent: readonly number[]): string =>
  `nothing was heard about this group from node ${silent.join(', ')}`;

/** The other voters of a group, as this node sees them. */
export class OtherVoters {
  readonly #self: Identity;
  readonly #replica: { readonly view: ReplicaView };
  readonly #liveness: Pick<PeerLiveness, 'isUp' | 'speaker' | 'refusalBy'>;
  /** Nodes that have sent anything about this group. Needed only until the group is bootstrapped. */
  #heard: Set<number> | undefined = new Set();

  constructor(
    self: Identity,
    replica: { readonly view: ReplicaView },
    liveness: Pick<PeerLiveness, 'isUp' | 'speaker' | 'refusalBy'>,
  ) {
    this.#self = self;
    this.#replica = replica;
    this.#liveness = liveness;
  }

  get down(): number[] {
    return this.#others.filter((nodeId) => !this.#liveness.isUp(nodeId));
  }

  get unbound(): number[] {
    const { configuration } = this.#replica.view;
    if (configuration.version === 0) return [];
    return votersOf(configuration).filter((id) => {
      const present = this.#liveness.speaker(id)?.storageId;
      return present !== undefined && present !== memberOf(configuration, id)?.storageId;
    });
  }

  /**
   * Voters that are up but have sent nothing about this group. Empty while a voter is down: until all are up, silence
   * is normal.
   */
  get silent(): number[] {
    const heard = this.#heard;
    if (heard === undefined || this.#replica.view.configuration.version > 0 || this.down.length > 0)
      return [];
    return this.#others.filter((id) => this.#liveness.isUp(id) && !heard.has(id));
  }

  get facts(): LeaderlessFacts {
    const { down, unbound, silent } = this;
    const nodeIds = down.filter((nodeId) => this.#liveness.refusalBy(nodeId) !== undefined);
    const reason = nodeIds[0] === undefined ? undefined : this.#liveness.refusalBy(nodeIds[0]);
    const isFounded = this.#replica.view.configuration.version > 0;
    return {
      isFounded,
      down,
      unbound,
      silent,
      ...(reason !== undefined && { refusal: { nodeIds, reason } }),
    };
  }

  hear(nodeId: number): void {
    if (this.#heard === undefined) return;
    if (this.#replica.view.historyId === 0) this.#heard.add(nodeId);
    else this.#heard = undefined;
  }

  get #others(): number[] {
    return votersOf(this.#replica.view.configuration).filter((nodeId) => nodeId !== this.#self.nodeId);
  }
}
