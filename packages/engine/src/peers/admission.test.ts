import { expect, test } from '@jest/globals';
import { VirtualClock } from '@gaios/testkit';
import { Deadlines } from '../util/deadlines.ts';
import { AddressBook } from './address-book.ts';
import { Admission } from './admission.ts';

const at = (nodeId) => ({ nodeId, address: `h${nodeId}:1` });
const identity = (nodeId) => ({ nodeId, storageId: `disk ${nodeId}`, boot: 1 });
const knowing = (storageId, address = 'h9:1') => ({ address, groups: [{ groupIdx: 0, storageId }] });

/** Node 1 knows the members 1 and 2, and that node 3 has left. Its options name the nodes 1 to 4. */
const open = () => {
  const clock = new VirtualClock();
  const members = [1, 2].map((nodeId) => ({ ...at(nodeId), ...identity(nodeId), role: 'voter' }));
  const view = { configuration: { members, formerDisks: ['disk 3'] } };
  const quorum = { waitsFor: undefined };
  const host = { groups: { all: [{ groupIdx: 0, view, quorum, leadership: { isKnown: false } }] } };
  const checkPeers = ([{ address }]) => {
    if (address === 'nowhere') throw new Error('no address');
  };
  const node = {
    nodeId: 1,
    self: identity(1),
    clock,
    deadlines: new Deadlines(clock),
    transport: { checkPeers },
    options: { nodes: [1, 2, 3, 4].map(at), tuning: { electionTimeoutMs: 100 } },
  };
  const book = new AddressBook(node, () => admission.watch());
  const admission = new Admission(node, book, host, () => {});
  book.set(0, members);
  return { admission, book, clock, quorum };
};

test('an unknown node is admitted only if it knows this disk, has not left, and can be dialled', () => {
  const { admission, book } = open();
  expect(admission.admits(identity(9), knowing('disk 1'))).toBe(true);
  expect(book.has(9)).toBe(false);
  expect(admission.admits(identity(9), undefined)).toBe(false);
  expect(admission.admits(identity(9), knowing('disk of another cluster'))).toBe(false);
  expect(admission.admits(identity(9), knowing(''))).toBe(false);
  expect(admission.admits(identity(9), knowing('disk 1', 'nowhere'))).toBe(false);
  expect(admission.admits(identity(3), knowing('disk 1'))).toBe(false);
});

test('a node introduces itself only to the members of its groups', () => {
  const { admission } = open();
  expect(admission.introduce(2)).toEqual(knowing('disk 2', 'h1:1'));
  expect(admission.introduce(3)).toBeUndefined();
});

test('without a quorum, a node in the options is dialled, and needs no introduction', async () => {
  const { admission, clock, quorum } = open();
  await clock.advance(500);
  expect(admission.sought).toEqual([]);
  expect(admission.admits(identity(4), undefined)).toBe(false);
  quorum.waitsFor = [2];
  await clock.advance(100);
  expect(admission.sought).toEqual([at(3), at(4)]);
  expect([3, 4].map((nodeId) => admission.admits(identity(nodeId), undefined))).toEqual([false, true]);
  quorum.waitsFor = undefined;
  await clock.advance(100);
  expect(admission.sought).toEqual([]);
});

test('guests are limited in number, and forgotten after a minute', async () => {
  const { admission, book, clock } = open();
  for (let nodeId = 10; nodeId < 1_000; nodeId++)
    admission.authenticated(identity(nodeId), knowing('disk 1'));
  expect(book.peers).toHaveLength(1 + 32);
  expect(admission.admits(identity(9), knowing('disk 1'))).toBe(false);
  expect(admission.admits(identity(2), undefined)).toBe(true);
  await clock.advance(61_000);
  expect(book.peers).toEqual([at(2)]);
});
