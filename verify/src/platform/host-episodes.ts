/** Episodes in which nodes start on computers that are not ready for them. */

import { isolate, spoilDns, switchOn } from './faults.ts';
import { spoilLookups, startEarly } from './host-faults.ts';
import type { Platform } from './platform.ts';

export const hostEpisodes = {
  /** After a power cut, the nodes are up before DNS, and some of them before their network. */
  'restart before DNS': {
    kind: 'fault',
    play: async (platform: Platform): Promise<void> => {
      const { site, pods } = platform;
      for (const pod of pods) pod.powerOff();
      const endOutage = spoilLookups(platform, () => ({ delayMs: 5_000, fails: true }));
      switchOn(platform, pods, site.random.chance(0.25));
      const endDelay = startEarly(
        platform,
        site.shuffled(pods).slice(0, site.random.pick([1, 1, pods.length])),
      );
      await site.pass(5_000);
      for (const end of site.shuffled([endOutage, endDelay])) {
        await site.pass(3_000, 8_000);
        end();
      }
    },
  },

  /** Empty nodes get answers that lack the nodes with data, and then no further ones. */
  'lookups end after a wrong answer': {
    kind: 'fault',
    play: async (platform: Platform): Promise<void> => {
      const { site, controller, pods } = platform;
      const hosts = pods.map(({ host }) => host);
      const heal = isolate(platform, hosts);
      const show = spoilDns(platform, (all) => all.filter((host) => !hosts.includes(host)));
      controller.scale(controller.wanted + site.plan.replicas);
      await site.pass(3_000, 4_500);
      const endOutage = spoilLookups(platform, () => ({ delayMs: Infinity }));
      show();
      await site.pass(10_000, 14_000);
      endOutage();
      heal();
    },
  },
} as const;
