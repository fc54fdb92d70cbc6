/** Online repairs and images with ordinary bugs, on the platform. Each run must reach what it is about. */

import { expect, test } from '@jest/globals';
import type { EpisodeName } from '../src/platform/episodes.ts';
import type { Plan } from '../src/platform/plan.ts';
import type { RepairStory } from '../src/platform/recovery/repair-story.ts';
import { runPlatform } from '../src/platform/workload.ts';

const SMALL: Partial<Plan> = {
  replicas: 3,
  pods: 3,
  groupCount: 1,
  largeGroups: [],
  hasDisks: false,
  closesAtSignal: true,
  hasBackups: false,
  isSlow: false,
  tuning: {
    heartbeatIntervalMs: 330,
    silentAfterMs: 5_000,
    replaceAfterMs: 15_000,
    checkpointEveryInstances: 40,
    holdLogCount: 10,
    cleanSettleMs: 5_000,
  },
};

const story = (given: Partial<RepairStory>): RepairStory => ({
  absence: 'dead',
  returns: 'after the repair',
  lags: true,
  replaces: false,
  missesSurvivor: false,
  restartsByHand: true,
  repeats: false,
  ...given,
});

const SPREAD = { pods: 4, groupCount: 3 };

const cases: [what: string, episode: EpisodeName, given: Partial<Plan>, situation: string, seed?: number][] =
  [
    [
      'hosts that were cut off stop when they meet the repaired cluster',
      'repair of group 0',
      { story: story({ absence: 'cut off', replaces: true }) },
      'shut-out node stops',
      2,
    ],
    [
      'two survivors stay one cluster if the operator types the command again',
      'repair of group 0',
      { pods: 4, story: story({ returns: 'never', repeats: true }) },
      'group 0 repaired',
    ],
    [
      'a group keeps one history if its voters thaw while the survivor restarts',
      'repair of another group',
      { ...SPREAD, story: story({ absence: 'frozen', returns: 'during the restart' }) },
      'lost hosts return during the restart',
    ],
    [
      'voters that return keep the writes that the repair has lost',
      'repair of another group',
      { ...SPREAD, story: story({}) },
      'writes lost by a repair',
    ],
    [
      'new replicas of a repaired group do not learn the log of a voter that has returned',
      'repair of another group',
      { ...SPREAD, bytesPerMs: 20_000, story: story({}) },
      'lost hosts return after the repair',
      2,
    ],
    ['a rollout stops at a bug in loadSnapshot', 'image that misreads checkpoints', {}, 'wrong state'],
    [
      'a rollout on kept disks stops at a changed execute',
      'image that drops commands',
      {
        hasDisks: true,
        asksNode: true,
        tuning: { ...SMALL.tuning!, holdLogCount: 10_000, checkpointEveryInstances: 10_000 },
      },
      'wrong state',
    ],
  ];

test.each(cases)(
  '%s',
  async (_, episode, given, situation, seed = 1) => {
    const { failure, happened } = await runPlatform(
      { seed },
      { only: [episode], given: { ...SMALL, ...given } },
    );
    expect(failure).toBeUndefined();
    expect(happened).toMatchObject({ 'ends whole': 1, [situation]: expect.any(Number) });
  },
  120_000,
);
