/** A cluster that manages itself, with many nodes and groups. The full size takes minutes of CPU time. */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { settle, spread } from '../src/platform/goals.ts';
import { votersIn } from '../src/platform/history.ts';
import { Platform } from '../src/platform/platform.ts';
import { Site } from '../src/platform/site.ts';

const [NODES, GROUPS] = [share(12, 30), share(60, 500)];

test('it grows from three nodes, and replaces a lost one, by itself', async () => {
  const site = new Site(1, {
    replicas: 3,
    groupCount: GROUPS,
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
  const voterCount = () =>
    new Set(
      [...history.groups.values()].flatMap(({ members }) => votersIn(members).map(({ nodeId }) => nodeId)),
    ).size;
  try {
    controller.scale(3);
    expect(await settle(platform)).toBe('whole');
    await callers.start();

    await callers.beginOrderly();
    controller.scale(NODES);
    expect(await settle(platform)).toBe('whole');
    await spread(platform);
    expect([history.groups.size, voterCount()]).toEqual([GROUPS, NODES]);

    callers.orderlySinceMs = Infinity;
    platform.pods[0].destroy([0, 0]);
    controller.scale(NODES - 1);
    expect(await settle(platform)).toBe('whole');
    await spread(platform);
    expect(voterCount()).toBe(NODES - 1);
    await callers.check([0, 1, 2, 3, 4]);
  } finally {
    platform.end();
  }
}, 1_800_000);
