/** Every POST request of the admin port is fuzzed. That test is long, so only its list is checked here. */

import { expect, test } from '@jest/globals';
import { routes } from '../../packages/operations/src/admin/routes.ts';
import { FIELDS } from '../../packages/operations/test/admin/fuzzed-fields.ts';
import { listProblems } from './list-problems.ts';

test('no POST request is left out', () => {
  const problems = listProblems({
    list: 'packages/operations/test/admin/fuzzed-fields.ts',
    listed: Object.keys(FIELDS),
    declared: [...routes].flatMap(([path, row]) => ('post' in row ? path : [])),
    advice: 'Add it there with the fields of its body, and run fuzz.long.test.ts.',
  });
  expect(problems).toEqual([]);
});
