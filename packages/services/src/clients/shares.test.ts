import { expect, test } from '@jest/globals';
import { Shares } from './shares.ts';

const fill = (shares: Shares, subject: string | undefined): number => {
  let taken = 0;
  while (shares.take(subject, 1)) taken++;
  return taken;
};

test('one subject gets nine tenths, and the rest lasts for ten more', () => {
  const shares = new Shares(1_000);
  const taken = Array.from({ length: 12 }, (_, n) => fill(shares, `user ${n}`));
  expect(taken).toEqual([900, ...Array.from({ length: 10 }, () => 10), 0]);
  shares.release('user 0', 900);
  expect(fill(shares, 'user 1')).toBe(800);
});

test('clients without a subject have no quota', () => {
  expect(fill(new Shares(1_000), undefined)).toBe(1_000);
});
