/**
 * Plans the offline repair from the contents of the remaining folders. `apply` plans again, and compares the hash with
 * that of the plan that the operator has seen. The hash covers the outcome, not how far each folder is, so it stays the
 * same after an `apply` that was interrupted when it had extended only some of the logs.
 *
 * An `apply` that reached only some of the folders cannot lead to two histories:
 * - In the new generation, a quorum of the new configuration is needed, and its members are the survivors.
 * - The remaining folders are still in the old generation. They are less than a quorum there, or there would be no
 *   repair. Restored folders may be a quorum there, but only while the others are no quorum in the new generation.
 * - A folder moves to the new generation in one commit, so it is never in both. The generations exchange no messages.
 *
 * So the new generation makes progress once a quorum of the survivors has reached it. The old generation then does not, as
 * long as the dead nodes stay dead. The operator vouches for that.
 */

import { createHash, randomBytes } from 'node:crypto';
import { decodeBatch } from '@gaios/sm-base';
import {
  ballotAbove,
  boundStorage,
  configurationAfter,
  hasReached,
  initialConfiguration,
  isInitial,
  quorumSystem,
  votersOf,
  type Configuration,
  type Member,
} from '@gaios/core';
import { RESTORED_PLAN } from '@gaios/core/internal';
import { agreementOf, checkOneCluster, type Agreement, type Witness } from './agreement.ts';
import type { FinishedGroup, GroupPlan, GroupSight, RepairedGroup, RepairPlan, Survivor } from './model.ts';
import { checkOneHistory, lacksVotes } from './restored.ts';
import { tailOf } from './tail.ts';

/** The logs keep the hash, so an interrupted repair goes on as it began. */
export const isForRestored = (hash: string): boolean => hash.startsWith(RESTORED_PLAN);

/**
 * The name under which the logs keep a repair, and from which its gids follow. The same snapshots may be restored twice,
 * for production and for staging. Those must become two clusters, so chance is added to the hash.
 */
export const nameOf = ({ hash, isRestored, begun }: RepairPlan): string =>
  begun ?? (isRestored ? `${hash}-${randomBytes(8).toString('hex')}` : hash);

export const hashIn = (name: string): string => name.replace(/-.*/, '');

/**
 * `restored`: the operator says that the folders are snapshots or copies.
 * @throws GaiosError REPAIR_UNDECIDED, REPAIR_FOLDERS
 */
export const planRepair = (survivors: readonly Survivor[], { restored = false } = {}): RepairPlan => {
  const ordered = survivors.toSorted((a, b) => a.identity.nodeId - b.identity.nodeId);
  checkOneCluster(witnessesOf(0, ordered));
  const ids = [...new Set(ordered.flatMap(({ groups }) => [...groups.keys()]))].toSorted((a, b) => a - b);
  const planAll = (isRestored: boolean): GroupPlan[] =>
    ids.map((groupIdx) => planGroup(groupIdx, ordered, isRestored));
  const isRestored =
    restored ||
    ordered.some(({ isRolledBack }) => isRolledBack) ||
    ids.some((groupIdx) => lacksVotes(witnessesOf(groupIdx, ordered)));
  const groups = planAll(isRestored);
  const begun = groups.find((group): group is FinishedGroup => group.kind === 'finish')?.plan;
  if (begun === undefined)
    return { hash: hashOf(groups, ordered, isRestored), isRestored, groups, survivors: ordered };
  // An interrupted repair is finished before any other group is repaired. Then the operator plans again. But nothing would
  // show later that restored folders still have a group in its old generation, so their repair goes on with all groups.
  const rest = isForRestored(begun)
    ? planAll(true).map((group) =>
        group.kind === 'repair' && isRepairedBy(begun, group) ? done(group) : group,
      )
    : groups.map((group) => (group.kind === 'repair' ? postponed(group) : group));
  return { hash: hashIn(begun), isRestored: isForRestored(begun), begun, groups: rest, survivors: ordered };
};

const isRepairedBy = (name: string, { current }: RepairedGroup): boolean =>
  current.formerEras?.at(-1)?.plan === name;

const done = ({ groupIdx, excluded }: RepairedGroup): GroupPlan => ({
  kind: 'untouched',
  groupIdx,
  excluded,
  why: 'it is repaired already',
});

const postponed = ({ groupIdx, excluded }: RepairedGroup): GroupPlan => ({
  kind: 'untouched',
  groupIdx,
  excluded,
  why: 'an earlier repair must be finished first; then plan again',
});

const nothing: GroupSight = {
  meta: {
    promised: 0,
    promisedTo: '',
    chosenUpTo: 0,
    checksum: 0,
    minChosen: 1,
    configuration: new Uint8Array(0),
  },
  concluded: undefined,
  chainAt: new Map([[0, 0]]),
  isWhole: true,
  ballotMax: 0,
  tail: [],
  checkpointAt: 0,
};

const witnessesOf = (groupIdx: number, survivors: readonly Survivor[]): Witness[] =>
  survivors.map(({ identity: { nodeId, storageId }, groups }) => ({
    nodeId,
    storageId,
    sight: groups.get(groupIdx) ?? nothing,
  }));

export const NO_MEMBER = 'none of these nodes is a member';

const planGroup = (groupIdx: number, survivors: readonly Survivor[], isRestored: boolean): GroupPlan => {
  if (isRestored) checkOneHistory(groupIdx, survivors);
  const witnesses = witnessesOf(groupIdx, survivors);
  const agreement = agreementOf(groupIdx, witnesses);
  const { kept, unfinished, excluded } = agreement;
  const untouched = (why: string): GroupPlan => ({ kind: 'untouched', groupIdx, why, excluded });
  const [best] = kept;
  if (best === undefined) return untouched('no folder can be used');
  if (unfinished.length > 0) return finishOf(groupIdx, best, agreement);
  const certainUpTo = best.sight.meta.chosenUpTo;
  const tail = tailOf(certainUpTo, kept);
  const atCertain = best.sight.concluded?.configuration ?? initialConfiguration([]);
  const current = tail.reduce(
    (configuration, { instanceId, value }) =>
      configurationAfter(configuration, instanceId, decodeBatch(value).proposals),
    atCertain,
  );
  if (isInitial(current)) return untouched(whyNeverBootstrapped(survivors));
  const votes = votesIn(current, kept);
  if (!isRestored && isAlive(atCertain, current, kept)) {
    const isWhole = votes.size === votersOf(current).length;
    return untouched(
      isWhole
        ? 'no voter is missing'
        : 'these nodes form a quorum: start them, and remove the dead nodes with `gaios member remove --force`',
    );
  }
  const members = membersOf(current, kept);
  if (members.length === 0) return untouched(NO_MEMBER);
  const owner = members.find(({ role }) => role === 'voter') ?? members[0]!;
  return {
    kind: 'repair',
    groupIdx,
    excluded,
    source: best.nodeId,
    certainUpTo,
    checksum: best.sight.meta.checksum,
    tail,
    current,
    members,
    removed: everybody(current).filter((old) => !members.some(({ nodeId }) => nodeId === old.nodeId)),
    voters: votersOf(current).length,
    votersLeft: votes.size,
    ballot: ballotAbove(owner.nodeId, ...witnesses.map(({ sight }) => sight.ballotMax)),
  };
};

/**
 * A new disk that replaced an old one knows nothing until it has learned the log, so the group may be on the old disk.
 */
const whyNeverBootstrapped = (survivors: readonly Survivor[]): string => {
  if (survivors.some(({ setAside }) => setAside !== undefined))
    return 'these folders hold no data of this group, but some of them have a new disk in place of an old one; see above';
  const sights = survivors.flatMap(({ groups }) => [...groups.values()]);
  const why =
    'it was never bootstrapped, as far as these folders know: if another folder is left, plan again with that one';
  return sights.some(({ meta, tail }) => meta.chosenUpTo > 0 || tail.length > 0)
    ? `${why}. Keep these folders, which hold other groups`
    : `${why}. If not, bootstrap a new cluster in new folders, on nodes that are all alive`;
};

const votesIn = (configuration: Configuration, witnesses: readonly Witness[]): Set<number> => {
  const voters = votersOf(configuration);
  // A replica that is returning has neither the vote nor the memory of the one that its disk had before.
  const hasJoined = ({ sight }: Witness): boolean =>
    sight.concluded?.joinsAt === undefined || hasReached(configuration, sight.concluded.joinsAt);
  return new Set(
    witnesses
      .filter(hasJoined)
      .filter(({ nodeId, storageId }) => boundStorage(configuration, nodeId) === storageId)
      .map(({ nodeId }) => nodeId)
      .filter((nodeId) => voters.includes(nodeId)),
  );
};

/** Whether the group can continue without a repair. If its bootstrap is not certain yet, it needs all of its voters. */
const isAlive = (
  atCertain: Configuration,
  current: Configuration,
  witnesses: readonly Witness[],
): boolean => {
  if (!isInitial(atCertain)) return quorumSystem(atCertain).isQuorum(votesIn(atCertain, witnesses));
  return votesIn(current, witnesses).size === votersOf(current).length;
};

/** The members of both sides of a joint configuration. A node on both sides appears as it is on the new side. */
const everybody = ({ members, outgoing = [] }: Configuration): readonly Member[] => [
  ...members,
  ...outgoing.filter((old) => !members.some(({ nodeId }) => nodeId === old.nodeId)),
];

/**
 * The members of the new generation, with their disks. A disk need not have been bound before: a promise that it may
 * have forgotten was made in the old generation. A disk that has lost its binding is never bound again. If no voter is
 * left, the learners become voters.
 */
const membersOf = (current: Configuration, witnesses: readonly Witness[]): readonly Member[] => {
  const { formerDisks = [] } = current;
  const voters = votersOf(current);
  const left = everybody(current).flatMap(({ nodeId, address }): Member[] => {
    const witness = witnesses.find((each) => each.nodeId === nodeId);
    if (witness === undefined || formerDisks.includes(witness.storageId)) return [];
    const role = voters.includes(nodeId) ? 'voter' : 'learner';
    return [{ nodeId, address, role, storageId: witness.storageId }];
  });
  const hasVoter = left.some(({ role }) => role === 'voter');
  const members = hasVoter ? left : left.map((member): Member => ({ ...member, role: 'voter' }));
  return members.toSorted((a, b) => a.nodeId - b.nodeId);
};

const finishOf = (
  groupIdx: number,
  { nodeId, sight }: Witness,
  { unfinished, excluded }: Agreement,
): GroupPlan => {
  const { meta, concluded } = sight;
  const plan = concluded?.configuration.formerEras?.at(-1)?.plan;
  if (concluded === undefined || plan === undefined) throw new Error('an unfinished repair has a plan');
  return {
    kind: 'finish',
    groupIdx,
    excluded,
    source: nodeId,
    upTo: meta.chosenUpTo,
    nodeIds: unfinished.map((each) => each.nodeId),
    concluded,
    checksum: meta.checksum,
    plan,
  };
};

const sha256 = (...parts: readonly (string | Uint8Array)[]): string => {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length}:`).update(part);
  return hash.digest('hex');
};

/** 128 bits make a collision practically impossible, and are still short enough to type. */
const HASH_DIGITS = 32;

const hashOf = (
  groups: readonly GroupPlan[],
  survivors: readonly Survivor[],
  isRestored: boolean,
): string => {
  const repaired = groups.filter((group): group is RepairedGroup => group.kind === 'repair');
  if (repaired.length === 0) return '';
  const outcome = repaired.map(({ groupIdx, certainUpTo, checksum, tail, current, members }) => ({
    groupIdx,
    certainUpTo,
    checksum,
    tail: tail.map(({ instanceId, fate, value }) => [instanceId, fate, sha256(value)]),
    current,
    members,
  }));
  const disks = survivors.map(({ identity }) => [identity.nodeId, identity.storageId]);
  const digits = sha256(JSON.stringify({ format: 1, disks, outcome })).slice(0, HASH_DIGITS);
  return isRestored ? RESTORED_PLAN + digits : digits;
};

/** The gid of the next generation. It follows from the name of the repair, so that one that is continued gives the same gid. */
export const nextGid = (plan: string, { groupIdx, current }: RepairedGroup): number => {
  for (let round = 0; ; round++) {
    const digits = sha256(plan, `${groupIdx}/${current.gid}/${round}`).slice(0, 13);
    const gid = Number.parseInt(digits, 16);
    const used = [current.gid, ...(current.formerEras ?? []).map((era) => era.gid)];
    if (gid > 0 && !used.includes(gid)) return gid;
  }
};
