/**
 * The verdict of a handshake, on the peer and on this node's own disk (docs/internals/protocol.md, "Who may connect"). It
 * is a pure function: `handshakes.ts` gathers the facts and acts. verdict.test.ts explores all combinations of the facts.
 */

/** What this node knows when it meets a process that has sent a greeting. */
export interface Facts {
  /**
   * How the peer's cluster relates to this node's.
   *
   * - `same`: the peer is of this cluster, or one of the two nodes belongs to none yet.
   * - `repaired`: this node's disk is not bound, and a repair has made the peer's cluster from this node's cluster.
   * - `left out`: a repair has made this cluster from the peer's cluster, without the peer.
   */
  readonly cluster: 'same' | 'other' | 'repaired' | 'left out';
  /**
   * Whether a log binds the peer's disk. `removed`: this node's log of group 0 has dropped the disk, and no other group
   * binds it.
   */
  readonly disk: 'bound' | 'unknown' | 'removed';
  /**
   * Where the peer is. The first case that applies counts.
   *
   * - `at its address`: the peer is at the address that this node dials.
   * - `as in the options`: the peer is at its address in the `nodes` option. The options are newer than the log if all
   *   nodes have moved at once.
   * - `moved`: the peer is at the address in its own log, which is newer than this node's. This node's log may lack a
   *   move or an addition if it was rolled back.
   */
  readonly place: 'at its address' | 'as in the options' | 'moved' | 'elsewhere';
  /** This node has an address for the peer's node id. */
  readonly isMember: boolean;
  /** The peer's credentials are valid for its node id. */
  readonly isNamed: boolean;
  /** Which process is up under the peer's node id. */
  readonly up: 'none' | 'this one' | 'another';
  /** The peer's disk lacks what this node has seen of it, or the peer says so itself. */
  readonly isCopy: boolean;
  /** This node's disk lacks what the peer has seen of it. */
  readonly hasSeenMore: boolean;
  /** The peer says that every group has a quorum without this node. */
  readonly offersRebuild: boolean;
  /** This node has dialled the peer, and not the other way round. */
  readonly hasDialled: boolean;
  /** This node knows already that its own disk was rolled back. */
  readonly isRolledBack: boolean;
  /** This node has some of the log of group 0. */
  readonly hasLog: boolean;
}

/** Why a peer is refused. */
export type Objection =
  | 'other cluster'
  | 'copy'
  | 'own copy'
  /** The peer has seen a later state of this node's disk, but is not believed, because it may be a clone. */
  | 'doubt'
  /** The cluster has gone on without the peer, and may lack writes that the peer has. */
  | 'removed'
  | 'second process'
  /** The peer has an unknown disk, and is not at the member's address in the log. */
  | 'elsewhere'
  /** This node has no log, and its options have another address for the peer. */
  | 'not as in the options';

export interface Judgement {
  /** Why the peer is refused. Undefined if the peer may connect. */
  readonly objection: Objection | undefined;
  /**
   * What becomes of this node's disk. `stop`: the node neither votes nor serves on it. `give up`: the node also
   * rebuilds on an empty disk.
   */
  readonly ownDisk: 'keep' | 'stop' | 'give up';
}

export const judge = (facts: Facts): Judgement => {
  const ownDisk = ownDiskAfter(facts);
  return { objection: objectionTo(facts, ownDisk), ownDisk };
};

/**
 * Whether the peer belongs to another cluster. A repaired cluster counts as another one if it runs at other addresses,
 * because the repair may have been made on copies of the folders.
 */
const isStranger = ({ cluster, place }: Facts): boolean =>
  cluster === 'repaired' ? place === 'moved' || place === 'elsewhere' : cluster !== 'same';

/**
 * Whether this node believes what the peer says about this node's disk. Clones of a whole cluster have the original's
 * cluster id and disk ids, and have seen later boots of each other. They must not be able to stop the original.
 */
const isWitness = (facts: Facts): boolean => {
  const { disk, place, isNamed, up, isCopy } = facts;
  const isRealMember = disk === 'bound' && isNamed && place !== 'elsewhere' && up !== 'another';
  return isRealMember && !isCopy && !isStranger(facts);
};

const ownDiskAfter = (facts: Facts): Judgement['ownDisk'] => {
  const { isRolledBack, hasSeenMore, offersRebuild, hasDialled } = facts;
  if (!isWitness(facts)) return isRolledBack ? 'stop' : 'keep';
  if (!isRolledBack && !hasSeenMore) return 'keep';
  // Give up the disk only if the member has dialled this process, which shows that the process is at the node's real
  // address. A clone must not rebuild, and so take the place of its original.
  return offersRebuild && !hasDialled ? 'give up' : 'stop';
};

const objectionTo = (facts: Facts, ownDisk: Judgement['ownDisk']): Objection | undefined => {
  const { cluster, disk, place, isMember, up, hasLog } = facts;
  if (isStranger(facts)) return cluster === 'left out' ? 'removed' : 'other cluster';
  if (facts.isCopy) return 'copy';
  if (ownDisk !== 'keep') return 'own copy';
  if (facts.hasSeenMore) return disk === 'removed' ? 'removed' : 'doubt';
  // Raise no objection to a node id that has no address here. The admission decides about it (peers/admission.ts).
  if (!isMember || disk !== 'unknown' || place === 'at its address') return undefined;
  // Use the objection `elsewhere`, whose advice is to move the member, only as the last resort. That advice would be
  // wrong if this node has no log, since the peer may have the real one, and also if the member is running.
  if (!hasLog) return 'not as in the options';
  return up === 'none' ? 'elsewhere' : 'second process';
};
