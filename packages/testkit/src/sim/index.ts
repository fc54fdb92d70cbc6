/** `@gaios/testkit/sim`: simulates whole clusters of real nodes from a seed. */

export { Calls, type CallEnd, type CallResult, type ProposeCall } from './checkers/calls.ts';
export { Changes, type ChangeCall, type ChangeEnd } from './checkers/changes.ts';
export {
  leaderlessLimitMs,
  Leadership,
  type GroupSeen,
  type Pace,
  type WorldSeen,
} from './checkers/leadership.ts';
export { Leases } from './checkers/leases.ts';
export {
  checkLinearizable,
  type HistoryEntry,
  type Linearizability,
  type Model,
} from './checkers/linearizability.ts';
export { LogChecker, type AppliedChange, type Chain } from './checkers/log.ts';
export { Masters } from './checkers/masters.ts';
export { Memberships, textOfMembers, type Told } from './checkers/memberships.ts';
export { checkNeighbours } from './checkers/neighbours.ts';
export {
  Operations,
  type ExecutedOperation,
  type LoadedState,
  type Place,
  type Proposer,
} from './checkers/operations.ts';
export { Progress, type GroupProgress } from './checkers/progress.ts';
export { Reads, type ReadCall, type ReadLevel, type ReadsOptions } from './checkers/reads.ts';
export { Shipping, type CheckpointMessage, type Shipper, type ShippingOptions } from './checkers/shipping.ts';
export { SimViolation } from './checkers/violation.ts';
export type { PlannedOperation } from './cluster/clients.ts';
export type { FaultDraw, FaultPlan, FaultRow } from './faults/fault.ts';
export {
  changeKinds,
  checkpointKinds,
  drawFaults,
  faultAtlas,
  faultKinds,
  plainKinds,
  type Fault,
  type FaultKind,
  type FaultOptions,
} from './faults/faults.ts';
export {
  applyKv,
  decodeKv,
  encodeKv,
  KV_SM_ID,
  KvFile,
  KvMachine,
  type KvOperation,
} from './workload/kv-machine.ts';
export {
  drawScenario,
  mixes,
  parseScenario,
  printScenario,
  type Mix,
  type Scenario,
  type ScenarioOptions,
} from './scenario.ts';
export { losable, type Shape } from './cluster/shape.ts';
export { shrink } from './shrink.ts';
export {
  runScenario,
  simulate,
  type RunOptions,
  type SimulateOptions,
  type SimulationReport,
} from './simulate.ts';
export type { ChangeCounts } from './cluster/operator.ts';
export type { Failure } from './cluster/watcher.ts';
export {
  KvWorkload,
  registerModel,
  type AllGroups,
  type ClientCall,
  type KeyOperation,
  type KvWorkloadOptions,
  type Workload,
  type WorkloadConsistency,
  type WorkloadOperation,
} from './workload/workload.ts';
export type { ClientContext, GlobalState, PendingMessage, PerformerContext } from './typed/options.ts';
export { TrapSprung, withTraps } from './traps.ts';
