/** The workload `platform`: each episode by itself, and as a search draws them. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { episodeNames } from '../src/platform/episodes.ts';
import { runPlatform } from '../src/platform/workload.ts';

const tuning = { heartbeatIntervalMs: 300, silentAfterMs: 5_000, replaceAfterMs: 15_000 };
const SMALL = {
  replicas: 3,
  pods: 3,
  groupCount: 2,
  largeGroups: [],
  isOrderly: false,
  isSlow: false,
  hasBackups: true,
  tuning,
};

test.each(episodeNames)(
  'a cluster that manages itself gets through this episode: %s',
  async (name) => {
    for (let seed = 1; seed <= share(1, 10); seed++) {
      const { failure, happened, executed } = await runPlatform({ seed }, { only: [name], given: SMALL });
      expect({ seed, failure, played: happened[name] }).toEqual({ seed, failure: undefined, played: 1 });
      expect(executed).toBeGreaterThan(0);
    }
  },
  600_000,
);

test.each([0, 0.02, 1])(
  'nodes without hairpin NAT bootstrap one cluster, if the chance that a virtual IP moves is %d',
  async (virtualIpMoves) => {
    const given = {
      ...SMALL,
      groupCount: 1,
      hidesAndCuts: true,
      forwarding: { withoutHairpin: 1, virtualIpMoves },
    };
    for (let seed = 1; seed <= share(1, 10); seed++) {
      const { failure, executed } = await runPlatform({ seed }, { only: ['new nodes alone'], given });
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      expect(executed).toBeGreaterThan(0);
    }
  },
  600_000,
);

test('a seed repeats its run, with its faults', async () => {
  const options = { only: ['rollout'], hasFaults: true, given: SMALL } as const;
  const [first, second] = [await runPlatform({ seed: 5 }, options), await runPlatform({ seed: 5 }, options)];
  expect(first.failure).toBeUndefined();
  expect(second.traceHash).toBe(first.traceHash);
}, 120_000);

test.each([
  ['a node that is forgotten while it starts does not run', 179884270287],
  ['a flapping voter of a large group has one copy begun', 179884270452],
])(
  '%s',
  async (_, seed) => {
    expect((await runPlatform({ seed })).failure).toBeUndefined();
  },
  120_000,
);
