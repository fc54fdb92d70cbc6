/** What `gaios` needs of the operations. Users get their part of it from `gaios`. */
export { isAge, lacksKey, PrivateKeys } from './adapters/age.ts';
export { type PinoLike, pinoLogger } from './adapters/pino-logger.ts';
export { type PromClientLike, promMetrics } from './adapters/prom-metrics.ts';
export type { S3Ports } from './adapters/s3-requests.ts';
export { Bucket } from './adapters/s3.ts';
export { type AdminRequest, PROOF_SCHEME, proveRequest } from './admin/access/proof.ts';
export type { WireError } from './admin/answer.ts';
export { INSPECT_LIMITS } from './admin/inspect/parameters.ts';
export type { ActionPath, AnswerOf, QueryPath } from './admin/routes.ts';
export type { WireDeadLetter, WireMessage } from './admin/machine.ts';
export { type AdminServer, openAdmin } from './admin/server.ts';
export type { AdminSource } from './admin/source.ts';
export { publicKeysIn, whyNoPublicKeys } from './api/age-keys.ts';
export { isS3, s3Address, s3Violations, withVariables } from './api/backup-options.ts';
export type {
  BackupOptions,
  BackupResult,
  BackupSchedule,
  BackupStatus,
  S3Options,
  S3Settings,
} from './api/backup-types.ts';
export { type MetricName, metricRows } from './api/metric-rows.ts';
export { type CheckedNodeOptions, checkOptions, nodeRows } from './api/node-options.ts';
export type {
  NodeApi,
  NodeEvents,
  NodeOptions,
  NodePorts,
  NodeStatus,
  SelfManagedOptions,
} from './api/node-types.ts';
export type { PurgeOptions, PurgeResult, PurgeSchedule } from './api/purge-types.ts';
export { parsePage } from './adapters/s3-xml.ts';
export { LogArchive } from './archive/archive.ts';
export { type ArchivedEntry, LogCursor } from './archive/cursor.ts';
export {
  believed,
  type GroupLife,
  keyOf,
  type Piece,
  type PieceName,
  type Position,
} from './archive/piece.ts';
export { Pieces } from './archive/pieces.ts';
export { ArchiveReader, type FollowedLog, isOfPiece, reachOf, type ReaderOptions } from './archive/reader.ts';
export { type ArchiveStore, openArchiveStore } from './archive/store.ts';
export type { OnBytes } from './backups/back-up.ts';
export {
  type Contents,
  CONTENTS_BYTES_MAX,
  CONTENTS_NAME,
  decodeContents,
  decodeSummary,
  type DestroyedGroup,
  type ListedGroup,
  type Summary,
} from './backups/contents.ts';
export { backUpTo, type Sources } from './backups/destination.ts';
export { ENCRYPTED_NAME, summaryKeyOf } from './backups/encrypted.ts';
export {
  damagedFile,
  type Examine,
  examinationMs,
  type Examined,
  TOO_OLD_TO_EXAMINE,
} from './backups/examination.ts';
export { examinerWith } from './backups/examiner.ts';
export { folderWriter } from './backups/folder-writer.ts';
export { NodeBackups } from './backups/node-backups.ts';
export { backupsOf } from './backups/of-node.ts';
export { ahead, directoryOf, groupsNamedBy, isLevel, oldGroup, type OldGroup } from './backups/old-group.ts';
export { PAUSE_ANSWER_MS } from './backups/pause.ts';
export {
  type BackupSource,
  type Directory,
  type OpenCheckpoint,
  type OpenOptions,
  sourceGroups,
} from './backups/ports.ts';
export {
  backupNameOf,
  DESTINATION,
  type GivenDestination,
  openSeries,
  type SeriesEntry,
} from './backups/series.ts';
export { checkAbandoned, findBackupSets, type LostCluster, type BackupSet } from './bootstrap/backup-sets.ts';
export { peek, readTar } from './backups/tar.ts';
export { fillTarget, followed, targetPath } from './backups/target.ts';
export { readPrivateKeys } from './config/key-file.ts';
export { type OptionSources, readOptions } from './config/read-options.ts';
export { type SettingRow, settingRows } from './config/settings.ts';
export { Unreadable } from './config/unreadable.ts';
export { archiveProblems, summarizeBackups } from './console/backups.ts';
export { NodeConsole, type OwnStatus } from './console/console.ts';
export type {
  Condition,
  Entry,
  EventRow,
  FailureText,
  GivenUpRow,
  Grid,
  GroupDetail,
  LogTail,
  MachineCounts,
  MachineRow,
  MachineSummary,
  StateMachineSummary,
  MemberRow,
  NodeRow,
  Overview,
  ReleaseSummary,
  SomeGroups,
  WaitingUpgrade,
} from './console/data.ts';
export { entryText } from './console/entry-text.ts';
export { summarizeMachines } from './console/machines.ts';
export { summarizeReleases } from './console/releases.ts';
export { clusterHealth, lacksQuorum } from './health/cluster.ts';
export { runs } from './health/group.ts';
export { NodeMetrics } from './metrics/node-metrics.ts';
export { NodePurges } from './purge/node-purges.ts';
export { lastWriteOf, outcomeOf, type Outcome } from './repair/compose.ts';
export { fillingOf, type Filling, type Wanted } from './repair/fill.ts';
export type {
  GroupPlan,
  GroupSight,
  RepairPlan,
  RepairedGroup,
  Survivor,
  TailInstance,
} from './repair/model.ts';
export { hashIn, isForRestored, nameOf, nextGid, planRepair } from './repair/plan.ts';
export { OnlineRepair } from './repair/online.ts';
export { PendingRepair } from './repair/pending.ts';
export { lastKept } from './repair/tail.ts';
export { clusterLoadOf, type Top } from './top/cluster-load.ts';
export { timeText } from './util/time-text.ts';
export { joined } from './util/joined.ts';
export { counted, distinct, groupBy, grouped, groupsText, nodesText, ranges } from './util/lists.ts';
export { Headroom } from './adapters/headroom.ts';
export { setOwnId } from './adapters/json-logger.ts';
