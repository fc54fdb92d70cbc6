/** Slots keep their rules while they move, under every fault (`pnpm sim --workload slots`). */

import { expect, test } from '@jest/globals';
import { share } from '../../test/support/share.ts';
import { drawSlotsScenario, runSlots } from '../src/slots/workload.ts';

test.each([
  [
    'slots',
    share(4, 30),
    [
      'move',
      'discard',
      'second copy',
      'release of an empty slot',
      'missing after unknown',
      'backup under faults',
    ],
  ],
  ['sqlite-slots', share(1, 6), ['move']],
] as const)(
  '%s: under the faults of nodes and of clients, while replicas move',
  async (name, seeds, situations) => {
    const seen = new Set();
    for (let seed = 1; seed <= seeds; seed++) {
      const moves = seed % 3 === 0;
      const { failure, happened } = await runSlots(name, drawSlotsScenario({ seed, moves }));
      const replay = `pnpm sim --workload ${name} --seed ${seed}${moves ? ' --moves' : ''}`;
      expect(failure && { ...failure, replay }).toBeUndefined();
      for (const what of Object.keys(happened)) seen.add(what);
    }
    expect([...seen]).toEqual(expect.arrayContaining([...situations]));
  },
  600_000,
);
