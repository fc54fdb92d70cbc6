import { beforeEach, expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import type { GroupWrite } from '@gaios/sm-base';
import { CommitQueue } from './commit-queue.ts';

interface Asked {
  /** The groups that the transaction writes. */
  readonly groups: readonly number[];
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

let commitsAtOnce: number;
let asked: Asked[];
let maintained: number;
let queue: CommitQueue;

beforeEach(() => {
  commitsAtOnce = 1;
  asked = [];
  maintained = 0;
  queue = new CommitQueue({
    get commitsAtOnce() {
      return commitsAtOnce;
    },
    commit: (writes) =>
      new Promise((resolve, reject) => {
        asked.push({ groups: writes.map(({ groupIdx }) => groupIdx), resolve, reject });
      }),
    maintain: () => void maintained++,
  });
});

const write = (groupIdx: number): GroupWrite[] => [{ groupIdx, records: [] }];
const groups = (): (readonly number[])[] => asked.map((each) => each.groups);
/** Lets microtasks and one round of the event loop run. */
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(() => setImmediate(resolve)));

test('a commit that comes alone starts in the same turn', async () => {
  for (const count of [1, 2]) {
    const committed = queue.add(write(count));
    await Promise.resolve();
    expect(asked).toHaveLength(count);
    asked.at(-1)?.resolve();
    await committed;
    await turn();
  }
});

test('commits of one turn form one transaction, and those that arrive meanwhile the next', async () => {
  const all = [queue.add(write(1)), queue.add(write(2))];
  await turn();
  all.push(queue.add(write(3)), queue.add(write(4)));
  await turn();
  expect(groups()).toEqual([[1, 2]]);
  asked[0]?.resolve();
  await turn();
  expect([groups(), maintained]).toEqual([
    [
      [1, 2],
      [3, 4],
    ],
    1,
  ]);
  asked[1]?.resolve();
  await Promise.all(all);
  await queue.idle();
});

test('with two transactions at once, the second starts immediately and the third when one has ended', async () => {
  commitsAtOnce = 2;
  const all: Promise<void>[] = [];
  for (const groupIdx of [1, 2, 3, 4]) {
    all.push(queue.add(write(groupIdx)));
    await turn();
  }
  expect(groups()).toEqual([[1], [2]]);
  asked[0]?.resolve();
  await turn();
  expect(groups()).toEqual([[1], [2], [3, 4]]);
  let isIdle = false;
  const idle = queue.idle().then(() => (isIdle = true));
  asked[1]?.resolve();
  await turn();
  expect(isIdle).toBe(false);
  asked[2]?.resolve();
  await idle;
  await Promise.all(all);
});

test('an idle queue calls the engine no more', async () => {
  commitsAtOnce = 2;
  const all = [queue.add(write(1))];
  await turn();
  all.push(queue.add(write(2)));
  await turn();
  // Both transactions end in one turn.
  for (const { resolve } of asked) resolve();
  await Promise.all(all);
  await queue.idle();
  const before = maintained;
  await turn();
  expect([before, maintained]).toEqual([2, 2]);
});

test('a repair runs alone and in order', async () => {
  commitsAtOnce = 2;
  const done: string[] = [];
  let end = (): void => {};
  const all = [queue.add(write(1))];
  await turn();
  all.push(
    queue.alone(
      () =>
        new Promise((resolve) => {
          done.push('repairing');
          end = resolve;
        }),
    ),
    queue.add(write(2)),
  );
  await turn();
  expect([groups(), done]).toEqual([[[1]], []]);
  asked[0]?.resolve();
  await turn();
  expect([groups(), done]).toEqual([[[1]], ['repairing']]);
  end();
  await turn();
  expect(groups()).toEqual([[1], [2]]);
  asked[1]?.resolve();
  await Promise.all(all);
});

test('a failure rejects all waiting commits, and `failure` reports it to later ones', async () => {
  const full = new GaiosError('STORAGE_FULL');
  const all = [queue.add(write(1))];
  await turn();
  all.push(queue.add(write(2)));
  const ends = Promise.allSettled(all);
  asked[0]?.reject(full);
  expect(await ends).toEqual([
    { status: 'rejected', reason: full },
    { status: 'rejected', reason: full },
  ]);
  expect(queue.failure).toBe(full);
  await queue.idle();
  expect(groups()).toEqual([[1]]);
});
