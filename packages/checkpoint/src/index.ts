/** `@gaios/checkpoint`: makes, stores and transfers checkpoints, and truncates the log (docs/capacity.md). */
export {
  BAD_CHUNKS_MAX,
  BLOCK_BYTES,
  BLOCK_HASH_BYTES,
  CHUNK_BYTES_MAX,
  COPY_BYTES,
  DIFFERENCE_BYTES_MIN,
  FILES_MAX,
  FRAMEWORK_BYTES_MAX,
  HASH_PAGE_BLOCKS,
  HASH_PAGE_BYTES,
  LOG_ROOM_BYTES,
  MACHINES_MAX,
  MANIFEST_BYTES_MAX,
  NAME_BYTES_MAX,
  PATH_BYTES_MAX,
  PATH_DEPTH_MAX,
  RECEIVE_QUEUE_BYTES,
  RECEIVE_QUEUE_CHUNKS,
  SIZE_MAX,
} from './base/limits.ts';
export { chooseSender, helps, type Offer, type Wanted } from './transfer/policy.ts';
export { chunkCrc, hashesCrc } from './transfer/message-checksums.ts';
export { Cleaner, CLEANER_DEFAULTS, type CleanerFacts, type CleanerOptions } from './retention/cleaner.ts';
export type { Compression } from './base/compression.ts';
export { CheckpointExchange, type ExchangePorts } from './transfer/exchange.ts';
export { Fetcher, type FetcherPorts, type FetcherState } from './transfer/fetcher.ts';
export { loadMachine, machinesToLoad } from './creation/loader.ts';
export {
  Making,
  offeredBy,
  SNAPSHOT_PATH,
  withoutCheckpoints,
  type FrozenGroup,
  type MakingPorts,
  type Offered,
} from './creation/maker.ts';
export {
  checkManifest,
  compareManifests,
  sealManifest,
  sha256Of,
  unsealManifest,
  type IdentifiedManifest,
  type Manifest,
  type ManifestCodec,
  type ManifestFile,
  type ManifestMachine,
  type SealedManifest,
} from './store/manifest.ts';
export { FORK_NOTE, readForkNote, type ForkNote } from './store/fork-note.ts';
export type {
  CheckpointMessage,
  CheckpointMessageKind,
  CheckpointMessageMap,
  CheckpointMessageOf,
  FailReason,
} from './transfer/messages.ts';
export {
  checkPath,
  checkpointId,
  DIFFERS,
  foldersWithin,
  FRAMEWORK_PATH,
  FRAMEWORK_SM_ID,
  GONE,
  isCheckpointId,
  join,
  machineFolder,
  MAKING,
  MANIFEST_NAME,
  parentOf,
  PROGRESS,
  RECEIVING,
} from './base/names.ts';
export { directCompression, threadCompression } from './adapters/node-compression.ts';
export { nodeFiles, privateFiles } from './adapters/node-files.ts';
export {
  TRANSFER_DEFAULTS,
  transferOptions,
  type TransferEvent,
  type TransferOptions,
} from './base/options.ts';
export { CheckpointPolicy, POLICY_DEFAULTS, type PolicyOptions } from './retention/policy.ts';
export { Provider, type ProviderPorts, type SharedLoad } from './transfer/provider.ts';
export { Receiver, type ReceiverEnd, type ReceiverPorts, type ReceiverTask } from './transfer/receiver.ts';
export { ReceivingFolder, type Position } from './transfer/staging.ts';
export {
  needsReplay,
  Replayer,
  REPLAYER_DEFAULTS,
  type ReplayerOptions,
  type ReplayerPorts,
  type ReplayOperation,
} from './creation/replayer.ts';
export { Sender, type SenderPorts, type SenderTask } from './transfer/sender.ts';
export { CheckpointStore, type Pin, type StoreOptions, type StorePorts } from './store/store.ts';
export type { StoredCheckpoint } from './store/stored.ts';
export { Alarm, sleep, type DeadlineBook, type Due, type Time } from './base/time.ts';
export { TokenBucket } from './transfer/token-bucket.ts';
export { CheckpointWriter, type CheckpointFacts, type WriterOptions } from './store/writer.ts';
export {
  checkIsFile,
  checkRoom,
  hashFile,
  makeDurableFolder,
  piecesOf,
  readExactly,
  readFile,
  withFile,
  writeFile,
} from './base/file-io.ts';
