/** What a group starts with: the options for an initial group, or the group's entry in the directory of groups. */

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
  /** The nodes that bootstrap the group. If it is bootstrapped already: the nodes to learn it from. */
  readonly members: readonly Member[];
  /** The gid to bootstrap the group with; 0: a random one is drawn. */
  readonly gid: number;
  /** Counts the groups under this index; 0: an initial group. */
  readonly life: number;
  readonly kind: string;
  /** How many groups are bootstrapped together with group 0. Other groups lack this field. */
  readonly initialGroups?: number;
  /** The disks of which a majority bootstraps the group. Absent: it takes all voters, or the group is bootstrapped. */
  readonly founders?: readonly Speaker[];
}

/**
 * What a group starts from, given its entry in the directory. If the group is already bootstrapped, this node begins as a
 * learner. Its log will say what role it has by now.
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
  gid,
  life,
  kind,
  ...(founders && { founders }),
});

/** What the disk holds of a group. */
export interface StoredIncarnation {
  readonly life: number;
  /** The group's gid, or 0 if it is not bootstrapped yet, as far as the disk knows. */
  readonly gid: number;
  readonly configuration: Configuration | undefined;
}

export const storedIncarnation = ({ stored }: StoredReplica): StoredIncarnation => {
  const bytes = stored?.meta.configuration;
  const concluded = bytes === undefined || bytes.length === 0 ? undefined : decodeConcluded(bytes);
  const configuration = concluded?.configuration;
  return { life: configuration?.life ?? 0, gid: configuration?.gid ?? 0, configuration };
};

/**
 * How many groups were bootstrapped with the cluster, according to the log of group 0; undefined: it does not say so yet.
 */
export const bootstrappedCount = (ofGroup0: Configuration | undefined): number | undefined =>
  ofGroup0 === undefined || isInitial(ofGroup0) ? undefined : (ofGroup0.initialGroups ?? 1);

/**
 * The number of initial groups. The options of the first start define it. Later options may name fewer, so the disk
 * counts, too. Bootstrapping takes the votes of all voters, so a group in which this disk has voted may be bootstrapped.
 */
export const initialCount = (groupCount: number, stored: ReadonlyMap<number, StoredReplica>): number => {
  const bootstrapped = [...stored].filter(([, replica]) => {
    const { life, gid } = storedIncarnation(replica);
    return life === 0 && (gid !== 0 || replica.tail.length > 0);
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
  if (disk.gid === 0 || gid === 0) return disk.life === life;
  if (disk.gid === gid) return true;
  const { formerEras = [] } = disk.configuration ?? {};
  return disk.life === life && (formerGids.includes(disk.gid) || formerEras.some((each) => each.gid === gid));
};

/** The members of the initial groups, as the options name them. */
export const initialMembers = ({ nodes }: Pick<CheckedOptions, 'nodes'>): Member[] =>
  nodes.map((node) => ({ ...node, storageId: '' }));

/** The last instance of which this disk has anything; 0: the log is empty. */
export const endOf = ({ stored, tail }: StoredReplica): number =>
  Math.max(stored?.meta.chosenUpTo ?? 0, tail.at(-1)?.instanceId ?? 0);
