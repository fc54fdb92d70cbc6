/** `@gaios/core`: the Multi-Paxos replica of one group, as a pure state machine. */
export { appended, NONE, withoutFirst } from './util/lists.ts';
export {
  ballotAbove,
  ballotNode,
  ballotRound,
  isBallot,
  makeBallot,
  ROUND_MAX,
  type Ballot,
} from './protocol/ballot.ts';
export {
  CLIENT_RESULTS,
  CLIENTS_MAX,
  ClientTable,
  RESULTS_BYTES_MAX,
  type ClientRequest,
  type ClientResult,
  type ClientRow,
} from './exactly-once/client-table.ts';
export {
  acceptOf,
  acceptReplyOf,
  type CoalescedMessage,
  type CoalescedMessageKind,
  type CoalescedMessageMap,
  type CoalescedMessageOf,
  type GroupProposal,
  type GroupVote,
  type NextInstance,
  type Vote,
} from './protocol/coalesced-messages.ts';
export {
  applyChange,
  boundStorage,
  configurationAfter,
  decodeChange,
  decodeConcluded,
  encodeChange,
  encodeConcluded,
  hasReached,
  initialConfiguration,
  isInitial,
  memberOf,
  membersOf,
  votersOf,
  type ConcludedConfiguration,
  type Configuration,
  type ConfigurationChange,
  type FormerEra,
  type Member,
  type Repair,
  type Role,
} from './protocol/configuration.ts';
export type {
  ChosenInstance,
  Effects,
  InstalledCheckpoint,
  Load,
  ReadVerdict,
  ReplicaEvent,
  ReplicaEventKind,
  ReplicaEventMap,
  Send,
  Write,
  WriteSeq,
} from './protocol/effects.ts';
export {
  admit,
  agreedTime,
  type Admission,
  type ExecutionRow,
  type ExecutionTable,
} from './exactly-once/admission.ts';
export { InstanceMap, isInstanceMap } from './util/instance-map.ts';
export { plainInteger } from './util/integers.ts';
export {
  acceptancesAreSound,
  assertInvariants,
  backwards,
  BrokenInvariant,
  invariants,
  type Invariant,
} from './state/invariants.ts';
export { checksumAt } from './state/checksums.ts';
export { isDecidedAnew, isStateOf } from './protocol/generations.ts';
export type {
  GroupMessage,
  InstanceValue,
  LearnedValue,
  Message,
  MessageKind,
  MessageMap,
  MessageOf,
  ProposalUnit,
  Reported,
  Speaker,
} from './protocol/messages.ts';
export { mayVote, quorumSystem, type QuorumSystem } from './protocol/quorum.ts';
export { Replica } from './replica.ts';
export type {
  LeaseOptions,
  Numbers,
  ProposalRequest,
  Proposed,
  ReplicaInputs,
  ReplicaOptions,
  ReplicaPorts,
  ReplicaSteps,
  ReplicaTuning,
  ReplicaView,
  StoredReplica,
} from './protocol/replica-api.ts';
export type { RowMessage, RowMessageKind, RowMessageMap, RowMessageOf } from './protocol/repair-messages.ts';
export { indexOfSeq } from './requests/pending-proposals.ts';
export { NO_EFFECTS } from './steady-state.ts';
export type { HeldSupport, SupportTable } from './protocol/support-table.ts';
export type { CheckpointBase, InstallVerdict } from './protocol/checkpoint-base.ts';
export type { ReplicaState } from './state/state.ts';
export { cloneState, stateKey } from './state/clone.ts';
