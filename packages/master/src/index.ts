/** `@gaios/master`: support between nodes, on which leases rest, and the record of a group's master. It does no I/O. */
export { countedMs, waitedMs } from './drift.ts';
export type { LeadMessage, LeadMessageKind, LeadMessageMap, LeadMessageOf } from './lead-messages.ts';
export { decodeMasterRecord, encodeMasterRecord, type MasterRecord } from './master-record.ts';
export { MasterStateMachine, type RecordedMaster } from './master-state-machine.ts';
export { decodeNodeRecord, encodeNodeRecord, type NodeRecord, type SeenDisk } from './node-record.ts';
export type { PairMessage, PairMessageKind, PairMessageMap, PairMessageOf } from './pair-messages.ts';
export {
  Support,
  type PairSend,
  type SupportEffects,
  type SupportEvent,
  type SupportOptions,
} from './support.ts';
