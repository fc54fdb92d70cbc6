import { expect, test } from '@jest/globals';
import { releasesText } from './releases.ts';
import { upgradedText } from '../commands/machine/upgrade.ts';

test('the table keeps an old release that is still in force, and a remedy follows its remark', () => {
  const history = ['target, in force', '', 'in force'].map((state, at) => ({
    number: 3 - at,
    hash: 'abc',
    label: 'fee',
    atMs: 0,
    state,
  }));
  const remedy = { purpose: 'See why', command: 'gaios machine failures' };
  expect(releasesText({ history, remarks: [{ level: 'error', text: 'It fails.', remedy }] }, 1)).toBe(
    [
      '',
      'release  hash  label  since                     state',
      '      3  abc   fee    1970-01-01T00:00:00.000Z  target, in force',
      '      1  abc   fee    1970-01-01T00:00:00.000Z  in force',
      'It fails. See why: `gaios machine failures`.',
      '',
    ].join('\n'),
  );
});

test('a release that fails is not blamed on the machine and the group that were asked first', () => {
  const error = { code: 'MACHINE_MIGRATION_FAILED', message: 'the switch of Users would fail in group 1' };
  const results = [{ machine: 'Tickets', smId: 1, groupIdx: 0, error }];
  expect(upgradedText(results, [{ decision: {} }])).toBe(
    'Could not put the release in force: the switch of Users would fail in group 1\n',
  );
  expect(upgradedText(results, [{}])).toMatch(/^Tickets: the upgrade of group 0 failed/);
});
