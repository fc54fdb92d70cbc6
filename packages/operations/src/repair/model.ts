/** What the offline repair reads from the folders, and what it decides. Plain data, so that planning needs no disk. */

import type { GroupMeta, Identity, LogRecord } from '@gaios/sm-base';
import type { ConcludedConfiguration, Configuration, Member } from '@gaios/core';

/** The state of one group in one data folder. */
export interface GroupSight {
  readonly meta: GroupMeta;
  /** Undefined if this folder does not know that the group was bootstrapped. */
  readonly concluded: ConcludedConfiguration | undefined;
  /**
   * The chained checksum at each instance where the log of some folder ends, as far as this log reaches. It covers the
   * whole history. Two folders have the same history if their checksums match where the shorter log ends.
   */
  readonly chainAt: ReadonlyMap<number, number>;
  /** False if the log has a gap, or does not match its stored checksum. */
  readonly isWhole: boolean;
  /** The highest ballot in the log, the promise and the configuration. */
  readonly ballotMax: number;
  /** What was accepted or learned above `meta.chosenUpTo`. */
  readonly tail: readonly LogRecord[];
  /** When the last chosen instance was proposed, if the log tells. */
  readonly lastMs?: number;
  /** Instance of the newest checkpoint, or 0. */
  readonly checkpointAt: number;
}

/** A remaining data folder. */
export interface Survivor {
  readonly folder: string;
  readonly identity: Identity;
  /** Set if the folder was moved: the reason to think so. Such a folder must be adopted before a repair. */
  readonly moved?: string;
  /** Set if a node has replaced the disk in this folder by a new one: where it keeps the old disk. */
  readonly setAside?: string;
  /** Set if a member or another of the folders has seen a later state of the disk. */
  readonly isRolledBack?: true;
  /** Set if the folder's cluster is a copy. */
  readonly copyId?: number | undefined;
  readonly groups: ReadonlyMap<number, GroupSight>;
}

export interface Excluded {
  readonly nodeId: number;
  readonly why: string;
}

/** What a repair makes of one instance above the certain ones. */
export interface TailInstance {
  readonly instanceId: number;
  /**
   * `chosen`: a folder knows that the value was chosen. `accepted`: the value with the highest remaining ballot.
   * `lost`: no folder has a value, or the instance comes after such a gap.
   */
  readonly fate: 'chosen' | 'accepted' | 'lost';
  /** The node whose folder has the value; 0 if it is lost. */
  readonly from: number;
  readonly ballot: number;
  /** A no-op if the instance is lost. */
  readonly value: Uint8Array;
}

export interface UntouchedGroup {
  readonly kind: 'untouched';
  readonly groupIdx: number;
  readonly why: string;
  readonly excluded: readonly Excluded[];
}

/** A group that has lost its quorum and continues in a new generation. */
export interface RepairedGroup {
  readonly kind: 'repair';
  readonly groupIdx: number;
  readonly excluded: readonly Excluded[];
  /** The node whose log up to `certainUpTo` all members get. */
  readonly source: number;
  readonly certainUpTo: number;
  /** Chained checksum at `certainUpTo`. */
  readonly checksum: number;
  /** The instances above `certainUpTo`, without a gap. The repair's change of configuration follows them. */
  readonly tail: readonly TailInstance[];
  /** The configuration in which the repair's change is proposed. */
  readonly current: Configuration;
  readonly members: readonly Member[];
  readonly removed: readonly Member[];
  /** Number of voters in `current`, and how many of them are left. */
  readonly voters: number;
  readonly votersLeft: number;
  /** Above every ballot in any folder. */
  readonly ballot: number;
}

/**
 * A group whose repair was interrupted: some folders are in the new generation, and the others still have to follow.
 */
export interface FinishedGroup {
  readonly kind: 'finish';
  readonly groupIdx: number;
  readonly excluded: readonly Excluded[];
  readonly source: number;
  readonly upTo: number;
  /** Nodes whose folders are still to be written. */
  readonly nodeIds: readonly number[];
  readonly concluded: ConcludedConfiguration;
  readonly checksum: number;
  readonly plan: string;
}

export type GroupPlan = UntouchedGroup | RepairedGroup | FinishedGroup;

export interface RepairPlan {
  /** '' if there is nothing to do. */
  readonly hash: string;
  /** The folders are snapshots or copies, as the operator has said or as they show. Then every group is repaired. */
  readonly isRestored: boolean;
  /** Set if the plan finishes a repair: the name under which the logs have it. */
  readonly begun?: string;
  readonly groups: readonly GroupPlan[];
  readonly survivors: readonly Survivor[];
}
