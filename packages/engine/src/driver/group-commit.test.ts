import { expect, test } from '@jest/globals';
import { EventEmitter } from 'eventemitter3';
import type { GroupWrite, LogRecord, LogStorage } from '@gaios/sm-base';
import type { EngineEvents } from '../api/types.ts';
import { GroupCommit } from './group-commit.ts';
import { Telemetry } from '../api/telemetry.ts';

const record = (instanceId: number): LogRecord => ({
  instanceId,
  ballot: 1,
  chosen: false,
  value: new Uint8Array(1),
});

const idsOf = (records: readonly LogRecord[] = []): number[] => records.map(({ instanceId }) => instanceId);

let written: (readonly GroupWrite[])[];
let waiting: (() => void)[];
let persisted: number[];
let nowMs = 0;
const group = { groupIdx: 3, persisted: (upTo: number) => persisted.push(upTo) };

const commitsTo = (storage: Partial<LogStorage>): GroupCommit => {
  written = [];
  waiting = [];
  persisted = [];
  const commit = (writes: readonly GroupWrite[]): Promise<void> => {
    written.push(writes);
    return new Promise((resolve) => waiting.push(resolve));
  };
  const commits = new GroupCommit({
    storage: { ...storage, commit } as unknown as LogStorage,
    clock: { monotonicMs: () => nowMs } as never,
    telemetry: new Telemetry(new EventEmitter<EngineEvents>(), { monotonicMs: () => 0 }),
    done: () => commits.start(),
    failed: (error) => {
      throw error;
    },
  });
  return commits;
};

const answer = async (): Promise<void> => {
  waiting.shift()?.();
  await new Promise(setImmediate);
};

test('writes during a commit go into the next one, in order, and the arrays of the replica are not changed', async () => {
  const commits = commitsTo({});
  commits.gather(group, { seq: 1, records: [record(1)] });
  commits.start();
  const given = [[record(2)], [record(3), record(4)], [record(5)]];
  given.forEach((records, at) => commits.gather(group, { seq: at + 2, records }));
  commits.start();
  await answer();
  await answer();
  expect(written.map(([write]) => idsOf(write?.records))).toEqual([[1], [2, 3, 4, 5]]);
  expect(given.map(idsOf)).toEqual([[2], [3, 4], [5]]);
  expect(persisted).toEqual([1, 4]);
});

test('a storage that writes two commits at once gets two, and the node is idle when both have ended', async () => {
  const commits = commitsTo({ commitsAtOnce: 2 });
  for (const seq of [1, 2, 3, 4]) {
    commits.gather(group, { seq, records: [record(seq)] });
    commits.start();
  }
  expect(written.map(([write]) => idsOf(write?.records))).toEqual([[1], [2]]);
  let isIdle = false;
  const idle = commits.idle().then(() => (isIdle = true));
  await answer();
  expect(written.map(([write]) => idsOf(write?.records))).toEqual([[1], [2], [3, 4]]);
  await answer();
  expect([persisted, isIdle]).toEqual([[1, 2], false]);
  await answer();
  await idle;
  expect(persisted).toEqual([1, 2, 4]);
});

test('a callback waits for the writes that were gathered before it, not for the commit that is under way', async () => {
  const commits = commitsTo({});
  const told: string[] = [];
  commits.gather(group, { seq: 1, records: [record(1)] });
  commits.whenDurable(() => told.push('first'));
  commits.start();
  commits.gather(group, { seq: 2, records: [record(2)] });
  commits.whenDurable(() => told.push('second'));
  commits.start();
  await answer();
  expect([told, persisted]).toEqual([['first'], [1]]);
  await answer();
  expect([told, persisted]).toEqual([
    ['first', 'second'],
    [1, 2],
  ]);
});

test.each([
  [{ diskMs: 3 }, 3],
  [{}, 6_000],
])('a write counts as slow only for the time at the disk, if the store tells it: %j', async (storage, ms) => {
  const commits = commitsTo(storage);
  commits.gather(group, { seq: 1, records: [record(1)] });
  commits.start();
  nowMs += 6_000;
  expect(commits.writeMs).toBe(ms);
  await answer();
  expect([commits.writeMs, commits.lastMs]).toEqual([ms, ms]);
});
