/** One run of the user's program: a process that starts a node with `discover`, and knows nothing else about the cluster. */

import { StrictLockMachine } from '@gaios/recipes';
import type { GroupWrite, LogStorage, Transport } from '@gaios/sm-base';
import type { DiscoveryPorts } from '@gaios/sm-base/internal';
import { MemoryLogStorage, type ClockView } from '@gaios/testkit';
import { addressOf, DNS_NAME, type MountedFolder } from '@gaios/testkit/internal';
import { Node } from 'gaios';
import { List } from '../identity/computer.ts';
import type { AddressedTransport } from '../identity/network.ts';
import type { Bucket } from './bucket.ts';
import { Ballast, Slow } from './machines.ts';
import type { Look, Network, Station } from './network.ts';
import { USED_GROUPS } from './plan.ts';
import type { Site } from './site.ts';
import type { Volume } from './volume.ts';

/** What the programs of a run share. */
export interface Surroundings {
  readonly site: Site;
  readonly network: Network;
  readonly bucket: Bucket;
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
  /** The process has ended by itself, or failed its liveness probe. */
  ended(error: unknown): void;
}

export class Program implements Station {
  readonly name: string;
  readonly host: number;
  readonly address: string;
  readonly nodes = [];
  readonly volume: Volume;
  readonly clock: ClockView;
  readonly looks: Look[] = [];
  readonly startedMs: number;
  /** When the node had found its cluster. */
  arrivedMs: number | undefined;
  /** Set when `Node.run` has resolved. */
  node: Node | undefined;
  /** The program has begun to close its node, or is dead. */
  isEnding = false;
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
    ({ name: this.name, host: this.host, volume: this.volume } = container);
    this.address = addressOf(this.host);
    this.startedMs = site.nowMs;
    this.clock = site.clock.view();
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
    const handedOver = this.#handOver?.();
    if (!this.#around.site.plan.closesAtSignal) return;
    this.isEnding = true;
    (node?.close() ?? handedOver ?? Promise.resolve()).then(
      () => this.#end(undefined),
      (error: unknown) => this.#end(error),
    );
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
    const node = await Node.run({
      discover: DNS_NAME,
      replicas,
      groupCount,
      tuning,
      zone: volume.zone,
      clients: {},
      backups: site.plan.hasBackups ? this.#around.bucket.option : undefined,
      stateMachines: (groupIdx) =>
        groupIdx < USED_GROUPS
          ? [
              new List(),
              new Ballast(),
              new StrictLockMachine(),
              ...(site.plan.isSlow ? [new Slow(clock)] : []),
            ]
          : [],
      logger: { log: (level, message, facts) => this.#log(level, message, facts) },
      ports: {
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
    node.on('divergence', () => site.fail('divergence', `${this.name} has another log than a peer`));
    node.on('storageError', ({ error }) => clock.setTimer(1_000, () => this.#end(error)));
    if (node.status().state === 'storage-failed') this.#end(new Error('the storage has failed'));
  }

  #watched(transport: AddressedTransport): Transport {
    const [start, close] = [transport.start.bind(transport), transport.close.bind(transport)];
    return Object.assign(transport, {
      start: (...given: Parameters<Transport['start']>) => {
        this.arrivedMs = this.#around.site.nowMs;
        return this.#isDead ? new Promise<void>(() => {}) : start(...given);
      },
      close: () => {
        this.#around.network.close(this);
        return close();
      },
    });
  }

  async #open(nodeId: number, isReplaced: boolean): Promise<LogStorage> {
    const { volume, clock } = this;
    const { site } = this.#around;
    if (isReplaced) site.count('disk set aside');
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
    if (print === undefined || level === 'debug' || this.#isDead) return;
    const text = JSON.stringify(facts, (_key, value: unknown) =>
      value instanceof Error || typeof value === 'bigint' ? String(value) : value,
    );
    print(`${nowMs.toFixed(1)}     ${this.name} (${this.volume.disk.nodeId}): ${message} ${text}`);
  }
}
