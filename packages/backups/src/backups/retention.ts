/** Which scheduled backups are deleted (docs/backups.md, "On a schedule"). */

import type { Start } from '../archive/archive.ts';
import { isWhole, type SeriesEntry } from './series.ts';

export interface Retention {
  readonly keep: number;
  readonly everyMs: number;
  readonly nowMs: number;
  /** Where the log archive was when this whole backup was begun, if that is known. */
  readonly startOf: (entry: SeriesEntry) => Start | undefined;
}

/**
 * `all` are the backups of one cluster, oldest first. Only a whole, regular backup displaces another such backup. So
 * nodes that do not see the extra ones choose the same.
 */
export const surplus = (all: readonly SeriesEntry[], retention: Retention): ReadonlySet<SeriesEntry> => {
  const whole = keptOf(
    all.filter((entry) => isWhole(entry) && entry.isExtra !== true),
    retention,
  );
  const oldestMs = whole[0]?.atMs ?? -Infinity;
  const partial = all.filter(({ isPartial, atMs }) => isPartial && atMs > oldestMs).slice(-retention.keep);
  const extra = all
    .filter(({ isExtra, atMs }) => isExtra === true && atMs >= oldestMs)
    .slice(-retention.keep);
  const kept = new Set([
    ...whole,
    ...partial,
    ...extra,
    ...afterLastGap(all, [...whole, ...extra], retention),
  ]);
  return new Set(all.filter((entry) => !kept.has(entry)));
};

/**
 * The backup that was begun last, if none that is kept follows the same gap in the log archive. Only from that one can
 * the present be restored. The names do not tell which it is, since they have whole seconds of different clocks.
 */
const afterLastGap = (
  all: readonly SeriesEntry[],
  kept: readonly SeriesEntry[],
  { startOf }: Retention,
): SeriesEntry[] => {
  const last = Math.max(...all.map((entry) => startOf(entry)?.sequence ?? -1));
  const gaps = new Set(kept.map((entry) => startOf(entry)?.gap));
  return all.filter((entry) => startOf(entry)?.sequence === last && !gaps.has(startOf(entry)?.gap));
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
