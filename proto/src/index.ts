/** `@gaios/proto`: encodes and decodes the messages between nodes, and the contents of checkpoints. */
export type { ForwardMessage, ForwardMessageOf } from './node-messages/forward-messages.ts';
export {
  FORWARDED_ANSWER_BYTES_MAX,
  FORWARDED_REQUEST_BYTES_MAX,
  PAYLOAD_BYTES_MAX,
  PAYLOAD_FIELDS_MAX,
  VALUE_BYTES_MAX,
} from './limits.ts';
export { type DecodedPayload, decodePayload, encodePayload, type PeerPayload } from './payload.ts';
export { manifestCodec } from './manifest.ts';
export { nodeMessageKinds } from './node-rows.ts';
export { messageKinds } from './rows.ts';
export {
  decodeFrameworkState,
  encodeFrameworkState,
  frameworkPieces,
  type FrameworkState,
  type StoredClient,
  type StoredExecution,
  type StoredMachine,
  type StoredResult,
} from './framework-state.ts';
export type { StallReport } from './node-messages/stalls.ts';
export { WireError } from './wire-error.ts';
