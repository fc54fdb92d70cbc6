/** Decides which data folders hold the same history of a group, and which ones a repair must leave out. */

import { GaiosError } from '@gaios/sm-base';
import { boundStorage, type FormerEra } from '@gaios/core';
import type { Excluded, GroupSight } from './model.ts';

export interface Witness {
  readonly nodeId: number;
  readonly storageId: string;
  readonly sight: GroupSight;
}

export interface Agreement {
  /** Folders of one history and one generation, or of no generation yet. The longest log comes first. */
  readonly kept: readonly Witness[];
  /**
   * Folders in a former generation, with the beginning of the history of `kept`: an interrupted repair did not reach
   * them.
   */
  readonly unfinished: readonly Witness[];
  readonly excluded: readonly Excluded[];
}

const erasOf = ({ concluded }: GroupSight): readonly FormerEra[] => concluded?.configuration.formerEras ?? [];
/** The incarnation of the group: higher after the group was destroyed and created again. */
const incarnationOf = ({ concluded }: GroupSight): number => concluded?.configuration.life ?? 0;
const gidOf = ({ concluded }: GroupSight): number => concluded?.configuration.gid ?? 0;

/** @throws GaiosError REPAIR_UNDECIDED if as many folders hold one history as another */
export const agreementOf = (groupIdx: number, witnesses: readonly Witness[]): Agreement => {
  const excluded: Excluded[] = [];
  const whole = witnesses.filter(({ nodeId, sight }) => {
    if (!sight.isWhole) excluded.push({ nodeId, why: 'its log does not match its own checksum' });
    return sight.isWhole;
  });
  const { kept, unfinished } = ofOneEra(whole, excluded);
  const agreed = ofOneHistory(groupIdx, kept, excluded);
  const [best] = agreed;
  const behind = unfinished.filter((each) => {
    const isSame = best !== undefined && agree(each.sight, best.sight);
    if (!isSame) excluded.push({ nodeId: each.nodeId, why: DIVERGED });
    return isSame;
  });
  checkAll(groupIdx, [...agreed, ...behind]);
  return { kept: agreed, unfinished: behind, excluded };
};

const DIVERGED = "DIVERGED: its history differs from the other nodes' history";

/**
 * Checks that all folders belong to one cluster. A cluster keeps the same group 0 for ever, apart from its generations.
 * The histories of two clusters must not be compared: the longer log would win by chance, in some groups that of one
 * cluster and in some groups that of the other.
 * @throws GaiosError REPAIR_FOLDERS
 */
export const checkOneCluster = (witnesses: readonly Witness[]): void => {
  const bootstrapped = witnesses.filter(({ sight }) => gidOf(sight) !== 0);
  for (const [index, a] of bootstrapped.entries()) {
    const b = bootstrapped.slice(0, index).find((each) => !isOfOneLine(each.sight, a.sight));
    if (b === undefined) continue;
    const nodeIds = [b.nodeId, a.nodeId];
    const gids = [gidOf(b.sight), gidOf(a.sight)];
    throw new GaiosError(
      'REPAIR_FOLDERS',
      `the folders of nodes ${nodeIds.join(' and ')} belong to different clusters, or were repaired separately (gid ${gids.join(' and ')} in group 0): name only the folders of one cluster`,
      { facts: { nodeIds, gids } },
    );
  }
};

/** Whether the generation of one is a present or former generation of the other. */
const isOfOneLine = (a: GroupSight, b: GroupSight): boolean => {
  const isIn = (gid: number, sight: GroupSight): boolean =>
    gid === gidOf(sight) || erasOf(sight).some((era) => era.gid === gid);
  return isIn(gidOf(a), b) || isIn(gidOf(b), a);
};

/**
 * Keeps the folders of the newest generation. A folder in an older generation may be one that an interrupted repair did
 * not reach.
 */
const ofOneEra = (
  witnesses: readonly Witness[],
  excluded: Excluded[],
): Pick<Agreement, 'kept' | 'unfinished'> => {
  const newest = witnesses.reduce<Witness | undefined>(
    (best, each) => (best === undefined || isNewer(each.sight, best.sight) ? each : best),
    undefined,
  );
  const kept: Witness[] = [];
  const unfinished: Witness[] = [];
  if (newest === undefined) return { kept, unfinished };
  for (const each of witnesses) {
    const place = placeOf(each, newest.sight);
    if (place === 'kept') kept.push(each);
    else if (place === 'unfinished') unfinished.push(each);
    else excluded.push({ nodeId: each.nodeId, why: place });
  }
  return { kept, unfinished };
};

const isNewer = (a: GroupSight, b: GroupSight): boolean => {
  if (incarnationOf(a) !== incarnationOf(b)) return incarnationOf(a) > incarnationOf(b);
  if (erasOf(a).length !== erasOf(b).length) return erasOf(a).length > erasOf(b).length;
  return a.meta.chosenUpTo > b.meta.chosenUpTo;
};

const placeOf = ({ nodeId, storageId, sight }: Witness, newest: GroupSight): string => {
  const gid = gidOf(sight);
  if (gid === gidOf(newest)) return 'kept';
  const eras = erasOf(newest);
  const configuration = newest.concluded?.configuration;
  const isBound = configuration !== undefined && boundStorage(configuration, nodeId) === storageId;
  if (gid === 0) return isBound && eras.length > 0 ? 'unfinished' : 'kept';
  const era = eras.find((each) => each.gid === gid);
  if (era === undefined) return `it belongs to another group: gid ${gid}, not ${gidOf(newest)}`;
  if (!isBound) return 'a repair has removed its disk from this group';
  if (sight.meta.chosenUpTo <= era.certainUpTo) return 'unfinished';
  return `${DIVERGED}: it continued in the era (gid ${gid}) that a repair ended after instance ${era.certainUpTo}`;
};

/** The checksums of both logs where the shorter one ends. Undefined if one log ends before the other begins. */
const sumsOf = (a: GroupSight, b: GroupSight): readonly [number, number] | undefined => {
  const common = Math.min(a.meta.chosenUpTo, b.meta.chosenUpTo);
  const [left, right] = [a.chainAt.get(common), b.chainAt.get(common)];
  return left === undefined || right === undefined ? undefined : [left, right];
};

/**
 * Whether nothing shows that the histories differ. This includes two logs of which one ends before the other begins.
 * The folder with the shorter log must not be left out: what it accepted above its log may be all that is left of a
 * chosen value. It gets a log that begins later (fill.ts).
 */
export const agree = (a: GroupSight, b: GroupSight): boolean => {
  const [left, right] = sumsOf(a, b) ?? [];
  return left === right;
};

/** Whether the histories were compared and are the same. A folder that cannot be compared supports no other. */
const supports = (a: GroupSight, b: GroupSight): boolean => sumsOf(a, b) !== undefined && agree(a, b);

const undecided = (groupIdx: number, a: Witness, b: Witness): GaiosError => {
  const nodeIds = [a.nodeId, b.nodeId];
  return new GaiosError(
    'REPAIR_UNDECIDED',
    `group ${groupIdx}: nodes ${nodeIds.join(' and ')} have different histories, and no majority of the folders shows which one is right; leave one of them out`,
    { facts: { groupIdx, nodeIds } },
  );
};

/** Two folders may contradict each other although neither can be compared with the longest log. */
const checkAll = (groupIdx: number, witnesses: readonly Witness[]): void => {
  for (const a of witnesses) {
    const b = witnesses.find((each) => !agree(a.sight, each.sight));
    if (b !== undefined) throw undecided(groupIdx, a, b);
  }
};

const ofOneHistory = (
  groupIdx: number,
  witnesses: readonly Witness[],
  excluded: Excluded[],
): readonly Witness[] => {
  const ranked = witnesses
    .map((witness) => ({
      witness,
      supporters: witnesses.filter((each) => supports(each.sight, witness.sight)),
    }))
    .toSorted(
      (a, b) =>
        b.supporters.length - a.supporters.length ||
        b.witness.sight.meta.chosenUpTo - a.witness.sight.meta.chosenUpTo ||
        a.witness.nodeId - b.witness.nodeId,
    );
  const [first] = ranked;
  if (first === undefined) return [];
  const rival = ranked.find(
    ({ witness, supporters }) =>
      !agree(witness.sight, first.witness.sight) && supporters.length === first.supporters.length,
  );
  if (rival !== undefined) throw undecided(groupIdx, first.witness, rival.witness);
  for (const { nodeId, sight } of witnesses)
    if (!agree(sight, first.witness.sight)) excluded.push({ nodeId, why: DIVERGED });
  // The longest log first, then the lowest node id, so that the same folders always give the same plan.
  const kept = witnesses.filter((each) => agree(each.sight, first.witness.sight));
  return kept.toSorted((a, b) => b.sight.meta.chosenUpTo - a.sight.meta.chosenUpTo || a.nodeId - b.nodeId);
};
