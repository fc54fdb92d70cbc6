import { expect, test } from '@jest/globals';
import { encodeConcluded, type FormerEra, type Member, type StoredReplica } from '@gaios/core';
import { GROUP_IDX_MAX, type GroupEntry } from '@gaios/config-sm';
import type { Group } from '../group/group.ts';
import { storedIncarnation } from '../recovery/bootstrap.ts';
import { GroupReconciler, type GroupReconcilerParts } from './reconciler.ts';
import { GroupTable } from '../group/table.ts';

const SELF = 3;
const DISK = 'd'.repeat(32);
const GROUP = 7;

const members = (...nodeIds: readonly number[]): Member[] =>
  nodeIds.map((nodeId) => ({ nodeId, address: `n${nodeId}:1`, role: 'voter', storageId: '' }));

/** What the disk holds of the group, with the membership in its own log. */
const stored = (
  version: number,
  nodeIds: readonly number[],
  { gid = 500, ended = [] as number[], formerDisks = undefined as string[] | undefined } = {},
): StoredReplica => {
  const formerEras = ended.map((each): FormerEra => ({ gid: each, certainUpTo: 5, upTo: 6, plan: 'p' }));
  const configuration = { gid, life: 1, version, members: members(...nodeIds), formerEras, formerDisks };
  const meta = {
    promised: 0,
    promisedTo: '',
    chosenUpTo: 90,
    checksum: 0,
    minChosen: 1,
    configuration: encodeConcluded({ configuration, ballot: 1 }),
  };
  return { stored: { groupIdx: GROUP, meta }, tail: [] };
};

/** Returns what happens to the group at a start, if the directory lists other members as of instance 50. */
const fateOf = (disk: StoredReplica, change: Partial<GroupEntry> = {}, isPending = false): string => {
  const entry: GroupEntry = {
    groupIdx: GROUP,
    gid: 500,
    life: 1,
    state: 'live',
    version: 50,
    members: members(1, 2),
    kind: '',
    ...change,
  };
  let fate = 'left alone';
  const reconciler = new GroupReconciler({
    nodeId: SELF,
    storageId: DISK,
    groupCount: 1,
    reconcileLater: () => isPending && (fate += ', for now'),
    stored: new Map([[GROUP, disk]]),
    table: new GroupTable(),
    directory: { get: () => entry, entries: [entry], founders: () => undefined },
    host: {
      make: () => {
        fate = 'started';
        const view = { bound: true, configuration: storedIncarnation(disk).configuration };
        return { groupIdx: GROUP, bootstrap: { life: 1 }, view, retire: () => (fate = 'ended') };
      },
      pendingRepair: { covers: () => isPending },
      setAside: () => new Promise(() => (fate = 'set aside')),
      idle: () => new Promise(() => {}),
      ended: () => {},
      left: () => {},
      started: () => {},
      drop: () => {
        fate = 'deleted';
      },
    },
  } as unknown as GroupReconcilerParts);
  reconciler.reconcile(GROUP);
  return fate;
};

test.each([
  ['its log names it, but is older', stored(40, [1, 2, SELF]), 'deleted'],
  ['its log names it, and is newer', stored(60, [1, 2, SELF]), 'started'],
  ['its log is newer, and does not name it either', stored(60, [1, 2]), 'deleted'],
  ['its log is newer, and has removed its disk', stored(60, [1, 2], { formerDisks: [DISK] }), 'started'],
  ['its log has removed its disk at that version', stored(50, [1, 2], { formerDisks: [DISK] }), 'deleted'],
  [
    'a repair has made it a member, and continued from an earlier instance',
    stored(40, [SELF], { gid: 501, ended: [500] }),
    'started',
  ],
])('a node that is not a member according to the directory: %s', (_name, disk, fate) => {
  expect(fateOf(disk)).toBe(fate);
});

const REPAIRED = { gid: 501, formerGids: [500] };
const NAMED_AGAIN = { ...REPAIRED, members: members(1, SELF) };

test.each([
  ['its log is older than the repair', stored(40, [1, 2, SELF]), REPAIRED, false, 'set aside'],
  ['its generation has gone on beyond the repair', stored(60, [1, 2, SELF]), REPAIRED, false, 'set aside'],
  ['it only passes through that generation', stored(40, [1, 2]), REPAIRED, false, 'deleted'],
  ['the directory names it again', stored(60, [1, 2, SELF]), NAMED_AGAIN, false, 'ended'],
  ['its next start applies the repair', stored(40, [1, 2, SELF]), NAMED_AGAIN, true, 'started, for now'],
])('a replica of a generation that a repair has ended: %s', (_name, disk, entry, isPending, fate) => {
  expect(fateOf(disk, entry, isPending)).toBe(fate);
});

test('a removed replica whose log is newer than the directory stays until a quorum has stored its removal', () => {
  const entry = { groupIdx: GROUP, gid: 500, life: 1, state: 'live', version: 50, members: members(1, 2) };
  const did: string[] = [];
  let isSettled = false;
  const table = new GroupTable();
  table.add({
    groupIdx: GROUP,
    bootstrap: { life: 1 },
    view: { configuration: { version: 60, members: members(1, 2), formerDisks: [DISK] } },
    membership: { isSettled: () => isSettled, askHowFar: () => did.push('asks'), isChanging: () => false },
    retire: () => did.push('ends'),
  } as unknown as Group);
  const reconciler = new GroupReconciler({
    nodeId: SELF,
    storageId: DISK,
    stored: new Map(),
    table,
    directory: { get: () => entry },
    reconcileLater: () => did.push('waits'),
    host: { ended: () => {}, left: () => did.push('tells'), idle: () => new Promise(() => {}) },
  } as unknown as GroupReconcilerParts);
  reconciler.reconcile(GROUP);
  expect(did).toEqual(['asks', 'waits']);
  isSettled = true;
  reconciler.reconcile(GROUP);
  expect(did).toEqual(['asks', 'waits', 'ends', 'tells']);
});

test('an unknown group in messages of peers is looked up once, if its index is valid', () => {
  const asked: number[] = [];
  const reconciler = new GroupReconciler({
    groupCount: 1,
    stored: new Map(),
    table: new GroupTable(),
    awaitBarrier: (groupIdx: number) => asked.push(groupIdx),
  } as unknown as GroupReconcilerParts);
  for (const groupIdx of [GROUP, GROUP_IDX_MAX + 1, GROUP]) reconciler.met(groupIdx);
  expect([asked, reconciler.groupCount]).toEqual([[GROUP], GROUP + 1]);
});

test('a group that ends during a membership change is deleted only once, so that its successor is not deleted', () => {
  let entry = { groupIdx: GROUP, gid: 500, life: 1, state: 'live', version: 50, members: members(1, 2) };
  let ended = (): void => {};
  const table = new GroupTable();
  table.add({
    groupIdx: GROUP,
    bootstrap: { life: 1 },
    view: {},
    membership: {
      isChanging: (then: () => void) => {
        ended = then;
        return true;
      },
    },
    // Like the real `retire`, this also ends the membership change.
    retire: () => {
      const then = ended;
      ended = () => {};
      then();
    },
  } as unknown as Group);
  const dropped: number[] = [];
  const reconciler = new GroupReconciler({
    nodeId: SELF,
    stored: new Map(),
    table,
    directory: { get: () => entry },
    host: {
      ended: () => dropped.push(GROUP),
      idle: () => Promise.resolve(true),
      drop: () => {},
    },
  } as unknown as GroupReconcilerParts);
  reconciler.reconcile(GROUP);
  expect(dropped).toEqual([]);
  entry = { ...entry, state: 'destroyed' };
  reconciler.reconcile(GROUP);
  expect(dropped).toEqual([GROUP]);
});

test.each([
  ['is a member, and may continue the transfer', 'live', [1, SELF], false],
  ['is not a member', 'live', [1, 2], true],
  ['was a member of the destroyed group', 'destroyed', [1, SELF], true],
])('the partial checkpoint of a node that has no log, and %s', (_name, state, nodeIds, isDeleted) => {
  const entry = { groupIdx: GROUP, gid: 500, life: 1, state, version: 50, members: members(...nodeIds) };
  const deleted: number[] = [];
  new GroupReconciler({
    nodeId: SELF,
    stored: new Map(),
    table: new GroupTable(),
    directory: { get: () => entry },
    awaitBarrier: () => {},
    host: { dropPartial: (groupIdx: number) => deleted.push(groupIdx) },
  } as unknown as GroupReconcilerParts).reconcile(GROUP);
  expect(deleted).toEqual(isDeleted ? [GROUP] : []);
});
