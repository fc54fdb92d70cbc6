/**
 * The computers of the platform, as a process sees them. Besides its interface in the cluster's network, each has one that
 * leads outside and a bridge for containers. Other nodes reach it at neither of those.
 */

import { formatAddress, GaiosError, parseAddress, type Clock } from '@gaios/sm-base';
import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import { ipOf } from '@gaios/testkit-base/internal';
import type { Site } from './site.ts';

/** How long a lookup on this host takes, and whether it then fails. It hangs if the time is infinite. */
export type LookupFault = (
  host: number,
) => { readonly delayMs: number; readonly fails?: boolean } | undefined;

interface Station {
  readonly host: number;
  readonly clock: Clock;
}

const LOOKUP_MS = [0.2, 3] as const;
const BRIDGE = '172.17.0.1';

export class Hosts {
  readonly lookupFaults = new Set<LookupFault>();
  /** Each lists hosts whose interface in the cluster's network has no address yet. */
  readonly late = new Set<readonly number[]>();
  readonly #site: Site;
  readonly #isIpv6: boolean;

  constructor(site: Site) {
    this.#site = site;
    this.#isIpv6 = site.random.chance(0.3);
    if (this.#isIpv6) site.count('IPv6');
  }

  ipOf(host: number): string {
    return this.#isIpv6 ? `fdaa::${host}` : ipOf(host);
  }

  addressOf(host: number): string {
    return formatAddress({ host: this.ipOf(host), port: 7100 });
  }

  /** `plain` carries the questions. `lookUp` gives the hosts that DNS shows to this process. */
  networkOf(station: Station, plain: DiscoveryNetwork, lookUp: () => readonly number[]): DiscoveryNetwork {
    const { host } = station;
    const [inner, outer] = [this.ipOf(host), `192.168.${host & 255}.2`];
    const isUp = (): boolean => ![...this.late].some((hosts) => hosts.includes(host));
    const isOwn = (ip: string): boolean => [outer, BRIDGE, '127.0.0.1', isUp() && inner].includes(ip);
    const defaultRoute = this.#isIpv6 ? undefined : outer;
    return {
      ...plain,
      resolve: () => this.#resolve(station, lookUp),
      isOwn,
      sourceFor: (ip) => Promise.resolve(isUp() && /^(10\.|fdaa:)/.test(ip) ? inner : defaultRoute),
      listen: async (address, answer) => {
        const ip = parseAddress(address)!.host;
        if (!isOwn(ip) && ip !== '::' && ip !== '0.0.0.0')
          throw new GaiosError('TRANSPORT_ADDRESS', undefined, { facts: { code: 'EADDRNOTAVAIL' } });
        if (![inner, '::', !this.#isIpv6 && '0.0.0.0'].includes(ip))
          this.#site.fail('address', `the node at ${inner} listens on ${address}, where nobody reaches it`);
        await plain.listen('0.0.0.0:7100', answer);
      },
    };
  }

  async #resolve({ host, clock }: Station, lookUp: () => readonly number[]): Promise<string[]> {
    const [fault] = [...this.lookupFaults].flatMap((each) => each(host) ?? []);
    const delayMs = fault?.delayMs ?? this.#site.random.between(...LOOKUP_MS);
    await new Promise<void>((resolve) => void (delayMs < Infinity && clock.setTimer(delayMs, resolve)));
    if (fault?.fails === true) throw new Error('the DNS server has failed');
    const hosts = lookUp();
    if (hosts.length === 0) throw new Error('the name has no addresses');
    return this.#site.shuffled(hosts).map((each) => this.ipOf(each));
  }
}
