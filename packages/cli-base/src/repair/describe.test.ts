import { expect, test } from '@jest/globals';
import { planText } from './describe.ts';

const textFor = (groupIdxs, hash) => {
  const groups = groupIdxs.map((groupIdx) => ({ groupIdx, kind: 'untouched', why: '', excluded: [] }));
  return planText({ hash, isRestored: true, survivors: [], groups });
};

test('a plan warns of messages if it changes a cluster of several groups', () => {
  expect(textFor([0, 1], 'abc')).toContain('messages between groups');
  for (const text of [textFor([0], 'abc'), textFor([0, 1], '')]) expect(text).not.toContain('messages');
});
