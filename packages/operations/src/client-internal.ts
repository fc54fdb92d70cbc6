/**
 * `@gaios/operations/client/internal`: what a client of the admin port needs to ask a node, and to sum up its answers.
 * Nothing here may import the engine, so that commands such as `gaios status` start quickly.
 */
export { proveRequest, SECRET_BYTES_MIN } from './admin/access/proof.ts';
export { PROGRESS_HEADER } from './api/progress-header.ts';
export { PURGE_DEFAULTS } from './api/purge-defaults.ts';
export { quantity } from './config/quantities.ts';
export { readSecret, readToken } from './config/small-files.ts';
export { Unreadable } from './config/unreadable.ts';
export { summarizeBackups } from './console/backups.ts';
export { summarizeMachines } from './console/machines.ts';
export { costText, summarizeReleases } from './console/releases.ts';
export { isRoutineStep } from './console/routine.ts';
export { summarizeStateMachines } from './console/state-machines.ts';
export { ageText } from './health/backups.ts';
export { awaitedPeers, clusterHealth, lacksQuorum } from './health/cluster.ts';
export { autopilotLines } from './health/members.ts';
export { runs } from './health/group.ts';
export { TOP_GRACE_MS, TOP_ROWS_MAX, TOP_SECONDS_MAX } from './top/limits.ts';
export { clientPsk, isLoopbackIp, mismatchOf, pskOf } from '@gaios/transport-ws/secrets/internal';
export { distinct, groupBy, grouped, timeText } from '@gaios/backups/util/internal';
export { counted, groupsText, nodesText, ranges, shortRanges } from '@gaios/sm-base/internal';
