/** `gaios/internal`: for the `gaios` command and the testkit. The package that users install does not export it. */
export {
  OfflineDirectory,
  OfflineState,
  executeOne,
  usableCheckpoints,
} from './checkpoints/offline-replay.ts';
export { Bucket } from './adapters/s3.ts';
export type { S3Ports } from './adapters/s3-requests.ts';
export { isS3, s3Violations, withVariables } from './api/backup-options.ts';
export type { OnBytes } from './backups/back-up.ts';
export {
  CONTENTS_BYTES_MAX,
  CONTENTS_NAME,
  decodeContents,
  type Contents,
  type ListedGroup,
} from './backups/contents.ts';
export { backUpTo, s3Address, type Sources } from './backups/destination.ts';
export { ahead, directoryOf, groupsNamedBy, isLevel, oldGroup, type OldGroup } from './backups/old-group.ts';
export { PAUSE_ANSWER_MS } from './backups/pause.ts';
export { sourceGroups, type BackupSource, type OpenCheckpoint } from './backups/ports.ts';
export { openSeries } from './backups/series.ts';
export { readTar } from './backups/tar.ts';
export { fillTarget, followed, targetPath } from './backups/target.ts';
export { folderWriter } from './backups/folder-writer.ts';
export type { LogPage } from './admin/log.ts';
export { summarizeBackups } from './console/backups.ts';
export { entryText } from './console/entry-text.ts';
export { summarizeMachines } from './console/machines.ts';
export type { FailureText, MachineSummary, WaitingUpgrade } from './console/data.ts';
export type { WireDeadLetter, WireMessage } from './admin/machine.ts';
export { placementOf } from './runtime/placement.ts';
export type { ListedMachine, ListedMember } from './catalog/catalog.ts';
export { MachineNames } from './catalog/names.ts';
export { parseArgument, toJson } from './clients/json.ts';
export { tagOf } from './util/tagged-json.ts';
