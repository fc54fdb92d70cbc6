import { beforeEach, describe, expect, test } from '@jest/globals';
import { EventEmitter } from 'eventemitter3';
import { VirtualClock } from '@gaios/testkit';
import type { Consistency, EngineEvents, ReadResult } from '../api/types.ts';
import { bounded, session } from '../api/consistency.ts';
import { Deadlines } from '../util/deadlines.ts';
import type { Query } from '../execution/queries/queries.ts';
import { Reads } from './reads.ts';
import { Telemetry } from '../api/telemetry.ts';

const limits = {
  timeoutMs: 1_000,
  maxPendingReads: 100,
  readRetryMs: 10,
  readRoundsMax: 2,
  maxClockDriftPpm: 10_000,
};

let clock: VirtualClock;
let reads: Reads;
/** How long the computer has slept, ms. */
let sleptMs: number;
/** Ids of the read indexes that were requested. */
let asked: number[];
/** The number of pending reads at each call of `arrived`. */
let arrivals: number[];
let executor: { executedUpTo: number };
let view: { historyId: number; leader: number; role: 'leader' };
/** How many turns the reads have asked for. */
let wakes: number;
/** The index that the lease gives; 0: there is no lease. */
let leased: number;

beforeEach(() => {
  clock = new VirtualClock();
  sleptMs = 0;
  asked = [];
  arrivals = [];
  wakes = 0;
  leased = 0;
  executor = { executedUpTo: 5 };
  view = { historyId: 7, leader: 1, role: 'leader' };
  const group = {
    groupIdx: 0,
    view,
    executor,
    leadership: { isKnown: true },
    whyNoLeader: {
      code: 'NO_QUORUM',
      detail: 'no leader',
      facts: { isFounded: true, down: [], unbound: [], silent: [] },
    },
    membership: { hasLeft: false },
    query: (query: Query): void => query.answer(executor.executedUpTo, 'state'),
    wake: () => void wakes++,
  };
  const replica = {
    read: () => asked.push(asked.length + 1),
    cancelRead: () => {},
    campaign: () => {},
    leaseIndex: () => leased,
  };
  const leaseClock = {
    arrived: () => void arrivals.push(reads.pending),
    moment: () => ({ nowMs: clock.monotonicMs(), uptimeMs: clock.monotonicMs() + sleptMs }),
    reading: () => clock.monotonicMs(),
  };
  const liveness = { leaseReading: () => clock.monotonicMs() };
  const telemetry = new Telemetry(new EventEmitter<EngineEvents>(), clock);
  reads = new Reads({
    group,
    replica,
    clock,
    leaseClock,
    liveness,
    leaseReads: true,
    limits,
    deadlines: new Deadlines(clock),
    telemetry,
  });
});

const read = (consistency: Consistency): Promise<ReadResult> => {
  const answer = reads.start({ smId: 1, query: '', options: { consistency } });
  reads.flush();
  return answer;
};

/** Answers the last request for an index, after some time. */
const answerAfter = async (ms: number): Promise<void> => {
  await clock.advance(ms);
  reads.verdict(asked.length, 5);
};

describe('linearizable reads at a leader with a lease', () => {
  test('need no round, but wait until what is chosen is executed', async () => {
    leased = 6;
    const answer = read('linearizable');
    expect([asked, reads.pending]).toEqual([[], 1]);
    executor.executedUpTo = 6;
    reads.executed(6);
    await expect(answer).resolves.toEqual({ instanceId: 6, result: 'state' });
  });

  test('ask for an index once the lease is gone, while bounded reads still use the last one', async () => {
    leased = 5;
    await read('linearizable');
    leased = 0;
    void read(bounded(100));
    expect([asked, reads.pending]).toEqual([[], 0]);
    void read('linearizable');
    expect([asked, reads.pending]).toEqual([[1], 1]);
  });
});

test('rounds that overlap are spread over the time that the last one took', async () => {
  void read('linearizable');
  await answerAfter(100);
  void read('linearizable');
  await clock.advance(49);
  void read('linearizable');
  expect(asked).toEqual([1, 2]);
  wakes = 0;
  await clock.advance(1);
  expect(wakes).toBe(1);
  reads.flush();
  expect(asked).toEqual([1, 2, 3]);
});

describe('bounded reads', () => {
  test('share an index by the age of the request, not of the answer, with a margin for a slow clock', async () => {
    const first = read(bounded(100));
    await answerAfter(60);
    await first;
    await clock.advance(39);
    await expect(read(bounded(100))).resolves.toEqual({ instanceId: 5, result: 'state' });
    expect(asked).toEqual([1]);
    // By a clock that may be 1 % slow, 99.5 ms may be more than 100 ms.
    await clock.advance(0.5);
    const second = read(bounded(100));
    expect(asked).toEqual([1, 2]);
    await answerAfter(1);
    await expect(second).resolves.toMatchObject({ instanceId: 5 });
  });

  test('request a new index after a sleep, which the monotonic clock does not count', async () => {
    const first = read(bounded(10_000));
    await answerAfter(1);
    await first;
    sleptMs = 20_000;
    const second = read(bounded(10_000));
    expect(asked).toEqual([1, 2]);
    await answerAfter(1);
    await second;
    // An index that was requested after the sleep is shared again. The coarse steps of the uptime do not count as a
    // sleep.
    sleptMs += 10;
    await read(bounded(10_000));
    expect(asked).toEqual([1, 2]);
  });

  test('wait until the shared index is executed here', async () => {
    const first = read(bounded(100));
    executor.executedUpTo = 4;
    await answerAfter(1);
    let done = false;
    const second = read(bounded(100)).then(() => (done = true));
    await clock.settle();
    expect(done).toBe(false);
    executor.executedUpTo = 5;
    reads.executed(5);
    await Promise.all([first, second]);
    expect(asked).toEqual([1]);
  });
});

test('a session at instance 0 waits on a node that does not know the bootstrap of the group yet', async () => {
  executor.executedUpTo = 0;
  view.historyId = 0;
  const answer = read(session(7, 0, 0));
  await clock.advance(5);
  executor.executedUpTo = 1;
  view.historyId = 7;
  reads.executed(1);
  expect(await answer).toEqual({ instanceId: 1, result: 'state' });
});

test.each<Consistency>(['linearizable', 'lease', bounded(100)])(
  'a read at level %j calls `arrived` before it does anything else',
  async (level) => {
    const answer = read(level).catch(() => undefined);
    expect(arrivals).toEqual([0]);
    await answerAfter(1);
    await answer;
  },
);

test('when all reads of a round have been aborted, those that waited for room ask at once', async () => {
  const caller = new AbortController();
  const { signal } = caller;
  const aborted: Promise<ReadResult>[] = [];
  while (aborted.length < limits.readRoundsMax) {
    aborted.push(reads.start({ smId: 1, query: '', options: { signal } }));
    reads.flush();
    await clock.advance(1);
  }
  const last = read('linearizable');
  expect(asked).toEqual([1, 2]);
  const before = wakes;
  caller.abort();
  await Promise.allSettled(aborted);
  expect(wakes).toBeGreaterThan(before);
  reads.flush();
  expect(asked).toEqual([1, 2, 3]);
  await answerAfter(1);
  await expect(last).resolves.toMatchObject({ instanceId: 5 });
});
