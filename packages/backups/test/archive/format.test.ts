/** The pieces of the log archive, their names, and the reader that follows a group through them. */

import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { chainChecksum } from '@gaios/engine/internal';
import { LogArchive } from '../../src/archive/archive.ts';
import { LogCursor } from '../../src/archive/cursor.ts';
import { encodePiece, pieceOf, splitPiece, type Piece } from '../../src/archive/piece.ts';
import { openArchiveStore } from '../../src/archive/store.ts';
import { surplus } from '../../src/backups/retention.ts';
import { MemoryStore } from './memory-store.ts';

const GROUP = { groupIdx: 0, life: 0 };
const valuesOf = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, at) => Buffer.from(`value ${from + at + 1}`));
const point = (instanceId: number) => ({
  instanceId,
  checksum: valuesOf(0, instanceId).reduce((sum, value) => chainChecksum(sum, value), 0),
});
const position = (instanceId: number) => ({ ...GROUP, ...point(instanceId), completeMs: 1_000 * instanceId });
const piece = (from: number, to: number, more: Partial<Piece> = {}): Piece => ({
  runs: [{ ...GROUP, ...point(from), values: valuesOf(from, to) }],
  positions: [position(to)],
  ended: [],
  skips: [],
  ...more,
});
const gap = (from: number, to: number) => piece(to, to, { ended: [position(from)] });
const named = (sequence: number, nodeId = 1) => ({ sequence, atMs: 1e12 + sequence, nodeId });

const decodePiece = (path: string, bytes: Buffer) => pieceOf(...splitPiece(path, bytes));

const follow = (start: ReturnType<typeof point>, ...pieces: Piece[]) => {
  const cursor = new LogCursor(GROUP, start);
  return pieces.flatMap((each) => cursor.take(each)).map(({ instanceId }) => instanceId);
};

test('a piece with any byte changed, cut off or under another name is damaged', () => {
  const bytes = encodePiece('name', piece(2, 5));
  expect(decodePiece('name', bytes)).toEqual(piece(2, 5));
  const damaged = expect.objectContaining({ code: 'CHECKPOINT_DAMAGED' });
  for (let at = 0; at < bytes.length; at++) {
    const changed = Buffer.from(bytes);
    changed[at] ^= 1;
    expect(() => decodePiece('name', changed)).toThrow(damaged);
    expect(() => decodePiece('name', bytes.subarray(0, at))).toThrow(damaged);
  }
  expect(() => decodePiece('other', bytes)).toThrow('belongs to another cluster');
});

test('a cursor drops what it has, and stops at a missing piece, a gap or another history', () => {
  expect(follow(point(3), piece(0, 2), piece(2, 5), piece(2, 4), piece(4, 6))).toEqual([4, 5, 6]);
  const stopped = (message: string, completeMs: number) =>
    expect.objectContaining({
      message: expect.stringContaining(message),
      facts: expect.objectContaining({ completeMs }),
    });
  expect(() => follow(point(0), piece(0, 2), piece(4, 6))).toThrow(stopped('a piece is missing', 2_000));
  expect(() => follow(point(0), piece(0, 2), piece(4, 4, { runs: [] }))).toThrow(
    stopped('is missing', 2_000),
  );
  expect(() => follow(point(0), piece(0, 2), gap(2, 6))).toThrow(stopped('has a gap', 2_000));
  expect(() => follow({ ...point(3), checksum: 1 }, piece(0, 5))).toThrow(stopped('another history', 0));
  expect(follow(point(7), gap(2, 6), piece(6, 8))).toEqual([8]);
});

test('a gap counts unless a piece with the same number continues the log', () => {
  const siblings = [gap(2, 6), piece(2, 4)].map((each) => ({ ...each, hasSibling: true }));
  expect(follow(point(2), ...siblings, piece(4, 5))).toEqual([3, 4, 5]);
  expect(() => follow(point(2), siblings[0], siblings[0], piece(6, 7))).toThrow('has a gap');
});

test('a backup within the gap of one sibling is continued from the other, however many pieces that takes', () => {
  const siblings = [gap(2, 9), gap(2, 4)].map((each) => ({ ...each, hasSibling: true }));
  expect(follow(point(7), ...siblings, piece(4, 5), piece(5, 8))).toEqual([8]);
  const stranger = new LogCursor(GROUP, { ...point(7), checksum: 1 });
  for (const each of [...siblings, piece(4, 5)]) stranger.take(each);
  expect(stranger.completeMs).toBe(0);
  expect(() => stranger.take(piece(5, 8))).toThrow('has a gap');
});

test('retention removes the pieces before the start of the oldest backup, and nothing else', async () => {
  const store = new MemoryStore();
  const [archive, other] = [new LogArchive(store, 7), new LogArchive(store, 8)];
  for (const sequence of [998, 999, 1_000, 1_001, 1_002]) await archive.write(named(sequence), piece(0, 1));
  await other.write(named(1), piece(0, 1));
  store.files.set('log-gid7/000000000/notes.txt', new Uint8Array(0));
  for (const [backup, sequence] of Object.entries({ a: 998, b: 1_001, c: 1_002 }))
    await archive.recordStart({ backup, sequence, gap: '' });
  expect(await archive.newest(named(998))).toEqual(named(1_002));
  const all = [...store.files.keys()];
  const removed = () => all.filter((path) => !store.files.has(path));

  await archive.prune([], () => false);
  await archive.prune(['0-made-by-an-older-node', 'c'], () => false);
  await archive.prune(['b', 'c'], (underWay) => underWay === 'a');
  expect(removed()).toEqual([]);
  await archive.prune(['b', 'c'], () => false);
  const pieces = [998, 999, 1_000].map((each) => archive.pathOf(named(each)));
  expect(removed()).toEqual([...pieces, 'log-gid7/a.from-998']);
});

test('extra backups displace no regular one, and expire with the one before them', () => {
  const at = (atMs: number, more = {}) => ({ atMs, gid: 1, nodeId: 1, isPartial: false, ...more });
  const extra = { isExtra: true, nodeId: 2 };
  const all = [at(0), at(10, extra), at(100), at(110, extra), at(200), at(210, extra)];
  expect([...surplus(all, { keep: 2, everyMs: 100, nowMs: 220, startOf: () => undefined })]).toEqual(
    all.slice(0, 2),
  );
});

test('in a folder, only the owner can read the archive', async () => {
  const to = mkdtempSync(join(tmpdir(), 'gaios-archive-'));
  try {
    const archive = new LogArchive(
      openArchiveStore(to, undefined, { signal: new AbortController().signal }),
      7,
    );
    await archive.write(named(1), piece(0, 3));
    expect(await archive.read((await archive.newest())!)).toEqual(piece(0, 3));
    const names = readdirSync(to, { recursive: true, encoding: 'utf8' });
    expect(names.map((name) => statSync(join(to, name)).mode & 0o777)).toEqual([0o700, 0o700, 0o600]);
  } finally {
    rmSync(to, { recursive: true });
  }
});

test('of more extra backups than are kept, the one after the last gap stays', () => {
  const at = (nodeId: number, more = {}) => ({ atMs: 1_000, gid: 1, nodeId, isPartial: false, ...more });
  const all = [at(1), ...[2, 3, 4].map((nodeId) => at(nodeId, { isExtra: true }))];
  const startOf = ({ nodeId }) => ({
    backup: '',
    sequence: nodeId === 2 ? 9 : 5,
    gap: nodeId === 2 ? 'b' : 'a',
  });
  expect([...surplus(all, { keep: 1, everyMs: 10_000, nowMs: 2_000, startOf })]).toEqual([all[2]]);
});
