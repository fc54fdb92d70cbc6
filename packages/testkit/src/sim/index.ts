/** `@gaios/testkit/sim`: simulates whole clusters of real nodes from a seed. */

export { Calls, type CallEnd, type CallResult, type ProposeCall } from './checkers/calls.ts';
export {
  Operations,
  type ExecutedOperation,
  type LoadedState,
  type Place,
  type Proposer,
} from './checkers/operations.ts';
export { Reads, type ReadCall, type ReadLevel, type ReadsOptions } from './checkers/reads.ts';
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
export { runScenario, simulate, type SimulationReport } from './simulate.ts';
export type { RunOptions, SimulateOptions } from './options.ts';
export type { ChangeCounts } from './cluster/operator.ts';
export type { SimulationProgress } from './progress.ts';
export type { Failure } from './cluster/watcher.ts';
export type {
  AllGroups,
  ClientCall,
  KeyedProposal,
  Workload,
  WorkloadConsistency,
  WorkloadOperation,
} from './workload/workload.ts';
export type { ClientContext, GlobalState, PendingMessage, PerformerContext } from './typed/options.ts';
export { TrapSprung, withTraps } from './traps.ts';
