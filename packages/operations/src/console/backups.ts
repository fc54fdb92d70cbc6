/** The last good backup and the newest time that can be restored, in words, for the console and for `gaios status`. */

import { printable } from '@gaios/sm-base';
import { formatDate } from '@gaios/engine/internal';
import type { BackupStatus } from '../api/backup-types.ts';
import type { BackupSummary } from './data.ts';

/** The age, in intervals, at which a backup is overdue. The alert GaiosBackupOverdue uses the same. */
const OVERDUE_INTERVALS = 1.5;

/** The archive is behind if it lags by more than the sum of these. The alert GaiosLogArchiveBehind uses the same. */
const BEHIND = { intervals: 5, ms: 60_000 };

const UNITS = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
] as const;

/** A node learns of the backups of its peers with a delay, so the newest counts. Undefined if no node has a schedule. */
export const summarizeBackups = (
  ofNodes: readonly (BackupStatus | undefined)[],
): BackupSummary | undefined => {
  const [newest] = ofNodes
    .filter((each) => each !== undefined)
    .toSorted((a, b) => (b.last?.atMs ?? 0) - (a.last?.atMs ?? 0));
  if (newest === undefined) return undefined;
  const { to, everyMs, last } = newest;
  if (last === undefined) return { text: `No complete backup is known at ${printable(to)}`, isOverdue: true };
  const isOverdue = last.ageMs > OVERDUE_INTERVALS * everyMs;
  const age = `${ageText(last.ageMs)} old${isOverdue ? ', and the next is overdue' : ''}`;
  const log = summarizeLog(ofNodes.flatMap((each) => each?.log ?? []));
  return { text: `The last good backup is ${age}: ${printable(last.to)}`, isOverdue, ...(log && { log }) };
};

const summarizeLog = (ofNodes: readonly NonNullable<BackupStatus['log']>[]): BackupSummary['log'] => {
  const [newest] = ofNodes.toSorted((a, b) => (b.restorable?.atMs ?? 0) - (a.restorable?.atMs ?? 0));
  if (newest === undefined) return undefined;
  const { everyMs, restorable, hasGap = false } = newest;
  const gap = hasGap ? '. The log archive has a gap, so later times need a new backup' : '';
  if (restorable === undefined)
    return { text: `No time after the backup can be restored yet${gap}`, isOverdue: true };
  const time = `${formatDate(restorable.atMs).slice(0, 19)}Z`;
  return {
    text: `The newest time that can be restored is ${time}, ${ageText(restorable.ageMs)} ago${gap}`,
    isOverdue: hasGap || restorable.ageMs > BEHIND.intervals * everyMs + BEHIND.ms,
  };
};

const ageText = (ageMs: number): string => {
  const [unit, unitMs] = UNITS.find(([, each]) => ageMs >= 2 * each) ?? ['s', 1_000];
  return `${Math.floor(ageMs / unitMs)} ${unit}`;
};
