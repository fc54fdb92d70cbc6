import { expect, test } from '@jest/globals';
import { FairQueue, LANES, type Lane } from './fair-queue.ts';

/** Each subject has so many jobs of so many ms, which come back for ever. Returns the time that each got within 10 s. */
const timesOf = (subjects: Record<string, { jobs: number; ms: number; laterMs?: number; lane?: Lane }>) => {
  let [nowMs, dueMs] = [0, Infinity];
  const queue = new FairQueue(0.2, {
    clock: { monotonicMs: () => nowMs },
    deadlines: { set: (_, atMs) => void (dueMs = atMs) },
  });
  const used: Record<string, number> = {};
  for (const [subject, { jobs, ms, laterMs = 0, lane }] of Object.entries(subjects)) {
    const run = (): number => {
      nowMs += ms;
      used[subject] = (used[subject] ?? 0) + ms + laterMs;
      queue.add({ subject, run }, lane);
      return laterMs;
    };
    for (let count = 0; count < jobs; count++) queue.add({ subject, run }, lane);
  }
  while (nowMs < 10_000) {
    nowMs = Math.max(nowMs, dueMs);
    queue.onDue();
  }
  return Object.values(used).map((ms) => Math.round(ms / 100) * 100);
};

test('jobs take no more than the share, however many there are', () => {
  expect(timesOf({ ann: { jobs: 10_000, ms: 0.5 } })).toEqual([2_000]);
});

test('subjects get equal parts of it, whether their jobs are many, slow, or cost later', () => {
  const subjects = {
    many: { jobs: 5_000, ms: 0.5 },
    slow: { jobs: 1, ms: 40 },
    modest: { jobs: 1, ms: 0.5 },
    later: { jobs: 10, ms: 0.45, laterMs: 0.05 },
  };
  expect(timesOf(subjects)).toEqual([500, 500, 500, 500]);
});

test('the sweep keeps a quarter of the share, and strong hints borrow only once', () => {
  const subjects = Object.entries(LANES).map(([name, lane]) => [name, { jobs: 100, ms: 0.5, lane }]);
  expect(timesOf(Object.fromEntries(subjects))).toEqual([1_300, 300, 500]);
});

test('a strong hint need not wait for the pause after a long job, but the sweep must', () => {
  let [nowMs, dueMs] = [0, Infinity];
  const queue = new FairQueue(0.2, {
    clock: { monotonicMs: () => nowMs },
    deadlines: { set: (_, atMs) => void (dueMs = atMs) },
  });
  const job = { subject: 'ann', run: () => ((nowMs += 50), 0) };
  queue.add(job);
  queue.add(job);
  queue.onDue();
  expect(dueMs).toBe(250);
  queue.add(job, LANES.strong);
  expect((nowMs = dueMs)).toBe(54);
  queue.onDue();
  expect(dueMs).toBe(500);
});
