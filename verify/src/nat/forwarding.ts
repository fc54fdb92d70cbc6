/**
 * What stands between the platform's nodes and their discovered addresses: forwarded ports without hairpin NAT, and a virtual IP that DNS
 * lists beside them.
 */

import type { DiscoveryNetwork } from '@gaios/sm-base/internal';
import type { SeededRandom } from '@gaios/testkit-base';
import type { NodeOptions } from 'gaios/engine';

export interface ForwardingPlan {
  /** The share of the hosts that cannot reach their own address. */
  readonly withoutHairpin: number;
  /** The chance that the virtual IP leads to another process at the next question: 1 for a load balancer. 0: there is none. */
  readonly virtualIpMoves: number;
}

interface Site {
  readonly plan: { readonly forwarding?: ForwardingPlan };
  readonly nowMs: number;
  count(situation: string): void;
}

interface Hosts {
  ipOf(host: number): string;
  addressOf(host: number): string;
}

interface Station {
  readonly host: number;
  readonly address: string;
  readonly volume: { readonly hasData: boolean };
  readonly looks: { readonly atMs: number; readonly obstacle: string | undefined }[];
}

const NO_FORWARDING: ForwardingPlan = { withoutHairpin: 0, virtualIpMoves: 0 };

/** Hosts that no pod gets. */
const VIRTUAL_HOST = 9_999;
const SILENT_HOST = 9_998;

const drawForwarding = (random: SeededRandom): ForwardingPlan =>
  random.chance(0.15)
    ? { withoutHairpin: random.pick([0.4, 1]), virtualIpMoves: random.pick([0, 0, 0.02, 1]) }
    : NO_FORWARDING;

export class Forwarding {
  readonly #site: Site;
  readonly #hosts: Hosts;
  readonly #random: SeededRandom;
  readonly #plan: ForwardingPlan;
  readonly #isForwarded = new Map<number, boolean>();
  readonly #listening = new Set<Station>();
  /** Where the virtual IP leads. */
  #holder: Station | undefined;

  /** `random` is a stream of its own, so a run without forwarding does not depend on it. */
  constructor(site: Site, hosts: Hosts, random: SeededRandom) {
    this.#site = site;
    this.#hosts = hosts;
    this.#random = random;
    this.#plan = site.plan.forwarding ?? drawForwarding(random);
    if (this.#plan.withoutHairpin > 0) site.count('no hairpin NAT');
    if (this.#plan.virtualIpMoves > 0) site.count('virtual IP');
  }

  /** What the manual tells an operator to set behind NAT. */
  optionsOf({ host }: Station): Partial<NodeOptions> {
    return this.#lacksHairpin(host)
      ? { address: this.#hosts.addressOf(host), listenAddress: '[::]:7100' }
      : {};
  }

  /** What DNS answers, if it has these hosts of pods. */
  listed(hosts: readonly number[]): readonly number[] {
    return this.#plan.virtualIpMoves > 0 && hosts.length > 0 ? [...hosts, VIRTUAL_HOST] : hosts;
  }

  close(station: Station): void {
    this.#listening.delete(station);
  }

  networkOf(station: Station, direct: DiscoveryNetwork): DiscoveryNetwork {
    const lacksHairpin = this.#lacksHairpin(station.host);
    const ownIp = this.#hosts.ipOf(station.host);
    return {
      ...direct,
      isOwn: (ip) => direct.isOwn(ip) && !(lacksHairpin && ip === ownIp),
      listen: (...given) => direct.listen(...given).then(() => void this.#listening.add(station)),
    };
  }

  /** Where a question to this address arrives. */
  route(asker: Station, address: string): string {
    if (address === this.#hosts.addressOf(VIRTUAL_HOST)) return this.#throughVirtualIp(asker);
    const isLost = address === asker.address && this.#lacksHairpin(asker.host);
    return isLost ? this.#hosts.addressOf(SILENT_HOST) : address;
  }

  /** Its health check sees every open port, also of a node that the asker cannot reach. */
  #throughVirtualIp(asker: Station): string {
    const stays = this.#holder !== undefined && this.#listening.has(this.#holder);
    if (!stays || this.#random.chance(this.#plan.virtualIpMoves))
      this.#holder = this.#random.pick([...new Set([...this.#listening, asker])]);
    const { address, volume } = this.#holder!;
    if (volume.hasData)
      asker.looks.push({
        atMs: this.#site.nowMs,
        obstacle: `the virtual IP led to ${address}, which had data`,
      });
    return address;
  }

  #lacksHairpin(host: number): boolean {
    if (!this.#isForwarded.has(host))
      this.#isForwarded.set(host, this.#random.chance(this.#plan.withoutHairpin));
    return this.#isForwarded.get(host)!;
  }
}
