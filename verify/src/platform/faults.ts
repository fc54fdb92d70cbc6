/** The faults that come on top of whatever the platform is doing. */

import { hostFaults } from './host-faults.ts';
import type { DnsFault } from './network.ts';
import type { Platform } from './platform.ts';
import type { Pod } from './pod.ts';

/** Begins a fault, and returns the function that ends it. */
type Fault = (platform: Platform) => () => void;

export const cut = (
  { cuts, site }: Platform,
  what: string,
  isApart: (a: number, b: number) => boolean,
): (() => void) => {
  site.touch(`the network ${what}`);
  cuts.add(isApart);
  return () => {
    site.touch(`the network no longer ${what}`);
    cuts.delete(isApart);
  };
};

export const isolate = (platform: Platform, hosts: readonly number[]): (() => void) =>
  cut(platform, `cuts off hosts ${hosts.join(', ')}`, (a, b) => hosts.includes(a) !== hosts.includes(b));

export const spoilDns = ({ network }: Platform, fault: DnsFault): (() => void) => {
  network.dnsFault = fault;
  return () => {
    if (network.dnsFault === fault) network.dnsFault = undefined;
  };
};

/** Pods that move may get each other's addresses. */
export const switchOn = ({ site, network }: Platform, pods: readonly Pod[], moves: boolean): void => {
  const off = site.shuffled(pods).filter(({ isOff }) => isOff);
  if (moves) for (const { host } of off) network.free(host);
  for (const pod of off) pod.powerOn(moves ? network.allocate() : pod.host);
};

const someHosts = ({ site, pods }: Platform, count: number): number[] =>
  site.shuffled(pods.map(({ host }) => host)).slice(0, count);

/** A lasting choice for each number, also for hosts that do not exist yet. */
const coin = ({ site }: Platform, chance: number): ((key: number) => boolean) => {
  const sides = new Map<number, boolean>();
  return (key) => sides.get(key) ?? sides.set(key, site.random.chance(chance)).get(key)!;
};

const faults = {
  'isolated node': (platform) => isolate(platform, someHosts(platform, 1)),
  partition: (platform) => {
    const side = coin(platform, 0.5);
    return cut(platform, 'is split', (a, b) => side(a) !== side(b));
  },
  'broken link': (platform) => {
    const ends = someHosts(platform, 2);
    return cut(platform, `parts hosts ${ends.join(', ')}`, (a, b) => ends.includes(a) && ends.includes(b));
  },
  'stale DNS': (platform) => {
    const { published } = platform.network;
    return spoilDns(platform, () => published);
  },
  'partial DNS': (platform) => {
    const [isShown, isForAll] = [coin(platform, 0.6), platform.site.random.chance(0.5)];
    return spoilDns(platform, (hosts, asker) =>
      hosts.filter((host) => isShown(isForAll ? host : host * 1e3 + asker)),
    );
  },
  'empty DNS': (platform) => spoilDns(platform, () => []),
  ...hostFaults,
  'killed process': ({ site, pods }) => {
    site.shuffled(pods)[0]?.crash();
    return () => {};
  },
  'moved node': (platform) => {
    const pods = platform.site.shuffled(platform.pods).slice(0, 1);
    for (const pod of pods) pod.powerOff();
    return () => switchOn(platform, pods, true);
  },
  // It excuses the loss of a group, so it is rarer than the others.
  'lost computer': ({ site, pods }) => {
    if (site.random.chance(0.4)) site.shuffled(pods)[0]?.destroy([0, 10_000]);
    return () => {};
  },
} satisfies Record<string, Fault>;

export const faultNames = Object.keys(faults) as (keyof typeof faults)[];

/** Lets a few faults begin within the next seconds. They may overlap. */
export const drawFaults = (platform: Platform, withinMs: number): void => {
  const { site } = platform;
  for (let left = 1 + site.random.below(7); left > 0; left--) {
    const over = site.disturb();
    site.after([0, withinMs], () => {
      const name = site.random.pick(faultNames);
      site.count(name);
      site.touch(`fault: ${name}`);
      const end = faults[name](platform);
      site.after(
        site.random.pick([
          [200, 3_000],
          [3_000, 20_000],
        ] as const),
        () => {
          site.tell(`fault ends: ${name}`);
          end();
          over();
        },
      );
    });
  }
};
