/** Which scheduled backups are deleted (docs/backups.md, "On a schedule"). */

import { isWhole, type SeriesEntry } from './series.ts';

export interface Retention {
  readonly keep: number;
  readonly everyMs: number;
  readonly nowMs: number;
  /** The last gap in the log archive before this backup was begun, if that is known. */
  readonly gapBefore: (entry: SeriesEntry) => string | undefined;
}

/**
 * `all` are the backups of one cluster, oldest first. Only a whole, regular backup displaces another such backup. So
 * nodes that do not see the extra ones choose the same.
 */
export const surplus = (all: readonly SeriesEntry[], retention: Retention): ReadonlySet<SeriesEntry> => {
  const { gapBefore } = retention;
  const regular = all.filter((entry) => isWhole(entry) && entry.isExtra !== true);
  const whole = keptOf(regular, retention);
  // The second backup of an interval may be the only one from which the archive continues after a gap.
  const last = whole.at(-1);
  const afterGap = last
    ? regular.slice(regular.indexOf(last)).filter((entry) => gapBefore(entry) !== gapBefore(last))
    : [];
  const oldestMs = whole[0]?.atMs ?? -Infinity;
  const partial = all.filter(({ isPartial, atMs }) => isPartial && atMs > oldestMs).slice(-retention.keep);
  const extra = all
    .filter(({ isExtra, atMs }) => isExtra === true && atMs >= oldestMs)
    .slice(-retention.keep);
  const kept = new Set([...whole, ...afterGap, ...partial, ...extra]);
  return new Set(all.filter((entry) => !kept.has(entry)));
};

const keptOf = (whole: readonly SeriesEntry[], { keep, everyMs, nowMs }: Retention): SeriesEntry[] => {
  const isCurrent = ({ atMs }: SeriesEntry): boolean =>
    Math.floor(atMs / everyMs) === Math.floor(nowMs / everyMs);
  // If two nodes have made the backup of this interval, the first stays. Nodes of every release must choose the same.
  const firsts = whole.filter((entry, at) => {
    const before = whole[at - 1];
    return before === undefined || !isCurrent(before) || !isCurrent(entry) || before.nodeId === entry.nodeId;
  });
  // A backup that another followed closely goes before the oldest, so that a burst does not shorten the time covered.
  const close = firsts.filter(({ atMs }, at) => (firsts[at + 1]?.atMs ?? Infinity) - atMs < everyMs / 2);
  const dropped = new Set(close.slice(0, Math.max(0, firsts.length - keep)));
  return firsts.filter((entry) => !dropped.has(entry)).slice(-keep);
};
