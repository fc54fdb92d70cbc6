/** Compares the archive with a survey of the cluster, and gathers the piece that brings it up to date. */

import { chainChecksum, hasKeptState } from '@gaios/engine/internal';
import type { SkipRecord } from '@gaios/services/internal';
import { eachAtOnce } from '../util/at-once.ts';
import { believedAt, isSamePoint, keyOf, type Piece, type Position, type Run } from './piece.ts';
import type { Survey, SurveyedGroup, Surveyor } from './surveyor.ts';

/** The size at which a piece is full. Pages that are still being read at that moment are added anyway. */
const PIECE_BYTES = 8 * 1024 * 1024;
const GROUPS_AT_ONCE = 8;

export interface Archived {
  /** How far the archive has the log of each group, by `keyOf`. */
  readonly positions: ReadonlyMap<string, Position>;
  readonly skips: readonly SkipRecord[];
}

export interface NextPiece extends Omit<Piece, 'gap'> {
  /** The groups whose log does not continue that of the archive. */
  readonly broken: readonly number[];
  /** The groups in which an operator has resolved a fork. No replay may pass that entry, so it is left out as a gap. */
  readonly resolved: readonly number[];
  /** Whether another piece should follow at once. */
  readonly hasMore: boolean;
}

const skipKey = ({ nonce, handler }: SkipRecord): string => `skip ${nonce}/${handler}`;

/**
 * Lists what the archive lacks: entries, ends of groups, and skips. Each item keeps its name until a piece advances it,
 * so the caller can count how long it has waited.
 */
export const newsIn = ({ groups, skips }: Survey, { positions, skips: known }: Archived): string[] => {
  const logs = [...groups].flatMap(([key, { replicas, isCertain }]) => {
    const [position, furthest] = [positions.get(key), replicas[0]];
    const hasNews =
      position === undefined ||
      (isCertain ? !isSamePoint(furthest!, position) : (furthest?.instanceId ?? 0) > position.instanceId);
    return hasNews ? `log ${key} ${position?.instanceId}` : [];
  });
  const knownSkips = new Set(known.map(skipKey));
  return [
    ...logs,
    ...[...positions.keys()].filter((key) => !groups.has(key)),
    ...skips.map(skipKey).filter((key) => !knownSkips.has(key)),
  ];
};

/**
 * Returns the position with `completeMs` advanced to the time of the survey, if the group certainly has no later entry.
 */
export const confirmed = (given: Position, { groups, atMs, isTimeAgreed }: Survey): Position => {
  if (!isTimeAgreed) return given;
  const position = believedAt(given, atMs);
  const group = groups.get(keyOf(position));
  const isComplete = group?.isCertain === true && isSamePoint(group.replicas[0]!, position);
  return isComplete ? { ...position, completeMs: Math.max(position.completeMs, atMs) } : position;
};

export const nextPiece = async (
  survey: Survey,
  archived: Archived,
  source: Pick<Surveyor, 'read'>,
): Promise<NextPiece> => {
  const ended = [...archived.positions.values()].filter((each) => !survey.groups.has(keyOf(each)));
  const [positions, runs, broken]: [Position[], Run[], number[]] = [[], [], []];
  const resolved: number[] = [];
  let [bytes, hasMore] = [0, false];
  const copy = async (old: Position, group: SurveyedGroup): Promise<Position> => {
    const { groupIdx, life, replicas, isCertain } = group;
    const target = replicas[0] ?? old;
    let { instanceId, checksum } = old;
    const run = { groupIdx, life, instanceId, checksum, values: [] as Uint8Array[] };
    const isDeleted = !replicas.some(({ from, to }) => from <= instanceId + 1 && instanceId < to);
    const last = isDeleted ? instanceId : target.instanceId;
    while (instanceId < last && bytes < PIECE_BYTES) {
      const page = await source.read(group, instanceId + 1, target.instanceId);
      if (page.length === 0) break;
      const keptAt = page.findIndex(hasKeptState);
      hasMore ||= keptAt >= 0;
      if (keptAt === 0 && run.values.length === 0) {
        ended.push(old);
        resolved.push(groupIdx);
        return { ...old, instanceId: instanceId + 1, checksum: chainChecksum(checksum, page[0]!) };
      }
      for (const value of keptAt < 0 ? page : page.slice(0, keptAt)) {
        run.values.push(value);
        checksum = chainChecksum(checksum, value);
        bytes += value.length;
        instanceId++;
      }
      if (keptAt >= 0) break;
    }
    // The log does not continue the archive if it was deleted too early, repaired, or rolled back with the only disk.
    const isBroken =
      instanceId < target.instanceId ? isDeleted : !isSamePoint(target, { instanceId, checksum });
    if (!isBroken) {
      if (run.values.length > 0) runs.push(run);
      return { ...old, instanceId, checksum };
    }
    if (!isCertain) return old;
    ended.push(old);
    broken.push(groupIdx);
    return { ...old, instanceId: target.instanceId, checksum: target.checksum };
  };
  // A new group starts with the `completeMs` of group 0. Group 0 did not list it at that time, so it had acknowledged
  // nothing yet.
  const { completeMs = 0 } = archived.positions.get(keyOf({ groupIdx: 0, life: 0 })) ?? {};
  const olds = Array.from(
    survey.groups,
    ([key, { groupIdx, life }]) =>
      archived.positions.get(key) ?? { groupIdx, life, instanceId: 0, checksum: 0, completeMs },
  );
  await eachAtOnce(
    olds.toSorted((a, b) => a.completeMs - b.completeMs),
    GROUPS_AT_ONCE,
    async (old) => void positions.push(confirmed(await copy(old, survey.groups.get(keyOf(old))!), survey)),
  );
  const skips = new Map([...archived.skips, ...survey.skips].map((each) => [skipKey(each), each]));
  positions.sort((a, b) => a.groupIdx - b.groupIdx);
  hasMore ||= bytes >= PIECE_BYTES;
  return { positions, ended, skips: [...skips.values()], runs, broken, resolved, hasMore };
};
