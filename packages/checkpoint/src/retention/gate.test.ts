import { expect, test } from '@jest/globals';
import { mayDelete } from './gate.ts';
import { HOLDERS } from './holds.ts';

const data = {
  log: { kind: 'log', below: 11 },
  checkpoint: { kind: 'checkpoint', id: 'a', instanceId: 10 },
  damaged: { kind: 'damaged checkpoint', id: 'a', instanceId: 10 },
  state: { kind: 'state', isOutvoted: false },
  outvoted: { kind: 'state', isOutvoted: true },
  replica: { kind: 'replica' },
  'shut out': { kind: 'replica', isShutOut: true },
  aside: { kind: 'set aside', ageMs: 100, isOfOwnHistory: true },
  foreign: { kind: 'set aside', ageMs: 100, isOfOwnHistory: false },
};
const checked = { kind: 'successor', instanceId: 10, isChecked: true };

test.each([
  [checked, ['log', 'checkpoint', 'damaged', 'state']],
  [{ ...checked, isChecked: false }, ['checkpoint', 'state']],
  [{ ...checked, instanceId: 9 }, ['state']],
  [{ kind: 'removal', isSettled: true }, ['log', 'checkpoint', 'damaged', 'state', 'outvoted', 'replica']],
  [{ kind: 'removal', isSettled: false }, []],
  [{ kind: 'order', olderThanMs: 100, isClusterWhole: true }, ['aside']],
  [{ kind: 'order', olderThanMs: 100, isClusterWhole: true, isManual: true }, ['aside', 'foreign']],
  [{ kind: 'order', olderThanMs: 101, isClusterWhole: true }, []],
  [{ kind: 'order', olderThanMs: 0, isClusterWhole: false }, []],
])('%j lets go of %j, and of nothing else', (proof, names) => {
  expect(Object.keys(data).filter((name) => mayDelete(data[name], proof))).toEqual(names);
});

test('a hold keeps only what it names', () => {
  const may = (name, hold) => mayDelete(data[name], checked, [{ holder: 'receiver', ...hold }]);
  expect([{ logFrom: 10 }, { logFrom: 11 }, { checkpoint: 'a' }].map((hold) => may('log', hold))).toEqual([
    false,
    true,
    true,
  ]);
  expect(
    [{ checkpoint: 'a' }, { checkpoint: 'b' }, { logFrom: 1 }].map((hold) => may('checkpoint', hold)),
  ).toEqual([false, true, true]);
});

test('a purge overrules the holds that only spare work, and an installation all but a rebuild', () => {
  const waitsFor = (cause) =>
    Object.keys(HOLDERS).filter((holder) => !mayDelete(data.log, checked, [{ holder, logFrom: 1 }], cause));
  expect(waitsFor('retention')).toEqual(Object.keys(HOLDERS));
  expect(waitsFor('purge').join()).toBe(
    'operator,isolation,receiver,replayer,transfer,reader,check,lost log,rebuild',
  );
  expect(waitsFor('installation')).toEqual(['rebuild']);
});
