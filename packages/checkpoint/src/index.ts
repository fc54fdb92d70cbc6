/** `@gaios/checkpoint`: makes, stores and transfers checkpoints, and truncates the log (docs/checkpoints.md). */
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
} from './bounds.ts';
export { chooseSender, helps, type Offer, type Wanted } from './choice.ts';
export { chunkCrc, hashesCrc } from './chunk.ts';
export { Cleaner, CLEANER_DEFAULTS, type CleanerFacts, type CleanerOptions } from './cleaner.ts';
export type { Compression } from './compression.ts';
export { CheckpointExchange, type ExchangePorts } from './exchange.ts';
export { Fetcher, type FetcherPorts, type FetcherState } from './fetcher.ts';
export { loadMachine, machinesToLoad } from './loader.ts';
export {
  Making,
  offeredBy,
  SNAPSHOT_PATH,
  withoutCheckpoints,
  type FrozenGroup,
  type MakingPorts,
  type Offered,
} from './maker.ts';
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
} from './manifest.ts';
export type {
  CheckpointMessage,
  CheckpointMessageKind,
  CheckpointMessageMap,
  CheckpointMessageOf,
  FailReason,
} from './messages.ts';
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
} from './names.ts';
export { directCompression, threadCompression } from './node-compression.ts';
export { nodeFiles } from './node-files.ts';
export { TRANSFER_DEFAULTS, transferOptions, type TransferEvent, type TransferOptions } from './options.ts';
export { CheckpointPolicy, POLICY_DEFAULTS, type PolicyOptions } from './policy.ts';
export { Provider, type ProviderPorts, type SharedLoad } from './provider.ts';
export { Receiver, type ReceiverEnd, type ReceiverPorts, type ReceiverTask } from './receiver.ts';
export { ReceivingFolder, type Position } from './receiving.ts';
export {
  needsReplay,
  Replayer,
  REPLAYER_DEFAULTS,
  type ReplayerOptions,
  type ReplayerPorts,
  type ReplayOperation,
} from './replayer.ts';
export { Sender, type SenderPorts, type SenderTask } from './sender.ts';
export {
  CheckpointStore,
  type Pin,
  type StoredCheckpoint,
  type StoreOptions,
  type StorePorts,
} from './store.ts';
export { Alarm, sleep, type DeadlineBook, type Due, type Time } from './time.ts';
export { TokenBucket } from './token-bucket.ts';
export { CheckpointWriter, type CheckpointFacts, type WriterOptions } from './writer.ts';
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
} from './file-io.ts';
