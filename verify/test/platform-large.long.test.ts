/** A cluster that manages itself, with 30 nodes and 500 groups. */

import { expect, test } from '@jest/globals';
import { settle, spread } from '../src/platform/goals.ts';
import { votersIn } from '../src/platform/history.ts';
import { Platform } from '../src/platform/platform.ts';
import { Site } from '../src/platform/site.ts';

test('it grows from three nodes, and replaces a lost one, by itself', async () => {
  const site = new Site(1, {
    replicas: 3,
    groupCount: 500,
    largeGroups: [],
    zones: 3,
    bytesPerMs: 20_000,
    hasDisks: false,
    hasBackups: false,
    isOrderly: false,
    isSlow: false,
    asksNode: false,
    tuning: { heartbeatIntervalMs: 330, silentAfterMs: 5_000, replaceAfterMs: 15_000 },
  });
  const platform = new Platform(site);
  const { controller, history, callers } = platform;
  const votes = () => {
    const voters = [...history.groups.values()].flatMap(({ members }) => votersIn(members));
    return [...new Set(voters.map(({ nodeId }) => voters.filter((each) => each.nodeId === nodeId).length))];
  };
  try {
    controller.scale(3);
    expect(await settle(platform)).toBe('whole');
    await callers.start();

    await callers.beginOrderly();
    controller.scale(30);
    expect(await settle(platform)).toBe('whole');
    await spread(platform);
    expect(votes()).toEqual([50]);

    callers.orderlySinceMs = Infinity;
    platform.pods[0]!.destroy([0, 0]);
    controller.scale(29);
    expect(await settle(platform)).toBe('whole');
    await spread(platform);
    expect(votes().toSorted()).toEqual([50, 55, 56]);
    await callers.check([0, 1, 2, 3, 4]);
  } finally {
    platform.end();
  }
}, 1_800_000);
