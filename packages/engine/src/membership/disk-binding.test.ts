import { expect, test } from '@jest/globals';
import type { Configuration } from '@gaios/core';
import { DiskBinding, type DiskSight } from './disk-binding.ts';
import { Refusals, whyRemoved } from '../identity/notices.ts';

const self = { nodeId: 2, storageId: 'b'.repeat(32), boot: 1 };
const member = (nodeId: number, storageId: string): Configuration['members'][number] => ({
  nodeId,
  address: `h:${nodeId}`,
  role: 'voter',
  storageId,
});
const bound = (storageId: string, more: Partial<Configuration> = {}): Configuration => ({
  gid: 7,
  version: 4,
  members: [member(1, 'a'.repeat(32)), member(2, storageId)],
  ...more,
});
const sight = (configuration: Configuration, more: Partial<DiskSight> = {}): DiskSight => ({
  configuration,
  isBehind: false,
  chosenUpTo: 9,
  executedUpTo: 9,
  ...more,
});

const steps = (): { readonly told: string[]; readonly disk: DiskBinding } => {
  const told: string[] = [];
  return { told, disk: new DiskBinding(self, (step) => void told.push(step)) };
};

test('nothing is reported about a disk that was always bound', () => {
  const { told, disk } = steps();
  disk.check(sight({ gid: 0, version: 0, members: [member(2, '')] }));
  disk.check(sight(bound(self.storageId)));
  expect([told, disk.lines]).toEqual([[], []]);
});

test('a new disk rebuilds, catches up and is bound, and each step is reported once', () => {
  const { told, disk } = steps();
  const lost = bound('c'.repeat(32));
  disk.check(sight(lost, { isBehind: true }));
  disk.check(sight(lost, { executedUpTo: 8 }));
  expect(disk.lines).toEqual([
    'another disk is bound to this node: this disk does not vote, and is learning the log',
  ]);
  disk.check(sight(lost));
  disk.check(sight(lost, { isBehind: true }));
  disk.check(sight(bound(self.storageId, { version: 11 })));
  expect(told).toEqual(['rebuilding', 'caughtUp', 'bound']);
  expect(disk.lines).toEqual(['this disk is bound, since instance 11']);
});

test('a new disk no longer waits to be bound when its node is removed', () => {
  const { told, disk } = steps();
  disk.check(sight(bound('c'.repeat(32)), { isBehind: true }));
  disk.check(sight({ gid: 7, version: 5, members: [member(1, 'a'.repeat(32))] }));
  expect([told, disk.lines]).toEqual([['rebuilding'], []]);
});

test('a former disk says how its node can come back', () => {
  const formerDisks = [self.storageId];
  const replaced = steps();
  replaced.disk.check(sight(bound('c'.repeat(32), { formerDisks })));
  expect(replaced.disk.lines).toEqual([
    'this disk has permanently lost its binding in group 0. For node 2 to vote there again, start it with an empty folder, but only if `gaios disk check 2` passes',
  ]);
  const removed = steps();
  removed.disk.check(sight({ gid: 7, version: 4, members: [member(1, 'a'.repeat(32))], formerDisks }));
  expect(removed.told).toEqual(['former']);
  expect(removed.disk.lines[0]).toContain('node 2 was removed from the group');
});

test('a refusal is reported once for each reason, and forgotten when it is over', () => {
  const told: string[] = [];
  const refusals = new Refusals(3, (nodeId, reason) => void told.push(`${nodeId}: ${reason}`));
  for (const reason of ['runs twice', 'runs twice', 'older']) refusals.refused(1, reason, 'other');
  expect(told).toEqual(['1: runs twice', '1: older']);
  expect(refusals.linesOf()).toEqual(['node 1 refuses this node: older']);
  refusals.setPeers([1, 3]);
  expect(refusals.linesOf()).toHaveLength(1);
  refusals.setPeers([3]);
  expect(refusals.linesOf()).toEqual([]);
  refusals.refused(1, 'older', 'other');
  refusals.connected(1);
  expect(refusals.linesOf()).toEqual([]);
  refusals.refused(2, 'a restored copy?', 'restored-copy');
  expect(refusals.linesOf()[0]).toMatch(
    /^node 2 refuses this node: a restored copy\? .*only if `gaios disk check 3` passes/,
  );
});

test('only a formerly bound disk is told that its node was removed, in a text that fits into a close frame', () => {
  const formerDisks = [self.storageId];
  const stranger = { nodeId: 65_535, storageId: self.storageId };
  expect(whyRemoved([bound('c'.repeat(32))], stranger)).toBeUndefined();
  const why = whyRemoved([bound('c'.repeat(32), { formerDisks })], stranger) ?? '';
  expect(why).toContain('node 65535 is removed');
  expect(why.length).toBeLessThanOrEqual(123);
});
