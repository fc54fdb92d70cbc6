/**
 * Determines the initial configuration of a group. An initial group takes it from the options, and any other group from
 * its entry in the directory of groups.
 */

import {
  decodeConcluded,
  isInitial,
  type Configuration,
  type Member,
  type Speaker,
  type StoredReplica,
} from '@gaios/core';
import type { GroupEntry } from '@gaios/config-sm';
import type { CheckedOptions } from '../api/options.ts';

export interface GroupBootstrap {
  /**
   * The nodes that bootstrap the group. If the group is already bootstrapped, these are the nodes from which to learn
   * its log.
   */
  readonly members: readonly Member[];
  /** The history id to bootstrap the group with. If it is 0, a random history id is chosen. */
  readonly historyId: number;
  /**
   * The incarnation number, which counts the groups that were created under this index. It is 0 for an initial group.
   */
  readonly life: number;
  readonly kind: string;
  /** How many groups are bootstrapped together with group 0. Other groups lack this field. */
  readonly initialGroups?: number;
  /**
   * The voters' disks, a majority of which is enough to bootstrap the group. If absent, the bootstrap needs all voters,
   * or has already happened.
   */
  readonly founders?: readonly Speaker[];
}

/**
 * Returns the initial configuration of a group, given its entry in the directory. If the group is already bootstrapped,
 * this node begins as a learner, and finds its current role in the log.
 */
export const bootstrapOf = (
  { members, gid, life, kind, version }: GroupEntry,
  nodeId: number,
  founders?: readonly Speaker[],
): GroupBootstrap => ({
  members: members.map((member) => ({
    ...member,
    role: version > 0 && member.nodeId === nodeId ? 'learner' : member.role,
    storageId: '',
  })),
  historyId: gid,
  life,
  kind,
  ...(founders && { founders }),
});

/** Identifies which incarnation of a group is stored on the disk. */
export interface StoredIncarnation {
  readonly life: number;
  /** The group's history id, or 0 if it is not bootstrapped yet, as far as the disk knows. */
  readonly historyId: number;
  readonly configuration: Configuration | undefined;
}

export const storedIncarnation = ({ stored }: StoredReplica): StoredIncarnation => {
  const bytes = stored?.meta.configuration;
  const concluded = bytes === undefined || bytes.length === 0 ? undefined : decodeConcluded(bytes);
  const configuration = concluded?.configuration;
  return { life: configuration?.life ?? 0, historyId: configuration?.gid ?? 0, configuration };
};

/**
 * Returns how many groups were bootstrapped with the cluster, according to the configuration of group 0. Returns
 * undefined if group 0 does not record that yet.
 */
export const bootstrappedCount = (ofGroup0: Configuration | undefined): number | undefined =>
  ofGroup0 === undefined || isInitial(ofGroup0) ? undefined : (ofGroup0.initialGroups ?? 1);

/**
 * Returns the number of initial groups, which the options of the first start define. Later options may name fewer
 * groups, so the groups on disk count, too. That includes a group in which this disk has only voted: bootstrapping
 * takes the votes of all voters, so that group may be bootstrapped.
 */
export const initialCount = (groupCount: number, stored: ReadonlyMap<number, StoredReplica>): number => {
  const bootstrapped = [...stored].filter(([, replica]) => {
    const { life, historyId } = storedIncarnation(replica);
    return life === 0 && (historyId !== 0 || replica.tail.length > 0);
  });
  return bootstrapped.reduce((count, [groupIdx]) => Math.max(count, groupIdx + 1), groupCount);
};

/**
 * Whether the disk holds the incarnation of the group that the entry describes. Comparing `life` is not enough: a
 * repair of group 0 may have lost the creation of a group, and another group was then created with the same index and
 * incarnation. Comparing `gid` is not enough either, because a repair of the group itself changes it.
 */
export const isSameIncarnation = (
  disk: StoredIncarnation,
  { life, gid, formerGids = [] }: GroupEntry,
): boolean => {
  if (disk.historyId === 0 || gid === 0) return disk.life === life;
  if (disk.historyId === gid) return true;
  const { formerEras = [] } = disk.configuration ?? {};
  return (
    disk.life === life && (formerGids.includes(disk.historyId) || formerEras.some((each) => each.gid === gid))
  );
};

/** The members of the initial groups, as the options name them. */
export const initialMembers = ({ nodes }: Pick<CheckedOptions, 'nodes'>): Member[] =>
  nodes.map((node) => ({ ...node, storageId: '' }));

/** Returns the last instance in the stored log, whether it is chosen or only accepted, or 0 if the log is empty. */
export const endOf = ({ stored, tail }: StoredReplica): number =>
  Math.max(stored?.meta.chosenUpTo ?? 0, tail.at(-1)?.instanceId ?? 0);
