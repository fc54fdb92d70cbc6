/** The rare situations that runs should reach. A search that has never reached one proves nothing about it. */

import { callbackSituations } from '@gaios/verify/callbacks/workload';
import { mistakeNames } from '@gaios/verify/identity/workload';
import { callerKinds, orderFaults } from '@gaios/verify/order/workload';
import { journalSituations, platformSituations } from '@gaios/verify/platform/workload';
import type { SimulationReport } from '@gaios/verify/sim/run';
import { hardships } from '@gaios/verify/trouble/burst';
import { fillers } from '@gaios/verify/trouble/filling';
import { linkFaults } from '@gaios/verify/trouble/poor-links';
import { slowDiskKinds } from '@gaios/verify/trouble/slow-disks';
import { causeNames } from '@gaios/verify/trouble/workload';
import { namesOnPlatform, onPlatform } from '../lists/platform-workloads.ts';
import type { WorkloadName } from '../lists/workloads.ts';

/** The situations of the cluster, each with how often a run has reached it. */
const ofCluster: Readonly<Record<string, (report: SimulationReport) => number>> = {
  'proposal with an unknown outcome': ({ clients }) => clients.unknown,
  'change of the members': ({ changes }) => changes.asked,
  readmission: ({ readmissions }) => readmissions,
  'installed checkpoint': ({ checkpoints }) => checkpoints.installed,
  'failed checkpoint': ({ checkpoints }) => checkpoints.failed,
  'deleted log': ({ checkpoints }) => checkpoints.cleanings,
  'lease that moves': ({ leaseChanges }) => leaseChanges,
  'lease read': ({ answers }) => answers.lease,
  'bounded read': ({ answers }) => answers.bounded,
  'session read': ({ answers }) => answers.session,
  'replacement by a bare majority': ({ majority }) => Number(majority?.outcome === 'replaced'),
};

/**
 * The situations of each workload, by the names that its `Tally` counts. A twin on SQLite has the same as the workload
 * in memory.
 */
const ofWorkloads: Readonly<Partial<Record<WorkloadName, readonly string[]>>> = {
  recipes: [
    ['cut all', 'die', 'long outage', 'failed over', 'lock lost', 'delivered again', 'too late'],
    ['ephemeral', 'conflict', 'cancelled'],
  ].flat(),
  callers: ['compacted', 'IDEMPOTENCY_KEY_REUSED', 'IDEMPOTENCY_KEYS_FULL', 'shared entry', 'wrong hint'],
  bytes: ['unknown', 'not-executed'],
  backups: ['backup between two writes', 'failed backup', 'times checked'],
  slots: [
    'move',
    'thaw',
    'discard',
    'return',
    'missing after unknown',
    'backup under faults',
    'release without a freeze',
    'release of an empty slot',
    'second copy',
    'second version',
    'restore',
    'restore during a move',
    'restore to an earlier owner',
  ],
  'request-ids': ['repeat after 10,000 clients'],
  versions: ['NOT_DEPLOYED', 'old code stops'],
  upgrade: ['went back too late'],
  fork: ['minority reloads', 'resolved', 'refused'],
  'sqlite-damage': ['flipped bit', 'garbage', 'unchecked', 'damaged'],
  skip: [
    ['skipped', 'skipped with the flag', 'at-risk', 'loaded', 'allowed', 'lost file'],
    ['timer', 'continuation', 'internal command'],
  ].flat(),
  machine: ['BACKLOG_FULL', 'COMPACTED', 'fire', 'cancel', 'performed', 'performed again', 'aborted'],
  strict: [
    ['COMMAND_FAILED', 'timer waits', 'runs at a full outbox', 'dead timer', 'dead continuation'],
    ['retry fails', 'drop removes', 'outcome given up', 'upgrade from 1 to 2', 'upgrade from 2 to 3'],
  ].flat(),
  messages: ['refused', 'BACKLOG_FULL', 'expired', 'outage', 'upgrade', 'restored with messages'],
  'purge-callers': ['purged', 'PURGE_INCOMPLETE', 'tombstone in a session', 'tombstone of a key'],
  'purge-messages': ['purged', 'empty delivery'],
  archive: ['sibling', 'gap', 'extra backup', 'removed', 'cut listing', 'restore', 'refused restore'],
  'archive-fork': ['resolved'],
  hours: ['expired session', 'expired key', 'erased answer', 'backups on schedule', 'purges on schedule'],
  identity: mistakeNames,
  platform: platformSituations,
  'platform-recovery': journalSituations,
  ...Object.fromEntries(namesOnPlatform.map((name) => [name, [onPlatform[name].situation]])),
  callbacks: callbackSituations,
  order: [...callerKinds, ...orderFaults, 'seen after unknown', 'repeated after unknown'],
  trouble: [...causeNames, ...hardships, ...linkFaults, ...slowDiskKinds, ...fillers],
  'archive-skip': ['archived skip'],
  releases: [
    ['adoption', 'added machine', 'rollback', 'void switch', 'migration failed', 'confirmation'],
    ['fatal trial', 'message across a switch', 'restored'],
  ].flat(),
};

const namesOf = (workload: WorkloadName): readonly string[] =>
  ofWorkloads[workload] ?? ofWorkloads[workload.replace('sqlite-', '') as WorkloadName] ?? [];

export const situationsOf = (workloads: readonly WorkloadName[]): string[] => [
  ...Object.keys(ofCluster),
  ...[...new Set(workloads)].flatMap((workload) => namesOf(workload).map((name) => `${workload}: ${name}`)),
];

export const reachedBy = (
  workload: WorkloadName,
  report: SimulationReport & { readonly happened?: object },
): string[] => [
  ...Object.entries(ofCluster).flatMap(([name, countIn]) => (countIn(report) > 0 ? name : [])),
  ...Object.keys(report.happened ?? {}).map((name) => `${workload}: ${name}`),
];
