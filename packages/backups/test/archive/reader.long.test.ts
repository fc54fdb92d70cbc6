/** The reader of restores, on archives that are written here piece by piece. */

import { expect, test } from '@jest/globals';
import { chainChecksum } from '@gaios/engine/internal';
import { encodeBatch } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import { LogArchive } from '../../src/archive/archive.ts';
import { Pieces } from '../../src/archive/pieces.ts';
import { ArchiveReader, reachOf } from '../../src/archive/reader.ts';
import { MemoryStore } from './memory-store.ts';

const START = 1e12;
const HOUR = 3_600_000;
/** The piece with a number is written that many seconds after the start. */
const timeOf = (sequence: number) => START + 1_000 * sequence;

/** `busy` names the groups that get an entry just before a piece. `clock` is that of the writer. */
const archiveOf = async (
  count: number,
  groups: number,
  busy: (sequence: number) => number[],
  clock = timeOf,
) => {
  const store = new MemoryStore();
  const archive = new LogArchive(store, 7);
  const starts = Array.from({ length: groups }, (_, groupIdx) => ({
    groupIdx,
    life: 0,
    instanceId: 0,
    checksum: 0,
  }));
  const points = [...starts];
  let [completeMs, base] = [0, undefined];
  for (let sequence = 1; sequence <= count; sequence++) {
    const value = encodeBatch({ timeMs: timeOf(sequence) - 500, proposals: [] });
    const runs = busy(sequence).map((groupIdx) => ({ ...points[groupIdx], values: [value] }));
    for (const { values: _, ...run } of runs)
      points[run.groupIdx] = {
        ...run,
        instanceId: run.instanceId + 1,
        checksum: chainChecksum(run.checksum, value),
      };
    // As in Gaios 0.6.0, the promised time never goes back.
    completeMs = Math.max(completeMs, clock(sequence));
    const name = { sequence, atMs: clock(sequence), nodeId: 1 };
    const positions = points.map((each) => ({ ...each, completeMs }));
    base = (await archive.write(name, { runs, positions, ended: [], skips: [] }, base))?.name ?? name;
  }
  const read = async (untilMs = Infinity, between = () => {}) => {
    const pieces = await Pieces.of(new LogArchive(store, 7));
    between();
    store.requests = [];
    const reader = new ArchiveReader(pieces, { starts, isWanted: () => true, untilMs: () => untilMs });
    await reader.read(0);
    return {
      reader,
      reachMs: reachOf(reader.logs),
      counts: reader.logs.map(({ cursor }) => cursor.point.instanceId),
    };
  };
  return { store, archive, read };
};

const aheadAt = (wrong: number) => (sequence: number) =>
  timeOf(sequence) + (sequence === wrong ? 2 * HOUR : 0);

test('a clock that was ahead hides no later entry', async () => {
  const { read } = await archiveOf(30, 1, (sequence) => (sequence > 5 ? [0] : []), aheadAt(3));
  const { counts, reachMs } = await read(timeOf(20));
  expect(counts[0]).toBeGreaterThan(15);
  expect(reachMs).toBeGreaterThanOrEqual(timeOf(20));
  expect((await read(timeOf(100))).reachMs).toBeLessThan(timeOf(30));
});

test('a clock that was ahead does not cover up a missing piece', async () => {
  const { store, read } = await archiveOf(30, 1, () => [0], aheadAt(3));
  store.files.delete(store.pieces[3]);
  const { reader, reachMs } = await read(timeOf(20));
  expect([reachMs < timeOf(3), reader.failure.code]).toEqual([true, 'CHECKPOINT_INCOMPLETE']);
});

test('the end of a listing is not the end of the log', async () => {
  const { store, read } = await archiveOf(30, 1, () => [0]);
  const { reader } = await read(Infinity, () =>
    store.pieces.slice(13).forEach((path) => store.files.delete(path)),
  );
  expect(reader.failure.message).toMatch(/ends before its piece .*000000000030/);
});

test('the start of a backup shows that the last pieces are lost', async () => {
  const { archive, read } = await archiveOf(3, 1, () => [0]);
  await archive.recordStart({ backup: 'begun', sequence: 5, gap: '' });
  expect((await read()).reader.failure.message).toMatch(/the pieces after .* are missing/);
});

test('an idle group is proved idle without reading all later pieces', async () => {
  const { store, read } = await archiveOf(2_500, 3, (sequence) => (sequence === 1_800 ? [0, 1] : [0]));
  const { counts, reachMs } = await read(timeOf(10));
  expect(counts).toEqual([11, 1, 0]);
  expect(reachMs).toBeGreaterThanOrEqual(timeOf(10));
  expect(store.requests.length).toBeLessThan(150);
});

test.each([1, 2, 3])(
  'with sparse headers, a restore has every entry up to its time: seed %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const plan = Array.from({ length: 301 }, () =>
      random.chance(0.3) ? [random.below(random.pick([3, 40]))] : [],
    );
    const { store, read } = await archiveOf(300, 40, (sequence) => plan[sequence]);
    expect(store.pieces.filter((path) => store.files.get(path)[11] === 2).length).toBeGreaterThan(200);
    for (const last of [1, 1 + random.below(299), 300]) {
      const { counts, reachMs } = await read(timeOf(last));
      const due = plan.slice(1, last + 1).flat();
      expect(
        counts.filter((count, groupIdx) => count < due.filter((each) => each === groupIdx).length),
      ).toEqual([]);
      expect(reachMs).toBeGreaterThanOrEqual(timeOf(last));
    }
  },
);

test('without its base, a sparse piece promises nothing for the idle groups', async () => {
  const { store, read } = await archiveOf(10, 40, (sequence) => (sequence === 1 ? [1] : [0]));
  store.files.delete(store.pieces[0]);
  const { reader } = await read(timeOf(5));
  expect(reader.logs.filter((log) => reachOf([log]) > 0).map(({ groupIdx }) => groupIdx)).toEqual([0]);
});
