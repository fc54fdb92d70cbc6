import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { sharedDeadline } from './aligned-deadline.ts';

test('is in the second half of the allowed time', () => {
  fc.assert(
    fc.property(fc.nat(2 ** 40), fc.integer({ min: 1, max: 60_000 }), (eighths, withinMs) => {
      const nowMs = eighths / 8;
      const waitMs = sharedDeadline(nowMs, withinMs) - nowMs;
      expect(waitMs).toBeGreaterThan(withinMs / 2);
      expect(waitMs).toBeLessThanOrEqual(withinMs);
    }),
  );
});

test('is the same for groups that ask at about the same time', () => {
  expect([0, 70.5, 149, 150].map((nowMs) => sharedDeadline(nowMs, 300))).toEqual([300, 300, 300, 450]);
});
