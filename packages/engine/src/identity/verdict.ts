/**
 * The verdict of a handshake, on the peer and on this node's own disk (docs/internals/protocol.md, "Who may connect"). It
 * is a pure function: `handshakes.ts` gathers the facts and acts. verdict.test.ts explores all combinations of the facts.
 */

/** What this node knows when it meets a process that has sent a greeting. */
export interface Facts {
  /**
   * - `same`: the peer is of this cluster, or one of the two nodes belongs to none yet.
   * - `repaired`: this node's disk is not bound, and a repair has made the peer's cluster from this one.
   * - `left out`: a repair has made this cluster from the peer's, without the peer.
   */
  readonly cluster: 'same' | 'other' | 'repaired' | 'left out';
  /** Whether a log binds the peer's disk. `removed`: group 0 has dropped it here, and no other group binds it. */
  readonly disk: 'bound' | 'unknown' | 'removed';
  /**
   * Where the peer is. The first that applies counts.
   *
   * - `at its address`: where this node dials it.
   * - `as in the options`: where the `nodes` option has it. The options are newer if all nodes have moved at once.
   * - `moved`: where its own log has it, which is newer. A log that was rolled back may lack a move or an addition.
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
  /** The peer has seen more of this disk, but may be a clone. */
  | 'doubt'
  /** The cluster has gone on without the peer, and may lack writes that the peer has. */
  | 'removed'
  | 'second process'
  /** An unknown disk is not at the address in the log. */
  | 'elsewhere'
  /** This node has no log, and its options have another address for the peer. */
  | 'not as in the options';

export interface Judgement {
  /** Undefined: the peer passes. */
  readonly objection: Objection | undefined;
  /** `stop`: the node neither votes nor serves on this disk. `give up`: it also rebuilds on an empty one. */
  readonly ownDisk: 'keep' | 'stop' | 'give up';
}

export const judge = (facts: Facts): Judgement => {
  const ownDisk = ownDiskAfter(facts);
  return { objection: objectionTo(facts, ownDisk), ownDisk };
};

/** A repair may also have made a second cluster from copies of the folders. That one runs at other addresses. */
const isStranger = ({ cluster, place }: Facts): boolean =>
  cluster === 'repaired' ? place === 'moved' || place === 'elsewhere' : cluster !== 'same';

/**
 * Whether this node believes what the peer says about this node's disk. The clones of a whole cluster have its identity
 * and its disks, and have met each other's later boots. They must not be able to stop the original.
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
  // A clone must not take the place of its original, so only the process that the member reaches may rebuild.
  return offersRebuild && !hasDialled ? 'give up' : 'stop';
};

const objectionTo = (facts: Facts, ownDisk: Judgement['ownDisk']): Objection | undefined => {
  const { cluster, disk, place, isMember, up, hasLog } = facts;
  if (isStranger(facts)) return cluster === 'left out' ? 'removed' : 'other cluster';
  if (facts.isCopy) return 'copy';
  if (ownDisk !== 'keep') return 'own copy';
  if (facts.hasSeenMore) return disk === 'removed' ? 'removed' : 'doubt';
  // A node that has no address here is left to the admission.
  if (!isMember || disk !== 'unknown' || place === 'at its address') return undefined;
  // The peer may be the one with the log, and must not be advised to move. Nor must a member that is running.
  if (!hasLog) return 'not as in the options';
  return up === 'none' ? 'elsewhere' : 'second process';
};
