/** Every metric has a test that moves it. That test is long, so only its list is checked here. */

import { expect, test } from '@jest/globals';
import { metricRows } from '../../packages/operations/src/api/metric-rows.ts';
import { metricsOf } from '../../packages/operations/test/metrics/metrics-of-tests.ts';
import { listProblems } from './list-problems.ts';

test('no metric is left out', () => {
  const problems = listProblems({
    list: 'packages/operations/test/metrics/metrics-of-tests.ts',
    listed: Object.values(metricsOf).flat(),
    declared: Object.keys(metricRows),
    advice: 'Add it there, and check its value in metrics.long.test.ts.',
  });
  expect(problems).toEqual([]);
});
