import { describe, expect, test } from '@jest/globals';
import { SYSTEM_SM_ID } from '@gaios/sm-base';
import { bytes, configuration, disk, member, three } from '../../test/step.ts';
import {
  SYSTEM_SM_ID_CORE,
  applyChange,
  boundStorage,
  configurationAfter,
  decodeChange,
  decodeConcluded,
  encodeChange,
  encodeConcluded,
  initialConfiguration,
  isInitial,
  memberOf,
  membersOf,
  votersOf,
} from './configuration.ts';

const change = { gid: 77, fromVersion: 1, members: [member(1), member(2)] };
const joint = configuration(
  [member(1), member(4), member(5, 'learner')],
  [member(1), member(2), member(6, 'learner')],
);

describe('a change', () => {
  test('is addressed to the id that sm-base reserves for the membership machine', () => {
    expect(SYSTEM_SM_ID_CORE).toBe(SYSTEM_SM_ID);
  });

  test('makes the next configuration, whose version is the instance of the change', () => {
    expect(applyChange(three, change, 9)).toEqual({
      gid: 77,
      version: 9,
      members: change.members,
      formerDisks: [disk(3)],
    });
  });

  test('may enter a joint configuration and leave it', () => {
    const entered = applyChange(three, { ...change, outgoing: three.members }, 9);
    expect(entered.outgoing).toEqual(three.members);
    expect(applyChange(entered, { ...change, fromVersion: 9 }, 10)).toEqual({
      gid: 77,
      version: 10,
      members: change.members,
      formerDisks: [disk(3)],
    });
  });

  test('unbinds a disk for good if it is removed or replaced, on either side', () => {
    const rebound = [member(1, 'voter', disk(8)), member(2)];
    const entered = applyChange(three, { gid: 77, fromVersion: 1, members: rebound, outgoing: rebound }, 9);
    expect(entered.formerDisks).toEqual([disk(1), disk(3)]);
    for (const nodeId of [1, 3]) {
      const again = { gid: 77, fromVersion: 9, members: [member(nodeId), member(2)] };
      expect(applyChange(entered, again, 10)).toBe(entered);
      const onTheOldSide = { ...again, members: [member(2)], outgoing: [member(nodeId, 'learner')] };
      expect(applyChange(entered, onTheOldSide, 10)).toBe(entered);
    }
    const left = { gid: 77, fromVersion: 9, members: [rebound[0] ?? member(1)] };
    expect(applyChange(entered, left, 10).formerDisks).toEqual([disk(1), disk(3), disk(2)]);
  });

  test.each([
    ['made from another version', { ...change, fromVersion: 2 }],
    ['made for another incarnation of the group', { ...change, gid: 78 }],
    ['without voters', { ...change, members: [member(1, 'learner')] }],
    ['without voters on the old side', { ...change, outgoing: [member(1, 'learner')] }],
    ['that names a node twice', { ...change, members: [member(1), member(1)] }],
    ['that binds a node to two disks', { ...change, outgoing: [member(1, 'voter', disk(9))] }],
  ])('%s has no effect', (_sentence, wrong) => {
    expect(applyChange(three, wrong, 9)).toBe(three);
  });

  test('keeps the incarnation of the group', () => {
    const initial = initialConfiguration(three.members, 4);
    expect(initial).toMatchObject({ gid: 0, life: 4, version: 0 });
    const bootstrapped = applyChange(initial, { ...change, fromVersion: 0, gid: 5 }, 1);
    expect(bootstrapped).toMatchObject({ gid: 5, life: 4, version: 1 });
    expect(applyChange(bootstrapped, { ...change, fromVersion: 1, gid: 5 }, 2)).toMatchObject({
      life: 4,
      version: 2,
    });
    expect(initialConfiguration(three.members)).not.toHaveProperty('life');
  });

  test('keeps what the bootstrap says about other groups', () => {
    const bootstrap = { ...change, fromVersion: 0, gid: 5, initialGroups: 3 };
    const bootstrapped = applyChange(initialConfiguration(three.members), bootstrap, 1);
    expect(bootstrapped.initialGroups).toBe(3);
    const later = { ...change, fromVersion: 1, gid: 5, initialGroups: 9 };
    expect(applyChange(bootstrapped, later, 2)).toMatchObject({ initialGroups: 3, version: 2 });
    expect(decodeChange(encodeChange(bootstrap))).toEqual(bootstrap);
    expect(decodeChange(encodeChange({ ...bootstrap, initialGroups: -1 }))).toBeUndefined();
  });

  test('may bootstrap the group with any gid', () => {
    const initial = initialConfiguration(three.members);
    expect(isInitial(initial)).toBe(true);
    expect(initial.members.every(({ storageId }) => storageId === '')).toBe(true);
    expect(applyChange(initial, { ...change, fromVersion: 0, gid: 5 }, 1)).toMatchObject({
      gid: 5,
      version: 1,
    });
  });

  test('is applied once per batch, whatever else is in the batch', () => {
    const proposal = { nodeId: 1, storageId: disk(1), boot: 1, seq: 1, floor: 1 };
    const proposals = [
      { ...proposal, smId: 5, payload: encodeChange({ ...change, members: [] }) },
      { ...proposal, smId: SYSTEM_SM_ID_CORE, payload: bytes('nonsense') },
      { ...proposal, smId: SYSTEM_SM_ID_CORE, payload: encodeChange(change) },
      { ...proposal, smId: SYSTEM_SM_ID_CORE, payload: encodeChange({ ...change, members: [] }) },
    ];
    expect(configurationAfter(three, 9, proposals).members).toEqual(change.members);
  });
});

describe('the bytes of a change', () => {
  test('are ASCII, and decode to the same change', () => {
    const odd = {
      ...change,
      members: [{ ...member(1), address: 'höst-\u{1f600}:1' }],
      outgoing: [member(2)],
    };
    expect(encodeChange(odd).every((byte) => byte < 0x7f)).toBe(true);
    expect(decodeChange(encodeChange(odd))).toEqual(odd);
    const concluded = { configuration: joint, ballot: 65_537 };
    expect(decodeConcluded(encodeConcluded(concluded))).toEqual(concluded);
  });

  test.each([
    '',
    '[]',
    'null',
    '{',
    '{"gid":1}',
    '{"gid":-1,"fromVersion":0,"members":[]}',
    '{"gid":1,"fromVersion":0,"members":[null]}',
    '{"gid":1,"fromVersion":0,"members":[],"outgoing":1}',
    '{"gid":1,"fromVersion":0,"members":[{"nodeId":1,"address":"a","role":"boss","storageId":""}]}',
  ])('cannot be %j', (text) => {
    expect(decodeChange(bytes(text))).toBeUndefined();
    expect(decodeConcluded(bytes(text))).toBeUndefined();
  });
});

test('the encoding of a configuration does not depend on the order of its fields', () => {
  const { gid, version, members } = three;
  const reversed = members.map(
    (each) => Object.fromEntries(Object.entries(each).toReversed()) as typeof each,
  );
  const again = { ballot: 65_537, configuration: { members: reversed, version, gid } };
  expect(encodeConcluded(again)).toEqual(encodeConcluded({ configuration: three, ballot: 65_537 }));
});

describe('voters, members and bound disks', () => {
  test('of a joint configuration', () => {
    expect(votersOf(joint)).toEqual([1, 4, 2]);
    expect(membersOf(joint)).toEqual([1, 4, 5, 2, 6]);
    expect(memberOf(joint, 2)).toEqual(member(2));
    expect([boundStorage(joint, 4), boundStorage(joint, 9)]).toEqual([disk(4), '']);
  });
});

test('a stored configuration that is nested without bound is none', () => {
  const withField = (json: string): Uint8Array =>
    bytes(
      `{"ballot":1,"configuration":{"members":[{"nodeId":1,"address":"a","storageId":"","role":"voter","more":${json}}]}}`,
    );
  expect(decodeConcluded(withField('[]'))).toMatchObject({ ballot: 1 });
  expect(decodeConcluded(withField(`${'['.repeat(10_000)}${']'.repeat(10_000)}`))).toBeUndefined();
});
