/**
 * The computers of one run: production, which callers keep writing to, and whatever an operator starts beside it. It
 * checks all the time that no payload passes between two clusters, so that neither executes, stores, deletes or answers
 * anything for the other.
 */

import { crc32 } from 'node:zlib';
import { SeededRandom, VirtualClock } from '@gaios/testkit-base';
import { MemoryClientNetwork, violated } from '@gaios/testkit-base/internal';
import type { NodeAddress } from 'gaios/engine';
import { connect, type Client } from '../link/typed-link.ts';
import type { SimulationReport } from '../sim/run.ts';
import { addressOf, Computer, List, MAIN, type ComputerOptions, type Site } from './computer.ts';
import { Ledger } from './ledger.ts';
import { AddressedNetwork } from './network.ts';

/** How long anything may take that has to happen, ms. */
const LIMIT_MS = 40_000;
const POLL_MS = 100;
const CALL_MS = 2_000;
/** Time between two calls, ms. */
const PAUSE_MS = [20, 300] as const;

export const membersAt = (hosts: readonly number[]): NodeAddress[] =>
  hosts.map((host, at) => ({ nodeId: at + 1, address: addressOf(host) }));

export class Estate implements Site {
  readonly clock = new VirtualClock();
  readonly random: SeededRandom;
  readonly network: AddressedNetwork<Computer>;
  readonly clientNetwork: MemoryClientNetwork;
  readonly groupCount: number;
  readonly ledger = new Ledger();
  /** The computers of production's members, by node id from 1. */
  readonly production: Computer[];
  failure: SimulationReport['failure'];
  traceHash = 0;
  calls = 0;
  /** Production's callers make no calls. */
  isQuiet = false;
  /** Pairs of computers that must not hear each other, besides those of different clusters. */
  mustNotMeet: (from: Computer, to: Computer) => boolean = () => false;
  readonly #print: ((line: string) => void) | undefined;
  readonly #all: Computer[] = [];
  #client: Client | undefined;
  #hosts = 3;

  constructor(seed: number, print?: (line: string) => void) {
    this.#print = print;
    this.random = new SeededRandom(seed);
    this.groupCount = this.random.pick([1, 2]);
    this.network = new AddressedNetwork(this.clock, this.random.fork(), (from, to) => {
      if (from.cluster !== to.cluster || this.mustNotMeet(from, to))
        this.fail('two clusters', `${to.name} takes a payload from ${from.name}`);
    });
    this.clientNetwork = new MemoryClientNetwork(this.clock, this.random.fork());
    const nodes = membersAt([1, 2, 3]);
    this.production = [1, 2, 3].map((host) => this.add({ cluster: 'production', nodeId: host, host, nodes }));
  }

  /** Three members of production, in a random order. */
  get three(): [Computer, Computer, Computer] {
    const keyed = this.production.map((computer) => ({ computer, key: this.random.next() }));
    return keyed.toSorted((a, b) => a.key - b.key).map(({ computer }) => computer) as never;
  }

  newHost(): number {
    return ++this.#hosts;
  }

  add(options: ComputerOptions): Computer {
    const computer = new Computer(this, options);
    this.#all.push(computer);
    return computer;
  }

  tell(text: string): void {
    const line = `${this.clock.monotonicMs().toFixed(1)} ${text}`;
    this.traceHash = crc32(line, this.traceHash);
    this.#print?.(line);
  }

  fail(check: string, message: string): void {
    if (this.failure !== undefined) return;
    this.failure = { check, message: `${check}: ${message}`, atMs: this.clock.monotonicMs() };
    this.tell(`FAILED ${this.failure.message}`);
    for (const { name, notices } of this.#all) if (notices !== '') this.#print?.(`${name}: ${notices}`);
  }

  /** Bootstraps production, and starts its callers. The client is given the address of one node, and learns the others. */
  async begin(): Promise<void> {
    for (const computer of this.production) computer.start();
    await this.until('production is bootstrapped', () => this.production.every(({ serves }) => serves));
    const ports = {
      clock: this.clock,
      random: this.random.fork(),
      openSocket: this.clientNetwork.opener('app'),
    };
    this.#client = await this.complete(
      'the client connects',
      connect(this.clientNetwork.urlOf(1), { ports }),
    );
    this.#keepCalling();
    await this.pass(500, 1_500);
  }

  /** Lets a random time in this range pass. @throws SimViolation if a check has failed */
  async pass(fromMs: number, toMs = fromMs): Promise<void> {
    await this.clock.runUntil(() => this.failure !== undefined, this.random.between(fromMs, toMs));
    if (this.failure !== undefined) violated(this.failure.check, this.failure.message);
  }

  /** @throws SimViolation if it does not happen */
  async until(what: string, holds: () => boolean): Promise<void> {
    const endMs = this.clock.monotonicMs() + LIMIT_MS;
    while (!holds()) {
      if (this.clock.monotonicMs() >= endMs) violated('liveness', `waited in vain until ${what}`);
      await this.pass(POLL_MS);
    }
    this.tell(what);
  }

  async complete<T>(what: string, promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => void (isSettled = true);
    promise.then(settled, settled);
    await this.until(what, () => isSettled);
    return promise;
  }

  /** Waits until production has acknowledged further writes. */
  async served(count = 3): Promise<void> {
    const goal = this.ledger.size + count;
    await this.until('production acknowledges writes', () => this.ledger.size >= goal);
  }

  /** Ends everything that is not a member of production. Production must then be whole, and have lost nothing. */
  async settle(): Promise<void> {
    for (const computer of this.#all) if (!this.production.includes(computer)) computer.kill();
    for (const computer of this.production) computer.moveTo(MAIN);
    for (const computer of this.production) computer.start();
    this.isQuiet = false;
    this.mustNotMeet = () => false;
    const isWhole = (computer: Computer): boolean =>
      computer.serves &&
      this.production.every((other) => other === computer || computer.isConnectedTo(other));
    await this.until('all of production runs', () => this.production.every(isWhole));
    await this.served();
    const count = this.ledger.size;
    this.ledger.check(await this.items(), count);
    for (const { name, node } of this.production)
      if (node?.status().groups.some(({ minChosen }) => minChosen > 1) === true)
        violated('two clusters', `${name} has deleted log, although production was never purged`);
    // Heartbeats tell every node how far the other disks have come.
    await this.pass(500);
  }

  async items(): Promise<readonly string[]> {
    const { node } = this.production[0] as Computer;
    const all = node?.machine(List).all({ timeoutMs: LIMIT_MS / 2 });
    return this.complete('production is read', all ?? Promise.reject(new Error('node 1 does not run')));
  }

  end(): void {
    this.isQuiet = true;
    void this.#client?.close();
    for (const computer of this.#all) computer.kill();
  }

  #keepCalling(): void {
    this.clock.setTimer(this.random.between(...PAUSE_MS), () => this.#keepCalling());
    const { node, cluster, name } = this.random.pick(this.#all);
    const item = `${cluster} ${++this.calls}`;
    if (cluster === 'staging')
      return void node
        ?.machine(List)
        .add(item, { timeoutMs: CALL_MS })
        .catch(() => {});
    if (this.isQuiet) return;
    const isByClient = this.random.chance(0.4);
    const list = isByClient ? this.#client?.machine(List) : node?.machine(List);
    const acknowledged = this.ledger.begin(item);
    const check = (position: number): void => {
      this.tell(`${isByClient ? 'the client' : name} adds ${item} at ${position}`);
      try {
        acknowledged(position);
      } catch (error) {
        this.fail('acknowledged', (error as Error).message);
      }
    };
    list?.add(item, { timeoutMs: CALL_MS }).then(check, () => {});
  }
}
