/** `@gaios/testkit-base/cluster/internal`: the cluster that `TestCluster` extends. It loads no simulator. */
export type { RollOutOptions, TestClusterOptions } from './cluster-options.ts';
export { BaseCluster, type ClientOptions } from './cluster.ts';
export { isModule } from './node-starter.ts';
