/**
 * Nodes on loopback, each with its own process and folder. If one node has to lead all groups, the others have
 * such long election delays (public tuning) that they do not campaign while it is there. If one of them still becomes
 * leader because it started first, it hands over.
 */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeAddress } from 'gaios';
import { launch, type Build } from '../harness/builds.ts';
import { Child, onOneCore } from '../harness/child.ts';
import type { LoadResult } from '../harness/load.ts';
import type { ClusterLoad } from './serve-discard.ts';
import { leaderOf, SPREAD } from './placement.ts';
import type { NodeChildOptions } from './serve-node.ts';
import { endedChildrenCpuMs, usageOf, type Usage } from '../harness/usage.ts';
import { freePorts, makeFolder, removeFolder } from '../harness/work-dir.ts';

export interface ClusterOptions extends Omit<Build, 'name'> {
  readonly parentFolder: string;
  readonly groups: number;
  /** Default 3. */
  readonly voters?: number;
  /** The node that leads all groups, from 1 to 3, or `SPREAD`. The clients are always at node 1. */
  readonly leader: number;
  /** Adds a learner, which is stopped once it has caught up. Default false. */
  readonly stoppedLearner?: boolean;
  /** Keeps node 1 on one core. Default: the kernel may move it. */
  readonly pin?: boolean;
  /** The program that each node runs. Default: that of `bench cluster`. */
  readonly nodeChild?: URL;
}

interface Leadership {
  readonly leaders: readonly number[];
  readonly changes: number;
}

export const NODE_CHILD = new URL('node-child.js', import.meta.url);
/** These limits only detect hangs, because machines may be paused and disks may stall. */
const START_MS = 120_000;
const ASK_MS = 60_000;
/** The run fails if the wanted node does not lead all groups within this time. */
const LEAD_MS = 60_000;
/** If another node has led a group for this long, it will not stop by itself. */
const STRAY_MS = 1_500;
const POLL_MS = 50;

export class Cluster {
  readonly #options: ClusterOptions;
  readonly #folder: string;
  readonly #voterIds: readonly number[];
  readonly #learnerId: number;
  readonly #children: readonly Child[];
  #learner: Child | undefined;
  #port = 0;

  private constructor(options: ClusterOptions) {
    this.#options = options;
    this.#folder = makeFolder(options.parentFolder);
    const { nodeChild = NODE_CHILD, pin = false, voters = 3 } = options;
    this.#voterIds = Array.from({ length: voters }, (_, at) => at + 1);
    this.#learnerId = voters + 1;
    const through = (id: number): readonly string[] => (pin && id === 1 ? onOneCore() : []);
    this.#children = this.#voterIds.map((id) => launch(options, nodeChild, `node ${id}`, through(id)));
  }

  static async start(options: ClusterOptions): Promise<Cluster> {
    const cluster = new Cluster(options);
    try {
      await cluster.#start();
      await cluster.#lead();
      await cluster.#stopLearner();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  get pids(): number[] {
    return this.#children.map(({ pid }) => pid);
  }

  get folder(): string {
    return this.#folder;
  }

  /** The port at which clients in other processes reach node 1. */
  get port(): number {
    return this.#port;
  }

  /** Runs a load with the clients at node 1. */
  async load(load: Omit<ClusterLoad, 'pids'>): Promise<LoadResult> {
    const timeoutMs = load.warmMs + load.measureMs + ASK_MS;
    return this.#child(1).ask('load', { ...load, pids: this.pids }, timeoutMs);
  }

  /** Asks the program of node 1 for what only its suite knows. */
  ask<T>(name: string, argument: unknown, workMs = 0): Promise<T> {
    return this.#child(1).ask(name, argument, workMs + ASK_MS);
  }

  loopCostNs(clients: number): Promise<number> {
    return this.#child(1).ask('loopCost', { clients }, ASK_MS);
  }

  /** The usage of the nodes, and of client processes that have ended. */
  usage(): Usage {
    const { cpuMs, writtenBytes } = usageOf(this.pids);
    return { cpuMs: cpuMs + endedChildrenCpuMs(), writtenBytes };
  }

  /**
   * Runs `work` and reports whether leadership changed in the meantime, even if it has changed back. If it did, the
   * wanted node leads all groups again when this resolves.
   */
  async steadily<T>(work: () => Promise<T>): Promise<{ value: T; disturbances: readonly string[] }> {
    const before = await this.#changes();
    const value = await work();
    const isSteady = (await this.#changes()) === before && (await this.#strays()).length === 0;
    if (!isSteady) await this.#lead();
    return { value, disturbances: isSteady ? [] : ['leadership changed'] };
  }

  async stop(): Promise<void> {
    await Promise.all(
      [...this.#children, ...(this.#learner === undefined ? [] : [this.#learner])].map((child) =>
        child.stop(),
      ),
    );
    await removeFolder(this.#folder);
  }

  async #start(): Promise<void> {
    const { groups, leader, stoppedLearner = false } = this.#options;
    const ids = stoppedLearner ? [...this.#voterIds, this.#learnerId] : this.#voterIds;
    const ports = await freePorts(2 * ids.length);
    const nodes = ids.map((nodeId, at): NodeAddress => {
      const role = nodeId === this.#learnerId ? 'learner' : 'voter';
      return { nodeId, address: `127.0.0.1:${ports[at]}`, role };
    });
    if (stoppedLearner) this.#learner = new Child(NODE_CHILD, `node ${this.#learnerId}`);
    this.#port = ports[ids.length]!;
    const starts = ids.map((nodeId, at) => {
      const dataDir = join(this.#folder, String(nodeId));
      const options: NodeChildOptions = {
        nodeId,
        nodes,
        dataDir,
        groups,
        leader,
        port: ports[ids.length + at]!,
      };
      return this.#child(nodeId).ask('start', options, START_MS);
    });
    await Promise.all(starts);
  }

  /** Stops the learner after it has followed the group and was bound. */
  async #stopLearner(): Promise<void> {
    if (this.#learner === undefined) return;
    const { leader } = this.#options;
    const leads = async (): Promise<boolean> =>
      (await this.#leadership(this.#learnerId)).leaders.every((each) => each === leader);
    const begunMs = performance.now();
    while (!(await leads())) {
      if (performance.now() - begunMs > LEAD_MS) throw new Error('the learner does not follow');
      await sleep(POLL_MS);
    }
    await sleep(STRAY_MS);
    await this.#learner.stop();
  }

  async #lead(): Promise<void> {
    const begunMs = performance.now();
    let quietSinceMs = begunMs;
    for (;;) {
      const strays = await this.#strays();
      if (strays.length === 0) return;
      const nowMs = performance.now();
      if (nowMs - begunMs > LEAD_MS)
        throw new Error(`some groups have no leader, or the wrong one: ${strays.join(', ')}`);
      const [stray] = strays.filter((leader) => leader !== 0);
      if (stray !== undefined && nowMs - quietSinceMs > STRAY_MS) {
        await this.#child(stray).ask('yieldTo', this.#options.leader, ASK_MS);
        quietSinceMs = performance.now();
      }
      await sleep(POLL_MS);
    }
  }

  /**
   * The wrong leaders that the wanted ones and the node with the clients see. 0 means no leader.
   */
  async #strays(): Promise<number[]> {
    const { leader } = this.#options;
    const asked = leader === SPREAD ? this.#voterIds : [leader, 1];
    const views = await Promise.all(asked.map((nodeId) => this.#leadership(nodeId)));
    const strays = views.flatMap(({ leaders }) =>
      leaders.filter((each, at) => each !== leaderOf(leader, at)),
    );
    return [...new Set(strays)];
  }

  async #changes(): Promise<number> {
    const views = await Promise.all(this.#voterIds.map((nodeId) => this.#leadership(nodeId)));
    return views.reduce((sum, { changes }) => sum + changes, 0);
  }

  #leadership(nodeId: number): Promise<Leadership> {
    return this.#child(nodeId).ask('leaders', null, ASK_MS);
  }

  #child(nodeId: number): Child {
    return nodeId === this.#learnerId && this.#learner !== undefined
      ? this.#learner
      : this.#children[nodeId - 1]!;
  }
}
