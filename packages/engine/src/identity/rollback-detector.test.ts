/** Tests what is remembered of a peer's disk, which disks are refused, and when the record is written. */

import { beforeEach, expect, test } from '@jest/globals';
import type { Identity } from '@gaios/sm-base';
import { decodeNodeRecord, encodeNodeRecord, type NodeRecord } from '@gaios/master';
import { decodeRecord, NodeRecordKeeper } from './node-record.ts';
import { RollbackDetector } from './rollback-detector.ts';

const empty: NodeRecord = { longestMs: 0, cleanBoot: 0 };
const peer = (boot: number, nodeId = 2): Identity => ({
  nodeId,
  storageId: `${nodeId}`.padStart(32, '0'),
  boot,
});

let written: NodeRecord[];
let keeper: NodeRecordKeeper;
let disks: RollbackDetector;
let lastSeq: number;

const open = (record: NodeRecord = empty): RollbackDetector => {
  keeper = new NodeRecordKeeper(record, (bytes) => void written.push(decodeRecord(bytes)));
  return new RollbackDetector(keeper);
};

/** Receives the next heartbeat, or the one with `seq`. */
const heard = (from: Identity, commits: number, seq = ++lastSeq): void => disks.heard(from, { seq, commits });

beforeEach(() => {
  lastSeq = 0;
  written = [];
  disks = open();
});

test('a new boot is written at once; commits are written with other commits, or when the peer is gone', () => {
  heard(peer(3), 100);
  expect(written.map((record) => record.disks)).toEqual([[{ ...peer(3), commits: 100 }]]);
  heard(peer(3), 355);
  expect([written.length, keeper.takeDue()]).toEqual([1, undefined]);
  disks.gone(7);
  expect(keeper.takeDue()).toBeUndefined();
  disks.gone(2);
  expect(decodeNodeRecord(keeper.takeDue() ?? new Uint8Array(0))?.disks?.[0]).toMatchObject({ commits: 355 });
  disks.gone(2);
  expect(keeper.takeDue()).toBeUndefined();
  heard(peer(3), 355 + 256);
  expect(keeper.takeDue()).toBeDefined();
  expect([written.length, keeper.takeDue()]).toEqual([1, undefined]);
});

test('a disk with less than was seen is refused, also by the next process', () => {
  heard(peer(3), 100);
  heard(peer(3), 120);
  expect(disks.refuses(peer(3), 120)).toBeUndefined();
  expect(disks.refuses(peer(4), 120)).toBeUndefined();
  const reason = 'a restored copy? boot 4, 119 commits; seen before: boot 3, 120';
  expect(disks.refuses(peer(4), 119)).toBe(reason);
  expect(disks.refuses(peer(2), 500)).toContain('boot 2, 500 commits');
  keeper.writeSupport(encodeNodeRecord({ longestMs: 50, cleanBoot: 1 }), () => {});
  expect(written.at(-1)).toMatchObject({ longestMs: 50, cleanBoot: 1 });
  expect(open(written.at(-1)).refuses(peer(4), 119)).toBe(reason);
  expect(disks.refuses(peer(4), 120)).toBeUndefined();
});

test('a disk that tells its history is refused however far its counters have run on', () => {
  disks.heard(peer(3), { seq: 1, commits: 100 }, 5_000);
  const next = open(written.at(-1));
  const run = (boot: number, startedMs: number, commits: number) => ({ boot, startedMs, commits });
  expect(next.refuses(peer(3), 0, [run(3, 5_000, 10)])).toBeUndefined();
  expect(next.refuses(peer(4), 900, [run(3, 5_000, 10), run(4, 6_000, 100)])).toBeUndefined();
  // Boot 3 has made no commit, or is forgotten.
  expect(next.refuses(peer(9), 900, [run(9, 6_000, 100)])).toBeUndefined();
  expect(next.refuses(peer(4), 900, [run(3, 5_000, 10), run(4, 6_000, 99)])).toBeDefined();
  expect(next.refuses(peer(3), 900, [run(3, 5_001, 10)])).toBeDefined();
  expect(next.refuses(peer(4), 900, [run(3, 5_001, 10), run(4, 6_000, 500)])).toBeDefined();
  expect(next.refuses(peer(2), 900, [run(2, 1_000, 0)])).toBeDefined();
});

test.each([0, 2])(
  '0.6.0 reads a record with %i disks and a past, and this release reads its records',
  (count) => {
    for (let nodeId = 2; nodeId < 2 + count; nodeId++) heard(peer(3, nodeId), 100);
    keeper.change({ clusterId: 7 });
    const bytes = keeper.takeDue() ?? new Uint8Array(0);
    expect(decodeRecord(bytes).past).toEqual({ clusterId: 7 });
    const old = decodeNodeRecord(bytes) ?? empty;
    expect(old.disks ?? []).toHaveLength(count);
    expect(decodeRecord(encodeNodeRecord(old))).toEqual(old);
    expect(() => decodeRecord(bytes.subarray(0, -1))).toThrow('the record of the node cannot be read');
  },
);

test('a new disk of the same node is not compared with the old one; a late heartbeat changes nothing', () => {
  heard(peer(3), 100);
  expect(disks.refuses({ ...peer(1), storageId: 'f'.repeat(32) }, 0)).toBeUndefined();
  heard(peer(2), 900);
  expect(disks.refuses(peer(3), 100)).toBeUndefined();
});

test('the reason fits into a close frame; the disk that connected longest ago is forgotten first', () => {
  const most = Number.MAX_SAFE_INTEGER;
  heard(peer(most), most);
  expect(disks.refuses(peer(most - 1), most)?.length).toBeLessThanOrEqual(123);
  for (let nodeId = 3; nodeId < 3 + 512; nodeId++) heard(peer(5, nodeId), 9);
  expect(disks.refuses(peer(1), 0)).toBeUndefined();
  expect(disks.refuses(peer(1, 3), 0)).toBeDefined();
});

test('a number that was too high is corrected when the same process reports less, also on disk', () => {
  heard(peer(3), 100);
  heard(peer(3), 1_000_000);
  expect(decodeNodeRecord(keeper.takeDue() ?? new Uint8Array(0))?.disks?.[0]?.commits).toBe(1_000_000);
  heard(peer(3), 102);
  // This heartbeat was sent before the previous one.
  heard(peer(3), 101, lastSeq - 1);
  expect(disks.refuses(peer(4), 102)).toBeUndefined();
  expect(disks.refuses(peer(4), 101)).toBeDefined();
  expect(decodeNodeRecord(keeper.takeDue() ?? new Uint8Array(0))?.disks?.[0]?.commits).toBe(102);
});

test('after a restart, the stored numbers are the minimum, since the order of heartbeats is not known', () => {
  heard(peer(3), 100);
  disks = open(written.at(-1));
  heard(peer(3), 90);
  expect(disks.refuses(peer(3), 99)).toBeDefined();
});
