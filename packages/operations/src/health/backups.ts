/** What is wrong with the backups of a cluster. */

import type { BackupStatus } from '@gaios/backups/internal';
import { nodesText } from '@gaios/sm-base/internal';
import type { NodeStatus } from '../api/node-types.ts';

/** The archive is behind if it lags by more than the sum of these. The alert GaiosLogArchiveBehind uses the same. */
const BEHIND = { intervals: 5, ms: 60_000 };

const UNITS = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
] as const;

export type LogStatus = NonNullable<BackupStatus['log']>;

/** Only one node may have found that pieces are missing, so a gap counts before a newer time. */
export const decisive = (ofNodes: readonly LogStatus[]): LogStatus | undefined =>
  ofNodes.find(({ hasGap }) => hasGap) ??
  ofNodes.toSorted((a, b) => (b.restorable?.atMs ?? 0) - (a.restorable?.atMs ?? 0))[0];

export const isBehind = ({ everyMs, restorable }: LogStatus): boolean =>
  (restorable?.ageMs ?? 0) > BEHIND.intervals * everyMs + BEHIND.ms;

/** What is wrong with the log archive. A first backup that is still to come is no problem. */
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

/** What is wrong with the encryption of backups. */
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

export const ageText = (ageMs: number): string => {
  const [unit, unitMs] = UNITS.find(([, each]) => ageMs >= 2 * each) ?? ['s', 1_000];
  return `${Math.floor(ageMs / unitMs)} ${unit}`;
};
