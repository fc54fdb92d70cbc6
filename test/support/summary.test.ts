/** What `npm test` says about files that are too slow for it. */

import { expect, test } from '@jest/globals';
import { closingLines } from '../../scripts/test-summary.mjs';

test('the last lines name the ten slowest files, and fail nothing', () => {
  const slowFiles = Array.from({ length: 12 }, (_, at) => ({ path: `${at}.test.ts`, ms: 5_100 + at * 100 }));
  const { lines, failed } = closingLines(
    { passed: 3, failed: 0, skipped: [], slowFiles },
    { skipsFail: true },
  );
  expect(lines[0]).toContain('more than five seconds: 12.');
  expect([lines[1], lines[10]]).toEqual(['  6.2 s  11.test.ts', '  5.3 s  2.test.ts']);
  expect([lines.slice(11), failed]).toEqual([['3 passed, 0 failed'], 0]);
});

test('a check that does not apply to a class is no failure in CI, but any other skip is', () => {
  const skipped = ['bank takes batches [does not apply: the class has no executeBatch]', 'bank pays'];
  const { lines } = closingLines({ passed: 3, failed: 0, skipped }, { skipsFail: true });
  expect(lines.at(-1)).toBe('3 passed, 1 failed');
});
