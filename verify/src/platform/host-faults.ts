/** Faults of lookups and of interfaces. Each begins its fault, and returns the function that ends it. */

import type { LookupFault } from './hosts.ts';
import type { Platform } from './platform.ts';
import type { Pod } from './pod.ts';

const hold = <T>(faults: Set<T>, fault: T): (() => void) => {
  faults.add(fault);
  return () => void faults.delete(fault);
};

export const spoilLookups = ({ network }: Platform, fault: LookupFault): (() => void) =>
  hold(network.hosts.lookupFaults, fault);

/**
 * Restarts these pods before their interface in the cluster's network has its address. A gateway may forward their traffic
 * meanwhile, so that they have peers while they know only a wrong address of their own.
 */
export const startEarly = (platform: Platform, pods: readonly Pod[]): (() => void) => {
  const { site, network, cuts } = platform;
  const hosts = pods.map(({ host }) => host);
  const [isCut, hasDns] = [site.random.chance(0.4), site.random.chance(0.5)];
  site.tell(`the network is late on hosts ${hosts.join(', ')}: ${JSON.stringify({ isCut, hasDns })}`);
  const ends = [
    hold(network.hosts.late, hosts),
    hold(cuts, (a, b) => isCut && (hosts.includes(a) || hosts.includes(b))),
    spoilLookups(platform, (host) =>
      hasDns || !hosts.includes(host) ? undefined : { delayMs: 1, fails: true },
    ),
  ];
  for (const pod of pods) pod.crash();
  return () => ends.forEach((end) => end());
};

export const hostFaults = {
  'slow lookups': (platform) =>
    spoilLookups(platform, () => ({ delayMs: platform.site.random.between(1_000, 8_000) })),
  'failing lookups': (platform) => {
    const { random } = platform.site;
    const [share, delayMs] = [random.pick([0.5, 1]), random.pick([1, 5_000])];
    return spoilLookups(platform, () => ({ delayMs, fails: random.chance(share) }));
  },
  'hanging lookups': (platform) =>
    spoilLookups(platform, () => (platform.site.random.chance(0.5) ? { delayMs: Infinity } : undefined)),
  'late network': (platform) => startEarly(platform, platform.site.shuffled(platform.pods).slice(0, 1)),
} satisfies Record<string, (platform: Platform) => () => void>;
