/** `@gaios/testkit/cluster`: adds typed machines to the cluster of `@gaios/testkit-base`. */

import { connect, type Client } from '@gaios/client';
import {
  BaseCluster,
  CONNECT_WITH,
  isModule,
  REFUSE_WITH_DISCOVER,
  RESTART_WITH,
  WHEN_RUNNING,
  type ClientOptions,
} from '@gaios/testkit-base/cluster/internal';
import type { RollOutOptions, TestClusterOptions } from '@gaios/testkit-base/cluster/internal';
import type { NodeOptions } from 'gaios';
import { buildRelease } from './build/build-release.ts';
import { runsOwnRelease } from './sim/release-status.ts';

export type { RollOutOptions, TestClusterOptions };

/** Further options for the nodes that get the code. */
export interface DeployOptions extends Partial<NodeOptions> {
  /** The nodes that get the code. Default: all, and those that are added later. */
  readonly nodeIds?: readonly number[];
}

/**
 * A cluster of real `Node`s in one thread. Your state machines run as in production, but time passes only when the test lets
 * it pass. So wrap each call in `complete`. The same options and the same calls give the same run.
 *
 * ```ts
 * const cluster = await TestCluster.start({ machines: new URL('./machines.ts', import.meta.url) });
 * await cluster.complete(cluster.node(1).machine(Counter).add(2));
 * cluster.crash(1);
 * ```
 */
export class TestCluster extends BaseCluster {
  constructor(options: TestClusterOptions = {}) {
    super(options, buildRelease);
  }

  /** Starts all nodes and waits until every group is bootstrapped and has a leader. */
  static override async start(options: TestClusterOptions = {}): Promise<TestCluster> {
    return new TestCluster(options)[WHEN_RUNNING]();
  }

  /**
   * Connects a client, and lets time pass until it is welcomed. Needs the option `clients`. `via` are the nodes whose
   * addresses it is given, by default all. `name` is its address in `clientNetwork`, and for `authorize`.
   */
  override connect(options: ClientOptions = {}): Promise<Client> {
    return this[CONNECT_WITH](connect, options);
  }

  /**
   * Builds the module as it is now, and restarts the running nodes with it, one by one. The nodes keep that code and these
   * options at later starts. The machines switch a little later: see `waitForRelease`.
   */
  async deploy(
    machines: NonNullable<NodeOptions['machines']>,
    { nodeIds, ...more }: DeployOptions = {},
  ): Promise<void> {
    this[REFUSE_WITH_DISCOVER]('deploy', 'rollOut');
    // Throws for an unknown node, before any other has changed.
    for (const nodeId of nodeIds ?? []) this.disk(nodeId);
    const release = isModule(machines) ? await buildRelease(machines) : machines;
    await this[RESTART_WITH]({ ...more, machines: release }, nodeIds);
  }

  /** Waits until the release of the running nodes is in force on all of them, in all groups. */
  async waitForRelease(limitMs?: number): Promise<void> {
    const isInForce = (): boolean => this.nodes.every((node) => runsOwnRelease(node.status()));
    await this.until('the release of the nodes is in force', isInForce, limitMs);
  }
}
