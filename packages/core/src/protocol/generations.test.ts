import { describe, expect, test } from '@jest/globals';
import { configuration, disk, member, three } from '../../test/step.ts';
import { applyChange, decodeChange, encodeChange, initialConfiguration } from './configuration.ts';
import { historyIdAt, isFromCertainPast, isStateOf } from './generations.ts';

const repair = { gid: 99, certainUpTo: 7, plan: 'abc' };
const change = { gid: three.gid, fromVersion: three.version, members: [member(1)], repair };
const repaired = applyChange(three, change, 9);

describe('a repair', () => {
  test('starts another generation, which remembers the one before', () => {
    expect(repaired).toEqual({
      gid: 99,
      version: 9,
      members: [member(1)],
      formerDisks: [disk(2), disk(3)],
      formerEras: [{ gid: three.gid, certainUpTo: 7, upTo: 9, plan: 'abc' }],
    });
  });

  test('is remembered after later changes, and can be followed by another repair', () => {
    const grown = { gid: 99, fromVersion: 9, members: [member(1), member(4)] };
    const after = applyChange(repaired, grown, 12);
    expect(after.formerEras).toEqual(repaired.formerEras);
    const again = { gid: 99, fromVersion: 12, members: [member(4)], repair: { ...repair, gid: 100 } };
    expect(applyChange(after, again, 20).formerEras?.map(({ gid }) => gid)).toEqual([three.gid, 99]);
  });

  test('makes changes of the old generation ineffective', () => {
    expect(applyChange(repaired, { ...change, fromVersion: 9 }, 10)).toBe(repaired);
  });

  test.each([
    ['with the same gid', three, { ...repair, gid: three.gid }],
    ['with a gid that was used before', repaired, { ...repair, gid: three.gid }],
    ['of a group that was never bootstrapped', initialConfiguration(three.members), repair],
  ])('%s has no effect', (_sentence, current, wrong) => {
    const wanted = { gid: current.gid, fromVersion: current.version, members: [member(1)], repair: wrong };
    expect(applyChange(current, wanted, 30)).toBe(current);
  });

  test('is encoded and decoded; a change with an invalid repair is not decoded', () => {
    expect(decodeChange(encodeChange(change))).toEqual(change);
    const wrong = { ...change, repair: { ...repair, gid: 0 } };
    expect(decodeChange(encodeChange(wrong))).toBeUndefined();
  });
});

describe('the generations of a group', () => {
  test('each instance has the gid under which it was proposed', () => {
    expect([1, 9, 10].map((instanceId) => historyIdAt(repaired, instanceId))).toEqual([
      three.gid,
      three.gid,
      99,
    ]);
    expect(historyIdAt(configuration([member(1)]), 1)).toBe(configuration([member(1)]).gid);
  });

  test.each([
    [three.gid, 7, true],
    [99, 7, false],
    // The repair may have decided instance 8 again.
    [three.gid, 8, false],
    [99, 8, false],
    [three.gid, 9, false],
    [99, 9, true],
    [99, 1000, true],
    [three.gid, 1000, false],
  ])('a state with gid %d at instance %d belongs to the group: %s', (gid, instanceId, isTrue) => {
    expect(isStateOf(repaired, { gid, instanceId })).toBe(isTrue);
  });

  test('only a node that holds nothing uncertain may go on learning an ended generation', () => {
    const heard = (message: Parameters<typeof isFromCertainPast>[2], historyId = three.gid): boolean =>
      isFromCertainPast(repaired, historyId, message);
    expect(heard({ kind: 'AskForLearn', from: 8 })).toBe(true);
    expect(heard({ kind: 'AskForLearn', from: 9 })).toBe(false);
    expect(heard({ kind: 'ConfirmAskForLearn', from: 8 })).toBe(true);
    expect(heard({ kind: 'ConfirmAskForLearn', from: 9 })).toBe(false);
    expect(heard({ kind: 'SendLearnValueAck', upTo: 9 })).toBe(true);
    expect(heard({ kind: 'SendLearnValueAck', upTo: 10 })).toBe(false);
    expect(heard({ kind: 'RefusedFor', ballot: 1 })).toBe(false);
    expect(heard({ kind: 'AskForLearn', from: 1 }, 5)).toBe(false);
  });
});
