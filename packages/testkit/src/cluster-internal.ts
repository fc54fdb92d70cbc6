/** `@gaios/testkit-base/cluster/internal`: the cluster that `TestCluster` extends. It loads no simulator. */
export type { RollOutOptions, TestClusterOptions } from './cluster-options.ts';
export {
  BaseCluster,
  CONNECT_WITH,
  REFUSE_WITH_DISCOVER,
  RESTART_WITH,
  WHEN_RUNNING,
  type ClientOptions,
} from './cluster.ts';
export { isModule } from './node-starter.ts';
