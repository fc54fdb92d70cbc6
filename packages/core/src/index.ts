/** `@gaios/core`: the Multi-Paxos replica of one group, as a pure state machine. */
export { appended, NONE, withoutFirst } from './lists.ts';
export {
  ballotAbove,
  ballotNode,
  ballotRound,
  isBallot,
  makeBallot,
  ROUND_MAX,
  type Ballot,
} from './ballot.ts';
export {
  CLIENT_RESULTS,
  CLIENTS_MAX,
  ClientTable,
  RESULTS_BYTES_MAX,
  type ClientRequest,
  type ClientResult,
  type ClientRow,
} from './client-table.ts';
export {
  acceptOf,
  acceptReplyOf,
  coalescedAccept,
  coalescedReply,
  proposalsIn,
  votesIn,
  type CoalescedMessage,
  type CoalescedMessageKind,
  type CoalescedMessageMap,
  type CoalescedMessageOf,
  type GroupProposal,
  type GroupVote,
  type NextInstance,
  type Vote,
} from './coalesced-messages.ts';
export {
  applyChange,
  boundStorage,
  configurationAfter,
  decodeChange,
  decodeConcluded,
  encodeChange,
  encodeConcluded,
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
} from './configuration.ts';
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
} from './effects.ts';
export { admit, agreedTime, type Admission, type ExecutionRow, type ExecutionTable } from './execution.ts';
export { InstanceMap, isInstanceMap } from './instance-map.ts';
export { plainInteger } from './integers.ts';
export {
  acceptancesAreSound,
  assertInvariants,
  backwards,
  BrokenInvariant,
  invariants,
  type Invariant,
} from './invariants.ts';
export { checksumAt } from './checksums.ts';
export { isDecidedAnew, isStateOf } from './eras.ts';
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
} from './messages.ts';
export { mayVote, quorumSystem, type QuorumSystem } from './quorum.ts';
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
} from './replica-api.ts';
export type { RowMessage, RowMessageKind, RowMessageMap, RowMessageOf } from './row-messages.ts';
export { indexOfSeq } from './session.ts';
export { NO_EFFECTS } from './steps.ts';
export type { HeldSupport, SupportTable } from './support-table.ts';
export type { CheckpointBase, InstallVerdict } from './checkpoint-base.ts';
export type { ReplicaState } from './state.ts';
export { cloneState, stateKey } from './whole-state.ts';
