/** Plays one world on one version, on virtual time. It uses only what the last releases export. */

import type { TestCluster } from '../link/typed-link.ts';
import { WorkloadRun } from './workload.ts';
import { Journal } from './journal.ts';
import { machinesOf, STORE, type Stage } from './machines.ts';
import { Network } from './network.ts';
import type { Product } from './product.ts';
import { CATCH_UP_MS_MAX, type Group, type Result, type Stall, type World, endedEarly } from './world.ts';

/** The time for each step of the preparation. */
const PATIENCE_MS = 60_000;
/** The time for the calls that are open at the end. A cancelled write and the read after it may each take a minute. */
const LAST_CALLS_MS = 180_000;
/** The cluster rests this long before the first counted call. */
const REST_MS = 1_000;
/** A transfer of the lead to a far node may fail every time. */
const TRANSFERS_MAX = 3;

class Play {
  readonly #world: World;
  readonly #stage: Stage;
  readonly #cluster: TestCluster;
  readonly #network: Network;
  /** For each group, the number of writes that each replica has executed. */
  readonly #executed: Map<number, number>[];
  readonly #ended = new AbortController();
  /** Why a step of the preparation was last repeated. */
  #lastError: unknown;

  constructor(product: Product, world: World) {
    const { seed, hosts, groups, options } = world;
    this.#world = world;
    this.#stage = { product, world, journal: new Journal(), clock: () => this.#cluster.clock };
    this.#executed = groups.map(() => new Map());
    const machines = machinesOf(this.#stage);
    const voters = hosts.filter(({ role }) => role === 'voter').length;
    this.#cluster = new product.TestCluster({
      seed,
      voters,
      learners: hosts.length - voters,
      groupCount: groups.filter(({ members }) => members === undefined).length,
      clients: { expose: [STORE] },
      // A world places its leaders itself, unless it turns balancing on.
      node: { balanceMasters: false, ...options },
      stateMachines: (groupIdx, nodeId) => {
        const counts = this.#executed[groupIdx]!.set(nodeId, 0);
        return machines(nodeId, () => void counts.set(nodeId, counts.get(nodeId)! + 1));
      },
    });
    this.#network = new Network(this.#cluster, world);
    for (const [at, { diskMs }] of hosts.entries()) {
      const random = this.#cluster.random.fork();
      this.#cluster.disk(at + 1).delayMs = () => random.between(0.5 * diskMs, 1.5 * diskMs);
    }
  }

  async run(): Promise<Result> {
    const cluster = this.#cluster;
    const { journal } = this.#stage;
    const { trouble, stall, preferred, durationMs, groups, store } = this.#world;
    if (preferred === undefined) await cluster.startAll();
    else
      await this.#completeAll(
        cluster.nodeIds.map((id) => cluster.boot(id, id === preferred ? {} : { masterPriority: 0 })),
      );
    const leaders = await this.#completeAll(groups.map((group, groupIdx) => this.#prepare(group, groupIdx)));
    const runs = await this.#connect();
    await this.#completeAll(runs.map((run) => this.#retry(() => run.warmUp().then(() => true))));
    await cluster.advance(REST_MS);
    // The calls meet the pauses of the store at the same moments, however long the preparation took.
    if (store.pause !== undefined)
      await cluster.advance(store.pause.everyMs - (cluster.clock.monotonicMs() % store.pause.everyMs));

    if (trouble !== undefined)
      cluster.clock.setTimer(trouble.atMs, () => {
        this.#network.begin(trouble);
        journal.checksAcross = false;
      });
    if (stall !== undefined) cluster.clock.setTimer(stall.atMs, () => this.#stall(stall));
    await cluster.complete(Promise.all(runs.map((run) => run.run())), durationMs + LAST_CALLS_MS);
    const catchUpMs = await this.#catchUp();
    this.#ended.abort();
    const tallies = runs.map((run) => run.tallies);
    const periods = tallies[0]!.map((_, period) => tallies.map((ofWorkload) => ofWorkload[period]!));
    return { leaders, periods, catchUpMs, brokenOrders: journal.brokenOrders };
  }

  #stall({ nodeIds, forMs, resetAfterMs }: Stall): void {
    const cluster = this.#cluster;
    // A stall may cost a leader its lead.
    this.#stage.journal.checksAcross = false;
    for (const nodeId of nodeIds) {
      cluster.disk(nodeId).hang();
      cluster.clock.setTimer(forMs, () => cluster.disk(nodeId).resume());
    }
    if (resetAfterMs === undefined) return;
    for (const nodeId of cluster.nodeIds)
      cluster.clock.setTimer(resetAfterMs, () => cluster.clientNetwork.reset(nodeId));
  }

  /** Gives a group its members, and tries to give it its leader. Resolves with the node that leads it. */
  async #prepare({ leader, members }: Group, groupIdx: number): Promise<number> {
    const cluster = this.#cluster;
    if (members !== undefined)
      await cluster
        .node(leader)
        .createGroup({ groupIdx, members, kind: 'spread' }, { timeoutMs: PATIENCE_MS });
    const replicas = cluster.nodes.filter(({ nodeId }) => members?.includes(nodeId) ?? true);
    for (let transfers = this.#world.options.balanceMasters ? 0 : TRANSFERS_MAX; ; transfers--) {
      const master = await this.#retry(async () => {
        await Promise.all(replicas.map((node) => node.readBarrier(groupIdx)));
        return replicas.find((node) => node.isMaster(groupIdx));
      });
      if (master.nodeId === leader || transfers === 0) return master.nodeId;
      await master.transferMaster(groupIdx, leader).catch(() => {});
    }
  }

  /** Repeats a step until it has a result. Calls fail until their group runs on all its members. */
  async #retry<T>(step: () => Promise<T | undefined>): Promise<T> {
    for (;;) {
      const result = await step().catch((error: unknown) => void (this.#lastError = error));
      if (result !== undefined) return result;
      await new Promise<void>((resolve) => void this.#cluster.clock.setTimer(100, resolve));
    }
  }

  async #completeAll<T>(steps: readonly Promise<T>[]): Promise<T[]> {
    return this.#cluster.complete(Promise.all(steps), PATIENCE_MS).catch((error: unknown) => {
      throw this.#lastError ?? error;
    });
  }

  async #connect(): Promise<WorkloadRun[]> {
    const random = new this.#stage.product.SeededRandom(this.#world.seed);
    const runs: WorkloadRun[] = [];
    for (const [at, { nodeId, workloads }] of this.#world.callers.entries()) {
      const caller =
        nodeId === undefined
          ? await this.#cluster.connect({ name: `client-${at}` })
          : this.#cluster.node(nodeId);
      for (const workload of workloads) {
        const name = `caller ${at + 1} in group ${workload.groupIdx}`;
        const calling = { ...this.#stage, workload, caller, name, ended: this.#ended.signal };
        runs.push(new WorkloadRun(calling, random.fork()));
      }
    }
    return runs;
  }

  /** Resolves with the time until the replicas of each group have executed the same. */
  async #catchUp(): Promise<number> {
    const { clock } = this.#cluster;
    const fromMs = clock.monotonicMs();
    const areEqual = (): boolean => this.#executed.every((counts) => new Set(counts.values()).size === 1);
    await clock.runUntil(areEqual, CATCH_UP_MS_MAX);
    return Math.round(clock.monotonicMs() - fromMs);
  }
}

/** The cluster is not closed: it holds only memory, and stands still without its clock. */
export const play = (product: Product, world: World): Promise<Result> =>
  new Play(product, world).run().catch((error: unknown) => endedEarly(String(error).split('\n')[0]!));
