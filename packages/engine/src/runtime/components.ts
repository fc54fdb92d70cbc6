/** The components of a node, for the few classes that work with most of them. `Runtime` makes them. */

import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { DirectoryManager } from '../directory/manager.ts';
import type { Coalescing } from '../driver/coalescing.ts';
import type { Driver } from '../driver/driver.ts';
import type { ClusterVersions } from '../group/cluster-versions.ts';
import type { StalledReplicas } from '../group/stalled-replicas.ts';
import type { GroupTable } from '../group/table.ts';
import type { HealingManager } from '../healing/manager.ts';
import type { Balancer } from '../leadership/balancer.ts';
import type { Elections } from '../leadership/elections.ts';
import type { LinkComparison } from '../links/link-comparison.ts';
import type { MachineLag } from '../leadership/machine-lag.ts';
import type { PreferredLeaders } from '../leadership/preferred-leaders.ts';
import type { Priorities } from '../leadership/priorities.ts';
import type { Links } from '../links/links.ts';
import type { Peers } from '../peers/peers.ts';
import type { ProposalAligner } from '../requests/proposal-aligner.ts';
import type { SlowProposals } from '../requests/slow-proposals.ts';
import type { DiskSpace } from '../space/disk-space.ts';
import type { AutopilotPort } from './autopilot-port.ts';
import type { RuntimeListeners } from './listeners.ts';
import type { Services } from './services.ts';
import type { SharedMachines } from './shared-machines.ts';

export interface Components {
  readonly node: NodeContext;
  /** The groups that run now. */
  readonly groups: GroupTable;
  readonly links: Links;
  readonly driver: Driver;
  readonly coalescing: Coalescing;
  readonly proposalAligner: ProposalAligner;
  /** Times the proposals. It is undefined if there is neither a logger nor metrics. */
  readonly slowProposals: SlowProposals | undefined;
  readonly peers: Peers;
  readonly elections: Elections;
  readonly preferredLeaders: PreferredLeaders;
  readonly balancer: Balancer;
  readonly lag: MachineLag;
  readonly linkComparison: LinkComparison;
  readonly priorities: Priorities;
  readonly stalls: StalledReplicas;
  readonly clusterVersions: ClusterVersions;
  readonly directory: DirectoryManager;
  readonly checkpoints: CheckpointManager;
  readonly healing: HealingManager;
  readonly space: DiskSpace;
  readonly services: Services;
  readonly listeners: RuntimeListeners;
  /** Undefined without the option `discover`. */
  readonly autopilot: AutopilotPort | undefined;
  readonly sharedMachines: SharedMachines;
  /**
   * With the option `discover`, these are the peers that are down and are voters of no group. Without it, the list is
   * empty.
   */
  readonly absentLearners: readonly number[];
  /** Stops all groups, because a write or a read of the log has failed. */
  storageFailed(error: unknown): void;
}
