/** The last good backup and the newest time that can be restored, in words, for the console and for `gaios status`. */

import { printable } from '@gaios/sm-base';
import { formatDate } from '@gaios/sm-base/internal';
import type { BackupStatus } from '@gaios/backups/internal';
import { ageText, decisive, isBehind, type LogStatus } from '../health/backups.ts';
import type { BackupSummary } from './data.ts';

/** The age, in intervals, at which a backup is overdue. The alert GaiosBackupOverdue uses the same. */
const OVERDUE_INTERVALS = 1.5;

/**
 * A node learns of the backups of its peers with a delay, so the newest counts. Undefined if no node has a schedule.
 * `hasLog`: whether any of the nodes has the log of a cluster. Without one, they know of no backup, even if there are some.
 */
export const summarizeBackups = (
  ofNodes: readonly (BackupStatus | undefined)[],
  { hasLog = true }: { readonly hasLog?: boolean } = {},
): BackupSummary | undefined => {
  const [newest] = ofNodes
    .filter((each) => each !== undefined)
    .toSorted((a, b) => (b.last?.atMs ?? 0) - (a.last?.atMs ?? 0));
  if (newest === undefined) return undefined;
  const { to, everyMs, last } = newest;
  const upToMs = ofNodes.find((each) => each?.restoredUpToMs !== undefined)?.restoredUpToMs;
  const restored =
    upToMs === undefined
      ? ''
      : `This cluster was bootstrapped from backups, which ended at ${formatDate(upToMs)}. `;
  if (last === undefined && !hasLog)
    return { text: `No new backup goes to ${printable(to)} until the cluster runs`, isOverdue: true };
  if (last === undefined)
    return { text: `${restored}No complete backup is known at ${printable(to)}`, isOverdue: true };
  const isOverdue = last.ageMs > OVERDUE_INTERVALS * everyMs;
  const age = `${ageText(last.ageMs)} old${isOverdue ? ', and the next is overdue' : ''}`;
  const log = summarizeLog(ofNodes.flatMap((each) => each?.log ?? []));
  return {
    text: `${restored}The last good backup is ${age}: ${printable(last.to)}`,
    isOverdue,
    ...(log && { log }),
  };
};

const summarizeLog = (ofNodes: readonly LogStatus[]): BackupSummary['log'] => {
  const log = decisive(ofNodes);
  if (log === undefined) return undefined;
  const { everyMs, restorable, hasGap = false } = log;
  if (hasGap) {
    const after = restorable === undefined ? '' : ` after ${formatDate(restorable.atMs)}`;
    return { text: `The log archive has a gap${after}, so later times need a new backup`, isOverdue: true };
  }
  if (restorable === undefined)
    return { text: 'No time after the backup can be restored yet', isOverdue: true };
  const { atMs, ageMs, archivedMs = atMs } = restorable;
  const isIdle = atMs - archivedMs > 2 * everyMs && ageMs <= 2 * everyMs;
  const age = isIdle ? 'and nothing has changed since' : `${ageText(ageMs + atMs - archivedMs)} ago`;
  return {
    text: `The newest time that can be restored is ${formatDate(archivedMs)}, ${age}`,
    isOverdue: isBehind(log),
  };
};
