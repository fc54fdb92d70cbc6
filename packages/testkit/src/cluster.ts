/** `TestCluster`: real nodes on a clock, a network and disks that a test controls. */

import { join } from 'node:path';
import { connect, type Client, type ConnectOptions } from '@gaios/client';
import { importMachines, moduleUrl } from '@gaios/engine/internal';
import { REPLICA } from '@gaios/machine';
import { buildOwnRelease } from '@gaios/releases/internal';
import { GaiosError, type StateMachine } from '@gaios/sm-base';
import { EXAMINER } from '@gaios/sm-base/internal';
import { Node, type ClientsOptions, type NodeAddress, type NodeOptions } from 'gaios';
import { nodeLoader } from 'gaios/internal';
import { MemoryClientNetwork } from './ports/memory-clients.ts';
import { MemoryVolume, type MemoryFiles } from './ports/memory-files.ts';
import { MemoryDisk, type UnderWay } from './ports/memory-disk.ts';
import { MemoryLogStorage } from './ports/memory-storage.ts';
import { MemoryNetwork } from './ports/memory-transport.ts';
import { SeededRandom } from './ports/seeded-random.ts';
import { VirtualClock, type ClockView } from './ports/virtual-clock.ts';
import { runsOwnRelease } from './sim/typed/release-status.ts';
import { RealFiles } from './sim/machine/real-files.ts';
import { UserStores } from './sim/machine/user-stores.ts';
import { inFolder, release } from './sim/typed/objects.ts';

export interface TestClusterOptions {
  /** Determines every random choice. Default 1. */
  readonly seed?: number;
  /** Number of voters, with ids from 1. Default 3. */
  readonly voters?: number;
  /** Number of learners, with the ids after the voters. Default 0. */
  readonly learners?: number;
  /** Default: the highest `static groups` of `machines`, or else 1. */
  readonly groupCount?: number;
  /** The module that exports your machines, as for `Node.run`. Those on SQLite get temporary folders. */
  readonly machines?: NodeOptions['machines'];
  /** The option `threads` of `Node.run`. Here the machines run on the thread of the test, and get temporary folders. */
  readonly threads?: NodeOptions['threads'];
  /**
   * Gets `(groupIdx, nodeId, kind, life)`, and returns new machines for that group. It is called at each start of a
   * node.
   */
  readonly stateMachines?: (groupIdx: number, nodeId: number, kind: string, life: number) => StateMachine[];
  /** Called like the callback of the same name in `NodeOptions`, with the id of the calling node first. */
  readonly onMasterChange?: (nodeId: number, groupIdx: number, node: number, version: number) => void;
  readonly onMembershipChange?: (
    nodeId: number,
    groupIdx: number,
    members: readonly NodeAddress[],
    version: number,
  ) => void;
  /** Range of the time that a commit takes, ms. Default: 0.2 to 1. */
  readonly diskMs?: readonly [number, number];
  /** Opens the client port of every node, in memory, for `connect`. `{}` is enough. */
  readonly clients?: Pick<ClientsOptions, 'token' | 'authenticate' | 'authorize' | 'expose'>;
  /** Further options for every node. */
  readonly node?: Partial<
    Pick<
      NodeOptions,
      | 'performers'
      | 'holdUpgrades'
      | 'tuning'
      | 'timeoutMs'
      | 'logger'
      | 'metrics'
      | 'changeValueBeforePropose'
      | 'largeValueMode'
      | 'leaseReads'
      | 'balanceMasters'
      | 'masterPriority'
      | 'useMaster'
      | 'groupKinds'
      | 'checkpoints'
      | 'useCheckpointReplayer'
    >
  >;
}

/** One process of a node, from its start to its end. */
interface Life {
  readonly clock: ClockView;
  readonly files: MemoryFiles;
  /** The objects that it has made of released classes. */
  readonly machines: StateMachine[];
  node: Node | undefined;
  hasCrashed?: true;
}

/** Further options for the nodes that get the code. */
export interface DeployOptions extends Partial<NodeOptions> {
  /** The nodes that get the code. Default: all, and those that are added later. */
  readonly nodeIds?: readonly number[];
}

/** The longest virtual time that the helpers wait, ms. Far above any timeout of a healthy cluster. */
const LIMIT_MS = 60_000;

/**
 * A cluster of real `Node`s in one thread. Your machines run as in production, but time passes only when the test lets
 * it pass. So wrap each call in `complete`. The same options and the same calls give the same run.
 *
 * ```ts
 * const cluster = await TestCluster.start({ machines: new URL('./machines.ts', import.meta.url) });
 * await cluster.complete(cluster.node(1).machine(Counter).add(2));
 * cluster.crash(1);
 * ```
 */
export class TestCluster {
  readonly clock = new VirtualClock();
  readonly random: SeededRandom;
  readonly network: MemoryNetwork;
  /** The connections of clients. */
  readonly clientNetwork: MemoryClientNetwork;
  /** All nodes, running or not. */
  readonly nodeIds: number[];
  readonly #options: TestClusterOptions;
  readonly #addresses: readonly NodeAddress[];
  /** Nodes that were added later, with their `nodes` option: the nodes that existed then, and the node itself. */
  readonly #joiners = new Map<number, readonly NodeAddress[]>();
  readonly #disks = new Map<number, MemoryDisk>();
  readonly #volumes = new Map<number, MemoryVolume>();
  readonly #lives = new Map<number, Life>();
  readonly #clientRandom: SeededRandom;
  readonly #files = new RealFiles();
  readonly #stores = new UserStores(this.#files);
  /** The real folder that belongs to a disk, for machines on SQLite. */
  readonly #folders = new WeakMap<MemoryDisk, string>();
  /** The options with which nodes start, unless they have their own in `#deployed`. */
  #deployedToAll: Partial<NodeOptions>;
  readonly #deployed = new Map<number, Partial<NodeOptions>>();
  readonly #built = new Map<URL | string, Promise<Uint8Array>>();

  constructor(options: TestClusterOptions = {}) {
    const { seed = 1, voters = 3, learners = 0 } = options;
    this.#options = options;
    this.#deployedToAll = { machines: options.machines };
    this.random = new SeededRandom(seed);
    this.network = new MemoryNetwork(this.clock, this.random.fork());
    // With numbers of its own, so that a seed gives the same cluster with and without clients.
    this.#clientRandom = new SeededRandom(seed + 1);
    this.clientNetwork = new MemoryClientNetwork(this.clock, this.#clientRandom.fork());
    this.nodeIds = Array.from({ length: voters + learners }, (_, i) => i + 1);
    this.#addresses = this.nodeIds.map((nodeId) => ({
      nodeId,
      address: `memory:${nodeId}`,
      role: nodeId <= voters ? 'voter' : 'learner',
    }));
    for (const nodeId of this.nodeIds) this.#disks.set(nodeId, this.#newDisk());
  }

  /** Starts all nodes and waits until every group is founded and has a leader. */
  static async start(options: TestClusterOptions = {}): Promise<TestCluster> {
    const cluster = new TestCluster(options);
    await cluster.startAll();
    await cluster.waitForLeaders();
    const runs = (): boolean =>
      cluster.nodes.every((node) => node.status().groups.every(({ state }) => state === 'running'));
    await cluster.until('every group runs', runs);
    return cluster;
  }

  /** Returns a running node. @throws GaiosError INVALID_ARGUMENT if the node does not run */
  node(nodeId: number): Node {
    const node = this.#lives.get(nodeId)?.node;
    if (node === undefined) throw new GaiosError('INVALID_ARGUMENT', `node ${nodeId} does not run`);
    return node;
  }

  /** The running nodes, by id. */
  get nodes(): Node[] {
    return this.nodeIds.flatMap((nodeId) => this.#lives.get(nodeId)?.node ?? []);
  }

  /**
   * Connects a client, and lets time pass until it is welcomed. Needs the option `clients`. `via` are the nodes whose
   * addresses it is given, by default all. `name` is its address in `clientNetwork`, and for `authorize`.
   */
  connect({
    via = this.nodeIds,
    name = 'client',
    ...options
  }: Pick<ConnectOptions, 'token' | 'timeoutMs'> & {
    readonly via?: readonly number[];
    readonly name?: string;
  } = {}): Promise<Client> {
    const { clock, clientNetwork } = this;
    const ports = { clock, random: this.#clientRandom.fork(), openSocket: clientNetwork.opener(name) };
    return this.complete(
      connect(
        via.map((nodeId) => clientNetwork.urlOf(nodeId)),
        { ...options, ports },
      ),
    );
  }

  isRunning(nodeId: number): boolean {
    return this.#lives.get(nodeId)?.node !== undefined;
  }

  disk(nodeId: number): MemoryDisk {
    const disk = this.#disks.get(nodeId);
    if (disk === undefined) throw new GaiosError('INVALID_ARGUMENT', `there is no node ${nodeId}`);
    return disk;
  }

  /** The volume that holds the checkpoints of a node. */
  volume(nodeId: number): MemoryVolume {
    let volume = this.#volumes.get(nodeId);
    if (volume === undefined) {
      volume = new MemoryVolume({ seed: (this.#options.seed ?? 1) * 1000 + nodeId });
      this.#volumes.set(nodeId, volume);
    }
    return volume;
  }

  /** The address of a node, for calls that take one. */
  addressOf(nodeId: number): string {
    return `memory:${nodeId}`;
  }

  /** Starts one more node on an empty disk. It is a learner by its own options, and a member once the others add it. */
  async addNode(nodeId: number, more: Partial<NodeOptions> = {}): Promise<Node> {
    this.#disks.set(nodeId, this.#newDisk());
    this.#volumes.delete(nodeId);
    const others = this.nodeIds.filter((id) => id !== nodeId);
    this.#joiners.set(nodeId, [
      ...others.map((id) => ({ nodeId: id, address: this.addressOf(id) })),
      { nodeId, address: this.addressOf(nodeId), role: 'learner' },
    ]);
    if (!this.nodeIds.includes(nodeId)) this.nodeIds.push(nodeId);
    this.nodeIds.sort((a, b) => a - b);
    return this.complete(this.boot(nodeId, more));
  }

  /** Starts a node on the given disk, for example an old copy of its own. */
  bootOn(nodeId: number, disk: MemoryDisk): Promise<Node> {
    this.#disks.set(nodeId, disk);
    return this.boot(nodeId);
  }

  /** Stops a node for good and removes it from `nodeIds`. */
  async retire(nodeId: number): Promise<void> {
    if (this.isRunning(nodeId)) await this.stop(nodeId);
    this.nodeIds.splice(this.nodeIds.indexOf(nodeId), 1);
  }

  async startAll(): Promise<void> {
    await this.complete(Promise.all(this.nodeIds.map((nodeId) => this.boot(nodeId))));
  }

  /** Starts a node on its disk. Time has to pass until it is up: `await cluster.complete(cluster.boot(1))`. */
  async boot(nodeId: number, more: Partial<NodeOptions> = {}): Promise<Node> {
    const { groupCount, stateMachines = () => [], node: common } = this.#options;
    const { onMasterChange, onMembershipChange, clients } = this.#options;
    const files = this.volume(nodeId).open();
    const life: Life = { clock: this.clock.view(), files, machines: [], node: undefined };
    this.#lives.set(nodeId, life);
    const {
      machines,
      ports,
      threads = this.#options.threads,
      ...own
    } = { ...(this.#deployed.get(nodeId) ?? this.#deployedToAll), ...more };
    const code = machines === undefined ? {} : { machines: await this.#build(machines) };
    const ofThreads =
      threads && (await this.#files.hold(importMachines(moduleUrl(threads.module), threads.options)));
    const storage = await MemoryLogStorage.open(this.disk(nodeId), {
      nodeId,
      clock: life.clock,
      random: this.random.fork(),
    });
    const transport = this.network.transport();
    const node = await Node.run({
      nodeId,
      nodes: this.#joiners.get(nodeId) ?? this.#addresses,
      ...(groupCount !== undefined && { groupCount }),
      development: true,
      stateMachines: (groupIdx, kind, nth) => {
        const given = stateMachines(groupIdx, nodeId, kind, nth);
        // The node explains a result that is no array.
        if (!Array.isArray(given)) return given;
        const all = [
          ...given,
          ...(ofThreads?.(join(this.#folderOf(nodeId), `${groupIdx}-${nth}`), kind) ?? []),
        ];
        return ports?.files === undefined ? all.map((machine) => this.#adapted(machine, life)) : all;
      },
      onMasterChange: (...change) => onMasterChange?.(nodeId, ...change),
      onMembershipChange: (...change) => onMembershipChange?.(nodeId, ...change),
      ports: {
        storage,
        transport,
        clock: life.clock,
        random: this.random.fork(),
        files,
        clients: this.clientNetwork.listener(nodeId),
        releasedMachine: (groupIdx, _smId, make, nth) => {
          const machine = inFolder(make, join(this.#folderOf(nodeId), `${groupIdx}-${nth}`));
          life.machines.push(machine);
          return this.#files.adapt(machine, life);
        },
        ...ports,
      },
      clients,
      ...common,
      ...own,
      ...code,
    });
    life.node = node;
    return node;
  }

  /**
   * Builds the module as it is now, and restarts the running nodes with it, one by one. The nodes keep that code and these
   * options at later starts. The machines switch a little later: see `waitForRelease`.
   */
  async deploy(
    machines: NonNullable<NodeOptions['machines']>,
    { nodeIds, ...more }: DeployOptions = {},
  ): Promise<void> {
    // Throws for an unknown node, before any other has changed.
    for (const nodeId of nodeIds ?? []) this.disk(nodeId);
    const options = {
      ...more,
      machines: isModule(machines) ? await buildOwnRelease(machines, nodeLoader()) : machines,
    };
    for (const nodeId of nodeIds ?? this.nodeIds) {
      this.#deployed.set(nodeId, options);
      if (!this.isRunning(nodeId)) continue;
      await this.stop(nodeId);
      await this.complete(this.boot(nodeId));
    }
    if (nodeIds === undefined) this.#deployedToAll = options;
  }

  /** Waits until the release of the running nodes is in force on all of them, in all groups. */
  async waitForRelease(limitMs?: number): Promise<void> {
    const isInForce = (): boolean => this.nodes.every((node) => runsOwnRelease(node.status()));
    await this.until('the release of the nodes is in force', isInForce, limitMs);
  }

  /**
   * Kills the process of a node. `underWay` decides the fate of its pending commits. Promises of the node never settle.
   */
  crash(nodeId: number, underWay: UnderWay = 'lost'): void {
    const life = this.#lives.get(nodeId);
    if (life === undefined) return;
    this.#lives.delete(nodeId);
    life.hasCrashed = true;
    life.clock.stop();
    life.files.stop();
    this.volume(nodeId).crash();
    this.network.crash(nodeId);
    this.clientNetwork.crash(nodeId);
    this.disk(nodeId).crash(underWay);
    for (const machine of life.machines) release(machine);
  }

  /** Crashes a node if it runs, and starts it again. */
  async restart(nodeId: number, underWay: UnderWay = 'lost'): Promise<Node> {
    this.crash(nodeId, underWay);
    const node = await this.complete(this.boot(nodeId));
    // The stored master is reported just after the start.
    if (this.#options.onMasterChange !== undefined) await this.advance(0);
    return node;
  }

  /** Closes a node in an orderly way. */
  async stop(nodeId: number): Promise<void> {
    await this.complete(this.node(nodeId).close());
    this.#lives.delete(nodeId);
  }

  /** Deletes the checkpoints of a node that does not run. Its log remains. */
  wipeFiles(nodeId: number): void {
    this.#volumes.delete(nodeId);
  }

  /** Crashes a node and replaces its disk with an empty one. */
  loseDisk(nodeId: number): void {
    this.crash(nodeId);
    this.#disks.set(nodeId, this.#newDisk());
    this.#volumes.delete(nodeId);
  }

  /** Cuts every link except those within one side. With `silent`, nodes notice only through timeouts. */
  partition(sides: readonly (readonly number[])[], options: { readonly silent?: boolean } = {}): void {
    this.network.partition(sides, options);
  }

  /** Ends all partitions between the nodes. */
  heal(): void {
    this.network.heal();
  }

  /** Lets this much time pass. */
  async advance(ms: number): Promise<void> {
    await this.#files.runUntil(this.clock, () => false, ms);
  }

  /** Lets time pass until the promise settles. */
  async complete<T>(promise: Promise<T>, limitMs: number = LIMIT_MS): Promise<T> {
    let isSettled = false;
    const settled = (): void => void (isSettled = true);
    promise.then(settled, settled);
    if (await this.#files.runUntil(this.clock, () => isSettled, limitMs)) return promise;
    throw new Error(`still open after ${limitMs} ms`);
  }

  /** Lets time pass until the condition holds. */
  async until(what: string, condition: () => boolean, limitMs: number = LIMIT_MS): Promise<void> {
    if (await this.#files.runUntil(this.clock, condition, limitMs)) return;
    throw new Error(`not within ${limitMs} ms: ${what}\n${JSON.stringify(this.status(), undefined, 1)}`);
  }

  /** The node that considers itself leader of a group, with the highest ballot if there are several. */
  leaderOf(groupIdx: number): Node | undefined {
    let found: { readonly node: Node; readonly ballot: number } | undefined;
    for (const node of this.nodes) {
      const status = node.status().groups.find((group) => group.groupIdx === groupIdx);
      const { leader, ballot } = status ?? { leader: 0, ballot: 0 };
      if (leader === node.nodeId && ballot > (found?.ballot ?? 0)) found = { node, ballot };
    }
    return found?.node;
  }

  /** Waits until every running node knows a running leader of every group. */
  async waitForLeaders(limitMs?: number): Promise<void> {
    const known = (): boolean =>
      this.nodes.every((node) => node.status().groups.every(({ leader }) => this.isRunning(leader)));
    await this.until('every group has a leader', known, limitMs);
  }

  /** Waits until all running nodes have executed every chosen instance, with equal checksums. */
  async waitForConvergence(limitMs?: number): Promise<void> {
    await this.until('all nodes have executed the same', () => this.hasConverged(), limitMs);
  }

  hasConverged(): boolean {
    const first = new Map<number, string>();
    // Not every node has to be a member of every group.
    const agrees = (groupIdx: number, state: string): boolean => {
      if (!first.has(groupIdx)) first.set(groupIdx, state);
      return first.get(groupIdx) === state;
    };
    return this.nodes.every((node) =>
      node.status().groups.every(({ groupIdx, chosenUpTo, executedUpTo, checksum }) => {
        const state = `${chosenUpTo} ${executedUpTo} ${checksum}`;
        return chosenUpTo === executedUpTo && agrees(groupIdx, state);
      }),
    );
  }

  /** A summary of every running node, for the messages of failing tests. */
  status(): unknown {
    return this.nodes.map((node) => {
      const { nodeId, groups, releases } = node.status();
      const brief = groups.map(({ state, reason, leader, chosenUpTo, executedUpTo, pendingProposals }) => ({
        state,
        reason,
        leader,
        chosenUpTo,
        executedUpTo,
        pendingProposals,
      }));
      const switches = groups.flatMap(({ machines = [] }) =>
        machines.flatMap((each) => each.pendingSwitch ?? []),
      );
      const ofReleases = releases && { release: releases.own, waiting: releases.waiting, switches };
      return { nodeId, groups: brief.slice(0, 4), ...ofReleases };
    });
  }

  /** Stops all nodes. Call it at the end of a test. */
  async close(): Promise<void> {
    for (const nodeId of this.nodeIds) if (this.isRunning(nodeId)) await this.stop(nodeId);
    await this.#stores.closeCrashed();
    this.#files.remove();
  }

  /** Lets a machine on bytes keep real files. */
  #adapted(machine: StateMachine, life: Life): StateMachine {
    if (REPLICA in Object(machine)) return machine;
    if (EXAMINER in Object(machine)) return this.#files.adapt(machine, life);
    return this.#stores.adapt(machine, {
      ...life,
      hasCrashed: () => life.hasCrashed === true,
      takesTime: false,
    });
  }

  /** A module is built once, so a restart does not deploy an edit. */
  async #build(machines: URL | string | Uint8Array): Promise<Uint8Array> {
    if (!isModule(machines)) return machines;
    const built = this.#built.get(machines) ?? this.#files.hold(buildOwnRelease(machines, nodeLoader()));
    this.#built.set(machines, built);
    return built;
  }

  #folderOf(nodeId: number): string {
    const folder = this.#folders.get(this.disk(nodeId)) ?? this.#files.newFolder();
    this.#folders.set(this.disk(nodeId), folder);
    return folder;
  }

  #newDisk(): MemoryDisk {
    const disk = new MemoryDisk();
    const random = this.random.fork();
    const [minMs, maxMs] = this.#options.diskMs ?? [0.2, 1];
    disk.delayMs = () => random.between(minMs, maxMs);
    return disk;
  }
}

const isModule = (machines: URL | string | Uint8Array): machines is URL | string =>
  !ArrayBuffer.isView(machines);
