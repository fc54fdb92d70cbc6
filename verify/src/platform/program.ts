/** One run of the user's program: a process that starts a node with `discover`, and knows nothing else about the cluster. */

import type { GroupWrite, LogStorage, StateMachine, Transport } from '@gaios/sm-base';
import type { DiscoveryPorts } from '@gaios/sm-base/internal';
import { MemoryLogStorage } from '@gaios/testkit-base';
import { DNS_NAME, type MountedFolder } from '@gaios/testkit-base/internal';
import { Node, type NodeOptions } from 'gaios/engine';
import { LockMachine } from '../link/typed-link.ts';
import type { AddressedTransport } from '../identity/network.ts';
import type { Bucket } from './bucket.ts';
import { FreezableClock } from './recovery/freezable-clock.ts';
import { Canary, type Image } from './images.ts';
import { Journal } from './recovery/journal.ts';
import { Ballast, Slow, Writes } from './machines.ts';
import type { Look, Network, Station } from './network.ts';
import { canaryGroupOf, USED_GROUPS } from './plan.ts';
import type { Site } from './site.ts';
import type { Volume } from './volume.ts';

/** What another workload adds to the program, in order to run on the platform. */
export interface Application {
  /** Called once for each process. */
  optionsOf?(program: Program): Partial<NodeOptions>;
  machinesOf?(program: Program, groupIdx: number, life: number): StateMachine[];
  started?(program: Program, node: Node): void;
  /** One call of its load. It may reject with a `GaiosError`. */
  call?(node: Node, groupIdx: number): Promise<unknown>;
  /** Makes something happen that the cluster has to remember through the next episode. */
  provoke?(): Promise<void>;
  /** Called at the end, when the load has stopped and the cluster is whole and calm. @throws SimViolation */
  check(): void | Promise<void>;
}

/** What the programs of a run share. */
export interface Surroundings {
  readonly site: Site;
  readonly network: Network;
  readonly bucket: Bucket;
  readonly application: Application | undefined;
  /** Whether a fault of the network keeps these two hosts apart. */
  isCut(a: number, b: number): boolean;
  /** Whether the node on this volume may believe that a quorum depends on it. */
  mayBeNeeded(volume: Volume): boolean;
  wrote(program: Program, writes: readonly GroupWrite[]): void;
  /** `Node.run` has resolved in the process that has made the disk. */
  joined(program: Program): void;
}

export interface Container {
  readonly name: string;
  readonly host: number;
  readonly volume: Volume;
  readonly image: Image;
  /** The process has ended by itself, or failed its liveness probe. */
  ended(error: unknown): void;
}

export class Program implements Station {
  readonly name: string;
  readonly host: number;
  readonly address: string;
  readonly nodes = [];
  readonly volume: Volume;
  readonly image: Image;
  readonly clock: FreezableClock;
  /** The last journal that it has made for each group. */
  readonly journals = new Map<number, Journal>();
  readonly looks: Look[] = [];
  readonly startedMs: number;
  /** When the node had found its cluster. */
  arrivedMs: number | undefined;
  /** Set when `Node.run` has resolved. */
  node: Node | undefined;
  /** The program has begun to close its node, or is dead. */
  isEnding = false;
  /** It has got SIGTERM before it had a disk. */
  isUnwanted = false;
  readonly #around: Surroundings;
  readonly #container: Container;
  readonly #transport: AddressedTransport;
  readonly #mounted: MountedFolder;
  #handOver: (() => Promise<void>) | undefined;
  #isDead = false;

  constructor(around: Surroundings, container: Container) {
    const { site, network } = around;
    this.#around = around;
    this.#container = container;
    ({ name: this.name, host: this.host, volume: this.volume, image: this.image } = container);
    this.address = network.hosts.addressOf(this.host);
    this.startedMs = site.nowMs;
    this.clock = new FreezableClock(site.clock, 0);
    this.#transport = network.peers.transport(this);
    this.#mounted = this.volume.mount((nodeId, isReplaced) => this.#open(nodeId, isReplaced));
    this.#run().catch((error: unknown) => this.#end(error));
  }

  get isReady(): boolean {
    if (this.node === undefined) return false;
    return !this.#around.site.plan.asksNode || this.node.readiness({ forTraffic: true }).ready;
  }

  reaches(other: Station): boolean {
    return other.host === this.host || !this.#around.isCut(this.host, other.host);
  }

  /** A program that has no node yet has no handler for the signal, either. */
  terminate(): void {
    const { node } = this;
    this.isUnwanted = this.volume.nodeId === undefined;
    const handedOver = this.#handOver?.();
    if (!this.#around.site.plan.closesAtSignal) return;
    this.isEnding = true;
    (node?.close() ?? handedOver ?? Promise.resolve()).then(
      () => this.#end(undefined),
      (error: unknown) => this.#end(error),
    );
  }

  /** The process ends itself, once the present call has returned. */
  crash(): void {
    this.clock.defer(() => this.#end(undefined));
  }

  /** `isSilent`: the computer is gone, too, so nobody closes the connections. */
  kill(isSilent = false): void {
    const { site, network } = this.#around;
    this.isEnding = this.#isDead = true;
    this.clock.stop();
    this.#mounted.files.stop();
    this.volume.files.crash();
    this.volume.disk.crash(site.random.pick(['lost', 'kept'] as const));
    if (isSilent) this.#transport.vanish();
    else void this.#transport.close();
    network.close(this);
    network.clients.crash(this.host);
  }

  #end(error: unknown): void {
    if (!this.#isDead) this.#container.ended(error);
  }

  async #run(): Promise<void> {
    const { site, network } = this.#around;
    const { replicas, groupCount, tuning } = site.plan;
    const { clock, volume } = this;
    const { application } = this.#around;
    const { ports, ...more } = application?.optionsOf?.(this) ?? {};
    const node = await Node.run({
      ...(more as object),
      ...(site.plan.isEverywhere && { placement: 'everywhere' }),
      ...(network.forwarding.optionsOf(this) as object),
      discover: DNS_NAME,
      replicas,
      groupCount,
      tuning,
      zone: volume.zone,
      clients: {},
      backups: site.plan.hasBackups ? this.#around.bucket.option : undefined,
      stateMachines: (groupIdx, _kind, life) => this.#machinesOf(groupIdx, life),
      logger: { log: (level, message, facts) => this.#log(level, message, facts) },
      ports: {
        ...ports,
        clock,
        random: site.random.fork(),
        transport: this.#watched(this.#transport),
        files: this.#mounted.files,
        clients: network.clients.listener(this.host),
        discovery: {
          network: network.discoveryOf(this),
          folder: this.#mounted.folder,
          onStop: (handOver) => {
            this.#handOver = handOver;
            return () => (this.#handOver = undefined);
          },
        } satisfies DiscoveryPorts,
      },
    });
    if (this.#isDead) return;
    this.node = node;
    site.tell(`${this.name} runs as node ${node.nodeId}`);
    if (volume.disk.boot === 1) this.#around.joined(this);
    if (this.image.flaw !== undefined && !volume.hasServed)
      site.fail('bad image', `Node.run resolves on ${this.name}`);
    volume.hasServed = true;
    application?.started?.(this, node);
    node.on('divergence', () => site.fail('divergence', `${this.name} has another log than a peer`));
    node.on('storageError', ({ error }) => clock.setTimer(1_000, () => this.#end(error)));
    if (node.status().state === 'storage-failed') this.#end(new Error('the storage has failed'));
  }

  #machinesOf(groupIdx: number, life: number): StateMachine[] {
    const { site, application } = this.#around;
    if (groupIdx >= USED_GROUPS) return [];
    if (site.plan.hasJournals === true) this.journals.set(groupIdx, new Journal(this.image));
    const journal = this.journals.get(groupIdx);
    return [
      new Writes(),
      new Ballast(),
      new LockMachine(),
      ...(site.plan.isSlow ? [new Slow(this.clock)] : []),
      ...(groupIdx === canaryGroupOf(site.plan) ? [new Canary(this.image, () => this.crash())] : []),
      ...(journal === undefined ? [] : [journal]),
      ...(application?.machinesOf?.(this, groupIdx, life) ?? []),
    ];
  }

  #watched(transport: AddressedTransport): Transport {
    const [start, close] = [transport.start.bind(transport), transport.close.bind(transport)];
    return Object.assign(transport, {
      start: (...given: Parameters<Transport['start']>) => {
        this.arrivedMs = this.#around.site.nowMs;
        return this.#isDead ? new Promise<void>(() => {}) : start(...given);
      },
      close: () => {
        // A node that gets SIGTERM during its start closes by itself, and its process may live on.
        this.isEnding = true;
        this.#around.network.close(this);
        return close();
      },
    });
  }

  async #open(nodeId: number, isReplaced: boolean): Promise<LogStorage> {
    const { volume, clock } = this;
    const { site } = this.#around;
    if (isReplaced) site.count('disk set aside');
    volume.contents.set(volume.disk, volume.files);
    const storage = await MemoryLogStorage.open(volume.disk, { nodeId, clock, random: site.random.fork() });
    const commit = storage.commit.bind(storage);
    return Object.assign(storage, {
      commit: (writes: readonly GroupWrite[], nodeRecord?: Uint8Array) => {
        if (!this.#isDead) this.#around.wrote(this, writes);
        return commit(writes, nodeRecord);
      },
    });
  }

  #log(level: string, message: string, facts: object = {}): void {
    const { print, nowMs } = this.#around.site;
    if (message.includes('invalid plan'))
      this.#around.site.fail('plan', String((facts as { error: Error }).error));
    if (print === undefined || level === 'debug' || this.#isDead) return;
    const text = JSON.stringify(facts, (_key, value: unknown) =>
      value instanceof Error || typeof value === 'bigint' ? String(value) : value,
    );
    print(`${nowMs.toFixed(1)}     ${this.name} (${this.volume.disk.nodeId}): ${message} ${text}`);
  }
}
