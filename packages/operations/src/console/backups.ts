/** The last good backup and the newest time that can be restored, in words, for the console and for `gaios status`. */

import { printable } from '@gaios/sm-base';
import { formatDate } from '@gaios/sm-base/internal';
import type { BackupStatus } from '@gaios/backups/internal';
import { nodesText } from '@gaios/backups/util/internal';
import type { NodeStatus } from '../api/node-types.ts';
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
  const upToMs = ofNodes.find((each) => each?.restoredUpToMs !== undefined)?.restoredUpToMs;
  const restored =
    upToMs === undefined
      ? ''
      : `This cluster was bootstrapped from backups, which ended at ${formatDate(upToMs)}. `;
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

type LogStatus = NonNullable<BackupStatus['log']>;

/** Only one node may have found that pieces are missing, so a gap counts before a newer time. */
const decisive = (ofNodes: readonly LogStatus[]): LogStatus | undefined =>
  ofNodes.find(({ hasGap }) => hasGap) ??
  ofNodes.toSorted((a, b) => (b.restorable?.atMs ?? 0) - (a.restorable?.atMs ?? 0))[0];

const isBehind = ({ everyMs, restorable }: LogStatus): boolean =>
  (restorable?.ageMs ?? 0) > BEHIND.intervals * everyMs + BEHIND.ms;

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

/** What `gaios status --check` finds wrong with the log archive. A first backup that is still to come is no problem. */
export const archiveProblems = (nodes: readonly Pick<NodeStatus, 'nodeId' | 'backups'>[]): string[] => {
  const logs = nodes.flatMap(({ backups }) => backups?.log ?? []);
  const log = decisive(logs);
  if (log === undefined) return [];
  const without = nodes.filter(({ backups }) => backups?.log === undefined).map(({ nodeId }) => nodeId);
  const problems = [
    without.length > 0 &&
      `backups.logEveryMs is not set on ${nodesText(without)}. Set it on all nodes, or the log archive may never expire`,
    logs.every(({ failure }) => failure !== undefined) && `no node can archive the log: ${log.failure}`,
    log.hasGap === true && 'the log archive has a gap, and waits for a new backup',
    isBehind(log) && `the log archive is ${ageText(log.restorable!.ageMs)} behind`,
  ];
  return problems.filter((each) => each !== false);
};

/** What `gaios status --check` finds wrong with the encryption of backups. */
export const encryptionProblems = (nodes: readonly Pick<NodeStatus, 'nodeId' | 'backups'>[]): string[] => {
  const keys = new Set(nodes.flatMap(({ backups }) => backups?.encryptTo?.join() ?? []));
  const without = nodes
    .filter(({ backups }) => backups && !backups.encryptTo && (keys.size > 0 || backups.lacksEncryption))
    .map(({ nodeId }) => nodeId);
  const problems = [
    without.length > 0 &&
      `the backups are encrypted, but backups.encryptTo is not set on ${nodesText(without)}. Set it on all nodes`,
    keys.size > 1 && 'the nodes have different keys in backups.encryptTo. Give all nodes the same keys',
  ];
  return problems.filter((each) => each !== false);
};

const ageText = (ageMs: number): string => {
  const [unit, unitMs] = UNITS.find(([, each]) => ageMs >= 2 * each) ?? ['s', 1_000];
  return `${Math.floor(ageMs / unitMs)} ${unit}`;
};
