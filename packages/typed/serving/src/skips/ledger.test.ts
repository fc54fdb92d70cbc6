import { describe, expect, test } from '@jest/globals';
import { decodeSkips, encodeLedger } from './ledger-file.ts';
import { atStart, withSkips, withStuck } from './ledger.ts';

const handlerId = {
  groupIdx: 1,
  smId: 1,
  instanceId: 10,
  batchIndex: 2,
  nonce: 'a',
  handler: 0,
  kind: 'command',
  name: 'pay',
};
const later = { ...handlerId, instanceId: 12, batchIndex: 0, nonce: 'b' };
const AT_HANDLER = { instanceId: 10, batchIndex: 2 };
const END_OF_LOG = { instanceId: 21, batchIndex: 0 };

/** Starts one process for each way in which the one before has ended. The first process had boot 1. */
const after = (ends, first?) =>
  ends.reduce((ledger, end) => {
    const boot = (ledger?.boot ?? 1) + 1 + (end?.unseenBoots ?? 0);
    const unfinished = end?.nonce && { isFirstRun: false, isCertain: true, boot: boot - 1, ...end };
    return atStart(ledger, { storageId: 'disk', boot, unfinished, endOf: () => 20 });
  }, first);

const firstRun = { ...handlerId, isFirstRun: true };
const givenUp = ({ suspects }) => suspects.filter((each) => each.isGivenUp).map((each) => each.nonce);

describe('giving up', () => {
  test.each([
    ['one death', [firstRun], []],
    ['two deaths', [firstRun, handlerId], ['a']],
    ['two deaths with others in between', [firstRun, later, undefined, handlerId], ['a']],
    ['one death that is reported twice', [firstRun, { ...firstRun, boot: 1 }], []],
    ['deaths in two handlers of an entry', [firstRun, { ...handlerId, handler: 1 }], []],
  ])('%s', (_, ends, nonces) => expect(givenUp(after(ends))).toEqual(nonces));

  test.each([
    ['under a release', { overflow: { handlers: 1, isReleased: true } }, ['a']],
    ['under a class', { overflow: { handlers: 1, isReleased: false } }, []],
    ['under a class, with a promise', { overflow: { handlers: 1, isReleased: false }, ballot: 1 }, ['a']],
  ])('an overflow %s', (_, fields, nonces) => {
    const ledger = withStuck(after([undefined]), handlerId, () => ({ isGivenUp: true, ...fields }));
    expect(givenUp(after([undefined], ledger))).toEqual(nonces);
  });

  test('another disk keeps only the skips', () => {
    const ledger = withSkips(after([firstRun, handlerId]), [{ ...later, gid: 7 }]);
    const next = atStart(ledger, { storageId: 'other', boot: 1, unfinished: undefined, endOf: () => 0 });
    expect(next).toEqual({ storageId: 'other', boot: 1, skips: ledger.skips, suspects: [], bounds: {} });
  });
});

test.each([
  ['all have died in the handler', [firstRun, handlerId], AT_HANDLER],
  [
    'the handler was given up before further restarts',
    [firstRun, handlerId, undefined, undefined],
    AT_HANDLER,
  ],
  ['the entry was on the disk before the first death', [handlerId, handlerId], END_OF_LOG],
  ['a process in between has ended elsewhere', [firstRun, undefined, handlerId], END_OF_LOG],
  ['the first death is not certain', [{ ...firstRun, isCertain: false }, handlerId], END_OF_LOG],
  ['the second death is not certain', [firstRun, { ...handlerId, isCertain: false }], END_OF_LOG],
  ['a process in between has got further', [firstRun, later, handlerId], { instanceId: 12, batchIndex: 0 }],
  ['a process has not read the ledger', [firstRun, handlerId, { unseenBoots: 1 }], END_OF_LOG],
])('how far earlier processes may have got if %s', (_, ends, bound) =>
  expect(after(ends).bounds[1]).toEqual(bound),
);

test('a file with a changed number, or of a newer format, is refused', () => {
  const skips = [{ ...handlerId, gid: 7, refusesFrom: 1 }];
  const text = Buffer.from(encodeLedger(withSkips(after([undefined]), skips))).toString();
  const decode = (changed) => () => decodeSkips(Buffer.from(changed), 'skips.json');
  expect(decode(text)()).toEqual(skips);
  for (const damaged of [text.replace('"handler": 0', '"handler": 1'), text.slice(0, 50), '', 'null'])
    expect(decode(damaged)).toThrow(expect.objectContaining({ code: 'STORAGE_DAMAGED' }));
  expect(decode(text.replace('"format": 1', '"format": 2'))).toThrow(
    expect.objectContaining({ code: 'STORAGE_NEWER_FORMAT' }),
  );
});
