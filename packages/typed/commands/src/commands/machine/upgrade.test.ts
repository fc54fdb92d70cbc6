import { expect, test } from '@jest/globals';
import { upgradedText } from './upgrade.ts';

test('a release that fails is not blamed on the machine and the group that were asked first', () => {
  const error = { code: 'MACHINE_MIGRATION_FAILED', message: 'the switch of Users would fail in group 1' };
  const results = [{ machine: 'Tickets', smId: 1, groupIdx: 0, error }];
  expect(upgradedText(results, [{ decision: {} }])).toBe(
    'Could not put the release in force: the switch of Users would fail in group 1\n',
  );
  expect(upgradedText(results, [{}])).toMatch(/^Tickets: the upgrade of group 0 failed/);
});
