/** The platform's network: the addresses of pods, their name in DNS, and the questions of discovery. */

import { GaiosError, parseAddress, type Clock } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import { MemoryClientNetwork } from '@gaios/testkit/internal';
import { AddressedNetwork, type Endpoint } from '../identity/network.ts';
import { FAST_BYTES_PER_MS } from './plan.ts';
import type { Site } from './site.ts';
import type { Volume } from './volume.ts';

export const NAME = 'app.internal:7100';

export const ipOf = (host: number): string => `10.0.${host >> 8}.${host & 255}`;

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
  /** Why no cluster may be founded among these addresses. */
  readonly obstacle: string | undefined;
}

/** Makes the answer for one host out of the true one. */
export type DnsFault = (hosts: readonly number[], asker: number) => readonly number[];

const DELAY_MS = [0.2, 3] as const;
/** How long DNS takes to notice a change, without any fault. */
const DNS_LAG_MS = [0, 2_000] as const;

export class Network {
  readonly peers: AddressedNetwork<Station>;
  readonly clients: MemoryClientNetwork;
  dnsFault: DnsFault | undefined;
  /** The hosts that DNS has on record. */
  published: readonly number[] = [];
  readonly #site: Site;
  readonly #listeners = new Map<string, { readonly station: Station; answer(question: string): string }>();
  readonly #used = new Set<number>();
  readonly #freed: number[] = [];
  #hosts = 0;
  #changes = { made: 0, published: 0 };

  constructor(site: Site) {
    this.#site = site;
    this.peers = new AddressedNetwork(site.clock, site.random.fork(), () => {});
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
    if (this.#listeners.get(station.address)?.station === station) this.#listeners.delete(station.address);
  }

  discoveryOf(station: Station): DiscoveryNetwork {
    const ip = ipOf(station.host);
    return {
      resolve: async () => {
        await this.#delay(station.clock);
        const hosts = this.dnsFault?.(this.published, station.host) ?? this.published;
        station.looks.push({ atMs: this.#site.nowMs, obstacle: this.#obstacle(station, hosts) });
        if (hosts.length === 0) throw new Error('the name has no addresses');
        return hosts.map(ipOf);
      },
      ownHost: () => Promise.resolve(ip),
      listen: (address, answer) => {
        if (![ip, '0.0.0.0'].includes(parseAddress(address)?.host ?? ''))
          return Promise.reject(
            new GaiosError('TRANSPORT_ADDRESS', undefined, { facts: { code: 'EADDRNOTAVAIL' } }),
          );
        this.#listeners.set(station.address, { station, answer });
        return Promise.resolve();
      },
      ask: (address, question, timeoutMs) => this.#ask(station, address, question, timeoutMs),
    };
  }

  #ask(from: Station, address: string, question: string, timeoutMs: number): Promise<string> {
    const listener = this.#listenerAt(from, address);
    const isThere = (): boolean => listener !== undefined && this.#listenerAt(from, address) === listener;
    return new Promise((resolve, reject) => {
      // An address without a process may refuse at once, or say nothing.
      const isRefused = !this.#listeners.has(address) && this.#site.random.chance(0.5);
      const timer = from.clock.setTimer(isRefused ? DELAY_MS[1] : timeoutMs, () =>
        reject(new Error(isRefused ? 'the connection was refused' : 'there is no answer in time')),
      );
      if (listener === undefined) return;
      this.#site.after(DELAY_MS, () => {
        if (!isThere()) return;
        const answer = listener.answer(question);
        void this.#delay(from.clock).then(() => {
          timer.cancel();
          return resolve(answer);
        });
      });
    });
  }

  #listenerAt(
    from: Station,
    address: string,
  ): { station: Station; answer(text: string): string } | undefined {
    const listener = this.#listeners.get(address);
    return listener !== undefined && from.reaches(listener.station) ? listener : undefined;
  }

  #obstacle(asker: Station, hosts: readonly number[]): string | undefined {
    for (const host of hosts) {
      const station = this.#listenerAt(asker, `${ipOf(host)}:7100`)?.station;
      if (station === undefined) return `${ipOf(host)} was silent`;
      if (station.volume.hasData) return `${ipOf(host)} had data`;
    }
    return undefined;
  }

  #delay(clock: Clock): Promise<void> {
    return new Promise((resolve) => void clock.setTimer(this.#site.random.between(...DELAY_MS), resolve));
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
