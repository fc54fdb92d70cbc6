/** A computer with a disk, on which a supervisor runs one node. */

import { GaiosError, type LogStorage } from '@gaios/sm-base';
import {
  MemoryDisk,
  MemoryLogStorage,
  MemoryVolume,
  type ClockView,
  type MemoryFiles,
  type SeededRandom,
  type VirtualClock,
} from '@gaios/testkit-base';
import type { MemoryClientNetwork } from '@gaios/testkit-base/internal';
import { Node, type NodeAddress } from 'gaios/engine';
import { z } from 'zod';
import { StrictMachine } from '../link/typed-link.ts';
import type { AddressedNetwork, AddressedTransport, Endpoint } from './network.ts';

export class List extends StrictMachine {
  static smId = 1;
  state = { items: [] as string[] };
  /** Returns the length of the list with this item. */
  add = this.command(z.string(), (item) => this.state.items.push(item));
  all = this.view(() => this.state.items);
}

/** What all computers of a run share. */
export interface Site {
  readonly clock: VirtualClock;
  readonly random: SeededRandom;
  readonly network: AddressedNetwork<Computer>;
  readonly clientNetwork: MemoryClientNetwork;
  readonly groupCount: number;
  tell(text: string): void;
  fail(check: string, message: string): void;
}

export interface ComputerOptions {
  /** Whose computer the operator takes it for. */
  readonly cluster: 'production' | 'staging';
  readonly nodeId: number;
  /** Its number in the network of nodes. */
  readonly host: number;
  /** Its number in the network of clients, which has no segments. Default: `host`. */
  readonly clientHost?: number;
  readonly nodes: readonly NodeAddress[];
}

export const addressOf = (host: number): string => `host-${host}:7100`;

/** The segment that production is in. */
export const MAIN = 'main';
/** Time until the supervisor starts a process again that has ended, ms. */
const RESTART_MS = [100, 1_000] as const;

const isRolledBack = (error: unknown): boolean =>
  error instanceof GaiosError && error.code === 'DISK_ROLLED_BACK';

interface Process {
  readonly clock: ClockView;
  readonly files: MemoryFiles;
  readonly transport: AddressedTransport;
  node?: Node;
}

export class Computer implements Endpoint {
  readonly cluster: ComputerOptions['cluster'];
  readonly nodeId: number;
  readonly host: number;
  readonly nodes: readonly NodeAddress[];
  /** Computers reach each other only within a segment. */
  segment = MAIN;
  /** A computer of its segment that it does not reach. */
  cutFrom: Computer | undefined;
  disk: MemoryDisk;
  /** The disks on it that are not the newest state of their kind: snapshots and clones. */
  readonly copies = new Set<MemoryDisk>();
  /** The disk that its node has given up. */
  setAside: MemoryDisk | undefined;
  readonly #site: Site;
  readonly #clientHost: number;
  readonly #volumes = new WeakMap<MemoryDisk, MemoryVolume>();
  #process: Process | undefined;

  constructor(site: Site, { cluster, nodeId, host, clientHost = host, nodes }: ComputerOptions) {
    this.#site = site;
    this.cluster = cluster;
    this.nodeId = nodeId;
    this.host = host;
    this.#clientHost = clientHost;
    this.nodes = nodes;
    this.disk = new MemoryDisk();
  }

  get name(): string {
    return `node ${this.nodeId} of ${this.cluster} on host ${this.host}`;
  }

  get address(): string {
    return addressOf(this.host);
  }

  get node(): Node | undefined {
    return this.#process?.node;
  }

  get notices(): string {
    return this.node?.status().notices.join('\n') ?? '';
  }

  /** Whether its node serves all groups. */
  get serves(): boolean {
    const groups = this.node?.status().groups ?? [];
    return groups.length === this.#site.groupCount && groups.every(({ state }) => state === 'running');
  }

  /** The files on the volume of its present disk. */
  readonly paths = (): string[] => this.#volumes.get(this.disk)?.paths() ?? [];

  isConnectedTo(other: Computer): boolean {
    return this.#process?.transport.connectedTo(other.nodeId) === other;
  }

  reaches(other: Computer): boolean {
    return other.segment === this.segment && this.cutFrom !== other && other.cutFrom !== this;
  }

  moveTo(segment: string): void {
    this.segment = segment;
    this.#site.network.rewired();
  }

  /** Puts another disk in, while no process runs. Returns the one that it had. */
  mount(disk = new MemoryDisk()): MemoryDisk {
    const before = this.disk;
    this.kill();
    this.disk = disk;
    return before;
  }

  /** Puts an empty log beside the files of the present one. Returns the disk that it had. */
  loseLog(): MemoryDisk {
    const before = this.mount();
    this.#volumes.set(this.disk, this.#volumes.get(before)!);
    return before;
  }

  mountCopy(copy: MemoryDisk): MemoryDisk {
    this.copies.add(copy);
    return this.mount(copy);
  }

  start(): void {
    if (this.#process !== undefined) return;
    const { clock, network } = this.#site;
    const replaced = this.disk === this.setAside ? this.mount() : undefined;
    const volume = this.#volumes.get(this.disk) ?? new MemoryVolume({ seed: this.host });
    this.#volumes.set(this.disk, volume);
    const process = { clock: clock.view(), files: volume.open(), transport: network.transport(this) };
    this.#process = process;
    this.#site.tell(`${this.name} starts`);
    this.#run(process, replaced).catch((error: unknown) => {
      if (isRolledBack(error)) this.#restartLater(process);
      else this.#site.fail('start', String(error));
    });
  }

  kill(): void {
    const process = this.#process;
    if (process === undefined) return;
    this.#site.tell(`${this.name} is killed`);
    this.#process = undefined;
    process.clock.stop();
    process.files.stop();
    this.#volumes.get(this.disk)?.crash();
    this.disk.crash(this.#site.random.pick(['lost', 'kept'] as const));
    void process.transport.close();
    if (process.node !== undefined) this.#site.clientNetwork.crash(this.#clientHost);
  }

  restart(): void {
    this.kill();
    this.start();
  }

  async #run(process: Process, replaced: MemoryDisk | undefined): Promise<void> {
    const { random, clientNetwork, groupCount } = this.#site;
    const { clock, files, transport } = process;
    const { nodeId, nodes, disk } = this;
    const opened = await MemoryLogStorage.open(disk, { nodeId, clock, random: random.fork() });
    const storage: LogStorage = Object.assign(opened, {
      setAside: () => void (this.setAside = disk),
      ...(replaced && { replaced: { storageId: replaced.storageId, why: 'rolled back', keptIn: 'aside' } }),
    });
    const clients = clientNetwork.listener(this.#clientHost);
    const node = await Node.run({
      nodeId,
      nodes,
      groupCount,
      development: true,
      clients: {},
      stateMachines: () => [new List()],
      ports: { storage, transport, clock, random: random.fork(), files, clients },
    });
    if (this.#process !== process) return;
    process.node = node;
    node.on('groupStopped', ({ error }) => this.#stopped(disk, error));
    node.on('divergence', () => this.#site.fail('divergence', `${this.name} has another log than a peer`));
    node.on('storageError', () => this.#restartLater(process));
    if (node.status().state === 'storage-failed') this.#restartLater(process);
  }

  #stopped(disk: MemoryDisk, error: unknown): void {
    if (!isRolledBack(error) || !this.copies.has(disk))
      this.#site.fail('stopped', `${this.name} has the newest disk, but stops: ${String(error)}`);
  }

  #restartLater(process: Process): void {
    this.#site.clock.setTimer(this.#site.random.between(...RESTART_MS), () => {
      if (this.#process === process) this.restart();
    });
  }
}
