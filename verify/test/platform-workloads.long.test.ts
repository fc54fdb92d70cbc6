/** The other workloads on the platform, with both placements. */

import { expect, test } from '@jest/globals';
import { namesOnPlatform, onPlatform, runOnPlatform } from '../runners/src/lists/platform-workloads.ts';

const tuning = { heartbeatIntervalMs: 330, silentAfterMs: 5_000, replaceAfterMs: 15_000 };
const SMALL = {
  replicas: 3,
  pods: 3,
  groupCount: 2,
  largeGroups: [],
  closesAtSignal: true,
  isSlow: false,
  tuning,
};

test.each(
  namesOnPlatform.flatMap((name) => [
    [name, true],
    [name, false],
  ]),
)(
  '%s gets through a rollout, with every group everywhere: %s',
  async (name, isEverywhere) => {
    const given = {
      ...SMALL,
      isEverywhere,
      ...(name === 'platform-stores' ? { hasDisks: true, asksNode: true, pods: 4 } : { hasDisks: false }),
    };
    const { failure, happened } = await runOnPlatform(
      name,
      { seed: isEverywhere ? 1 : 2 },
      { only: ['rollout'], given },
    );
    expect(failure).toBeUndefined();
    expect(happened).toMatchObject({ 'ends whole': 1, [onPlatform[name].situation]: expect.any(Number) });
  },
  300_000,
);
