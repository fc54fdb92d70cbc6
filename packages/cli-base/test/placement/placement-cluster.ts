/** Runs `gaios rebalance` and `gaios drain` against a cluster on virtual time. The admin ports are called directly. */

import { setMaxListeners } from 'node:events';
import { jest } from '@jest/globals';
import { GaiosError, type NodeOptions } from 'gaios';
import { toJson, wireError } from '../../../operations/src/admin/answer.ts';
import { onlyFields } from '../../../operations/src/admin/body.ts';
import { routes } from '../../../operations/src/admin/routes.ts';
import { AdminServer, type AdminPorts } from '../../../operations/src/admin/server.ts';
import { LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import type { UnderWay } from '../../../testkit/src/ports/memory-disk.ts';
import { CliError } from '../../src/failure.ts';
import { execute, type ExecuteOptions } from '../../src/placement/execute.ts';
import { planDrain, planRebalance, type GroupPlan, type Layout } from '../../src/placement/plan.ts';
import { survey, type Admin } from '../../src/placement/survey.ts';
import { sharesOf, type NodeShare } from '../../src/placement/text.ts';

export const upTo = (count: number, from = 1): number[] =>
  Array.from({ length: count }, (_, at) => from + at);

const LIMIT_MS = 3_600_000;

export class PlacementCluster {
  cluster!: TestCluster;
  readonly lines: string[] = [];
  readonly #internals = new WeakMap<object, AdminPorts>();
  /** Ends the requests under way at a node. */
  readonly #cuts = new Map<number, Set<() => void>>();

  static async start(
    options: TestClusterOptions & { node?: Partial<NodeOptions> },
  ): Promise<PlacementCluster> {
    const world = new PlacementCluster();
    jest.spyOn(AdminServer, 'listen').mockResolvedValue({
      serve: (source: object, ports: AdminPorts) => world.#internals.set(source, ports),
      close: () => Promise.resolve(),
    } as unknown as AdminServer);
    const node = { ...options.node, adminAddress: '127.0.0.1:0' };
    const cluster = new TestCluster({ stateMachines: () => [new LogMachine()], ...options, node });
    world.cluster = cluster;
    await cluster.startAll();
    // `TestCluster.start` looks at all groups after every event, which takes too long with many.
    const led = cluster.nodes.flatMap((each) =>
      world
        .groupsAt(each.nodeId)
        .map((groupIdx) => each.waitFor({ groupIdx, master: true }, { timeoutMs: LIMIT_MS })),
    );
    await world.complete(Promise.all(led));
    return world;
  }

  /** Adds nodes to group 0 alone, as docs/membership.md says. */
  async add(nodeIds: readonly number[], more: Partial<NodeOptions> = {}): Promise<void> {
    const { cluster } = this;
    for (const nodeId of nodeIds) {
      await cluster.addNode(nodeId, more);
      await cluster.complete(cluster.node(1).addLearner(0, nodeId, cluster.addressOf(nodeId)));
    }
  }

  crash(nodeId: number, underWay?: UnderWay): void {
    this.cluster.crash(nodeId, underWay);
    for (const cut of this.#cuts.get(nodeId) ?? []) cut();
  }

  rebalance(replicas: number, options: Partial<ExecuteOptions> = {}): Promise<NodeShare[]> {
    return this.#run([], (layout) => planRebalance(layout, replicas), options);
  }

  drain(nodeIds: readonly number[], options: Partial<ExecuteOptions> = {}): Promise<NodeShare[]> {
    return this.#run(nodeIds, (layout) => planDrain(layout, nodeIds), options);
  }

  complete<T>(promise: Promise<T>): Promise<T> {
    return this.cluster.complete(promise, LIMIT_MS);
  }

  async layout(): Promise<Layout> {
    const { layout } = await survey(this.admins, this.cluster.nodeIds);
    return layout;
  }

  get admins(): Admin[] {
    return this.cluster.nodeIds.map((nodeId) => this.admin(nodeId));
  }

  groupsAt(nodeId: number): number[] {
    const { groups } = this.cluster.node(nodeId).status();
    return groups.map(({ groupIdx }) => groupIdx);
  }

  /** Appends to a group at its leader. */
  async append(groupIdx: number, value: string): Promise<void> {
    await this.complete(this.cluster.leaderOf(groupIdx)!.propose(groupIdx, text(value), LOG));
  }

  async logAt(nodeId: number, groupIdx: number): Promise<unknown> {
    const { result } = await this.complete(this.cluster.node(nodeId).read(groupIdx, LOG, undefined));
    return result;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.cluster.clock.setTimer(ms, resolve));
  }

  async close(): Promise<void> {
    jest.restoreAllMocks();
    this.cluster.heal();
    await this.cluster.close();
  }

  admin(nodeId: number): Admin {
    const ask = async <T>(work: (source: never, internals: AdminPorts) => unknown): Promise<T> => {
      const lost = (): CliError => new CliError(`cannot reach node ${nodeId}`, { exit: 'unreachable' });
      if (!this.cluster.isRunning(nodeId)) throw lost();
      const source = this.cluster.node(nodeId);
      const cuts = this.#cuts.get(nodeId) ?? new Set();
      this.#cuts.set(nodeId, cuts);
      const cut = new Promise((_, reject) => void cuts.add(() => reject(lost())));
      try {
        return JSON.parse(
          toJson(await Promise.race([work(source as never, this.#internals.get(source)!), cut])),
        );
      } catch (error) {
        throw error instanceof GaiosError ? new CliError(error.message, wireError(error)) : error;
      }
    };
    return {
      address: `node-${nodeId}`,
      get: (path) =>
        ask((source, internals) => routes.get(path).get(source, new URLSearchParams(), internals).body),
      post: (path, fields, { signal, onProgress: progress = () => {} }) =>
        ask((source, internals) => {
          const action = routes.get(path);
          onlyFields(fields, action.fields, action.what);
          return action.post({ ...internals, source, fields, signal, progress });
        }),
    };
  }

  async #run(
    mayBeDown: readonly number[],
    plan: (layout: Layout) => GroupPlan[],
    options: Partial<ExecuteOptions>,
  ): Promise<NodeShare[]> {
    const before = await survey(this.admins, mayBeDown);
    const { signal } = new AbortController();
    setMaxListeners(0, signal);
    const { layout } = await execute(before, plan, {
      concurrency: 4,
      timeoutMs: 60_000,
      signal,
      nowMs: () => this.cluster.clock.monotonicMs(),
      sleep: (ms) => this.sleep(ms),
      progress: (line) => void this.lines.push(line),
      ...options,
    });
    return sharesOf(layout.nodes, layout.groups);
  }
}
