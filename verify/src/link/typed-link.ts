/**
 * The only file through which this package reaches typed machines. A workspace without packages/typed replaces it. The
 * names that add to a class or function of the engine then come from `@gaios/testkit-base` and `@gaios/client-base`.
 */

// Every run has the plug-in loaded, so a seed gives the same run in a test as in a search.
export { connect, type Client } from '@gaios/client';
export { TestCluster } from '@gaios/testkit/cluster';
export { runWithOutsiders, type SimulatedClass } from '@gaios/testkit/internal';
export { runScenario, simulate, type RunOptions, type SimulateOptions } from '@gaios/testkit/sim';

// Some workloads of the engine have typed machines and locks as their load.
export { LockMachine, Locks, type Lock } from '@gaios/recipes';
export { StrictSqliteMachine } from '@gaios/sm-sqlite';
export { isRejectionError, reject, StrictMachine, unchecked, type MachineTimer } from 'gaios';
