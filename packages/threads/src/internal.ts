/** What the other packages of Gaios need of this one. Any release may change it. */

export { importMachines, isMachineClass, moduleUrl, type MakeMachines } from './machine-module.ts';
export { ThreadPool } from './pool.ts';
export type { WorkerData } from './messages.ts';
export { WorkerSide, type LoadedModule } from './worker-side.ts';
