/** `@gaios/config-sm`: the members of a group, how they change, and which groups there are. It does no I/O. */
export type {
  ChangerEffects,
  ChangeReport,
  ChangeRequest,
  ChangerOptions,
  ChangerOutcome,
  ProgressEvent,
  ProgressMap,
  ProposalFate,
} from './changer-api.ts';
export { MembershipChanger } from './changer.ts';
export type { CoreRules } from './core-rules.ts';
export {
  areGids,
  decodeCommand,
  encodeCommand,
  GROUP_IDX_MAX,
  GROUP_KIND_LENGTH_MAX,
  GROUP_KINDS_MAX,
  problemOf,
  type DirectoryCommand,
  type DirectoryCommandKind,
  type DirectoryCommandMap,
} from './directory/directory-commands.ts';
export {
  errorOf,
  GroupDirectory,
  type DirectoryOptions,
  type DirectoryResult,
} from './directory/directory.ts';
export { decodeDirectory, encodeDirectory, type DirectoryState } from './directory/directory-state.ts';
export type { Announcement, GroupEntry, GroupState } from './directory/directory-state.ts';
export {
  decideDuty,
  LeaderDuties,
  statusLine,
  type Duty,
  type DutyEffects,
  type DutyEvent,
} from './duties.ts';
export type { FactMessage, FactMessageKind, FactMessageMap, FactMessageOf } from './fact-messages.ts';
export {
  CAUGHT_UP_LAG_INSTANCES,
  readyAmong,
  report,
  type GroupFacts,
  type Missing,
  type NodeFacts,
  type NodeReport,
} from './facts.ts';
export { quorumsMeet, sidesOf, type SideQuorum } from './quorums.ts';
export { newAddresses, shapeOf, toTarget, type Target, type TargetMember } from './members.ts';
export { decodeMembership, encodeMembership } from './membership-state.ts';
export { requireOperation, targetOf, type MembershipOperation } from './operations.ts';
export { planMembership, type Plan, type Stage, type Unmet } from './plan.ts';
export { changeFor, stepsTo, type Step, type StepKind } from './steps.ts';
export {
  SystemVSM,
  type ChangeResult,
  type MembershipChangeHandler,
  type SystemVSMOptions,
} from './system-vsm.ts';
