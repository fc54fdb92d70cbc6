import { expect, test } from '@jest/globals';
import { releasesText } from './releases.ts';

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
