/** The platform's network: the addresses of pods, their name in DNS, and the questions of discovery. */

import type { Clock } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import { SeededRandom } from '@gaios/testkit-base';
import { MemoryClientNetwork, MemoryDiscovery } from '@gaios/testkit-base/internal';
import { AddressedNetwork, type Endpoint } from '../identity/network.ts';
import { Forwarding } from '../nat/forwarding.ts';
import { AddressChecker } from './addresses.ts';
import { Hosts } from './hosts.ts';
import { FAST_BYTES_PER_MS } from './plan.ts';
import type { Site } from './site.ts';
import type { Volume } from './volume.ts';

/** A process, as the network sees it. */
export interface Station extends Endpoint {
  readonly host: number;
  readonly volume: Volume;
  readonly clock: Clock;
  /** What `discover` has shown to this process so far, as it really was. */
  readonly looks: Look[];
}

export interface Look {
  readonly atMs: number;
  /** Why no cluster may be bootstrapped among these addresses. */
  readonly obstacle: string | undefined;
}

/** Makes the answer for one host out of the true one. */
export type DnsFault = (hosts: readonly number[], asker: number) => readonly number[];

/** How long DNS takes to notice a change, without any fault. */
const DNS_LAG_MS = [0, 2_000] as const;

export class Network {
  readonly peers: AddressedNetwork<Station>;
  readonly clients: MemoryClientNetwork;
  readonly hosts: Hosts;
  readonly addresses: AddressChecker;
  readonly forwarding: Forwarding;
  dnsFault: DnsFault | undefined;
  /** The hosts that DNS has on record. */
  published: readonly number[] = [];
  readonly #site: Site;
  readonly #discovery: MemoryDiscovery<Station>;
  readonly #used = new Set<number>();
  readonly #freed: number[] = [];
  #hosts = 0;
  #changes = { made: 0, published: 0 };

  constructor(site: Site) {
    this.#site = site;
    this.hosts = new Hosts(site);
    this.addresses = new AddressChecker(site);
    this.#discovery = new MemoryDiscovery(site.clock, site.random);
    const seed = site.random.nextInteger();
    this.forwarding = new Forwarding(site, this.hosts, new SeededRandom(seed + 3));
    this.peers = new AddressedNetwork(site.clock, new SeededRandom(seed), () => {});
    this.peers.bytesPerMs = FAST_BYTES_PER_MS;
    this.clients = new MemoryClientNetwork(site.clock, site.random.fork());
  }

  allocate(): number {
    const { random, plan } = this.#site;
    const reuses = this.#freed.length > 0 && random.chance(plan.reusesAddresses);
    const [host = ++this.#hosts] = reuses ? this.#freed.splice(random.below(this.#freed.length), 1) : [];
    if (reuses) this.#site.count('reused address');
    this.#used.add(host);
    this.#publish();
    return host;
  }

  free(host: number): void {
    this.#used.delete(host);
    this.#freed.push(host);
    this.#publish();
  }

  close(station: Station): void {
    this.#discovery.close(station);
    this.forwarding.close(station);
  }

  discoveryOf(station: Station): DiscoveryNetwork {
    const lookUp = (): readonly number[] => {
      const hosts = this.dnsFault?.(this.published, station.host) ?? this.published;
      station.looks.push({ atMs: this.#site.nowMs, obstacle: this.#obstacle(station, hosts) });
      return this.forwarding.listed(hosts);
    };
    const plain = this.#discovery.networkOf(station, lookUp);
    const ask: DiscoveryNetwork['ask'] = (address, ...rest) => {
      const other = this.#discovery.listenerAt(station, address)?.process;
      if (other !== undefined && other !== station) this.addresses.reached(address, other.volume);
      return plain.ask(this.forwarding.route(station, address), ...rest);
    };
    return this.forwarding.networkOf(station, this.hosts.networkOf(station, { ...plain, ask }, lookUp));
  }

  #obstacle(asker: Station, hosts: readonly number[]): string | undefined {
    for (const host of hosts) {
      const station = this.#discovery.listenerAt(asker, this.hosts.addressOf(host))?.process;
      if (station === undefined) return `${this.hosts.ipOf(host)} was silent`;
      if (station.volume.hasData) return `${this.hosts.ipOf(host)} had data`;
    }
    return undefined;
  }

  #publish(): void {
    const [hosts, change] = [[...this.#used], ++this.#changes.made];
    this.#site.after(DNS_LAG_MS, () => {
      if (change < this.#changes.published) return;
      this.#changes.published = change;
      this.published = hosts;
    });
  }
}
