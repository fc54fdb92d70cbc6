/** Each caller gets the result of its own proposals, whatever order the calls end in. */

import { beforeEach, describe, expect, test } from '@jest/globals';
import { EventEmitter } from 'eventemitter3';
import { VirtualClock } from '@gaios/testkit';
import { SMCtx } from '@gaios/sm-base';
import type { ProposalRequest } from '@gaios/core';
import type { EngineEvents, ProposeOptions } from '../api/types.ts';
import { ByteBudget } from '../util/byte-budget.ts';
import { Uncopyable } from '../util/plain-copy.ts';
import { Deadlines } from '../util/deadlines.ts';
import { ValueSources } from '../links/value-sources.ts';
import { ProposalAligner } from './proposal-aligner.ts';
import { Proposals } from './proposals.ts';
import { Telemetry } from '../api/telemetry.ts';

const limits = {
  timeoutMs: 1_000,
  maxPending: 1_000,
  pendingBytesMax: 1e6,
  maxWaitingForRoom: 0,
  batchDelayMs: 0,
  proposeWaitTimeThresholdMs: 0,
  overloadIntervalMs: 250,
  windowInstances: 64,
  batchCount: 1_000,
  batchBytes: 512 * 1024,
};

let clock: VirtualClock;
let proposals: Proposals;
let nextSeq: number;
let group: { groupIdx: number };
/** How many proposals the replica has got in each of its calls. */
let units: number[];
let fate: 'sent' | 'never-sent';
/** The results and error codes of the calls that have ended, by first seq. */
let ends: Map<number, unknown>;

beforeEach(() => {
  clock = new VirtualClock();
  nextSeq = 1;
  units = [];
  fate = 'sent';
  ends = new Map();
  const driver = {
    begin: () => {},
    get nowMs() {
      return clock.monotonicMs();
    },
  };
  const replica = {
    propose(requests: readonly ProposalRequest[]) {
      units.push(requests.length);
      nextSeq += requests.length;
      return nextSeq - requests.length;
    },
    giveUp: () => fate,
  };
  group = {
    groupIdx: 0,
    executor: { executedUpTo: 0, availableUpTo: 0 },
    leadership: { isKnown: true },
    whyNoLeader: {
      code: 'NO_QUORUM',
      detail: 'no leader',
      facts: { isFounded: true, down: [], unbound: [], silent: [] },
    },
    stall: undefined,
  };
  const telemetry = new Telemetry(new EventEmitter<EngineEvents>(), clock);
  const deadlines = new Deadlines(clock);
  proposals = new Proposals({
    aligner: new ProposalAligner({ clock, deadlines, tuning: { announceDelayMs: 5 }, ioMs: () => 0 }),
    links: { toVoters: () => [], whenDelivered: () => {} },
    budget: new ByteBudget(1e6),
    valueSources: new ValueSources(1_000),
    markDirty: () => {},
    group,
    replica,
    driver,
    limits,
    deadlines,
    telemetry,
    clock,
  });
});

const request = { smId: 1, payload: Uint8Array.of(1) };

/** Returns the first seq. */
const start = (size = 1, options: ProposeOptions = {}, contexts: readonly SMCtx[] = []): number => {
  const seq = nextSeq;
  const requests = Array.from({ length: size }, () => request);
  const call = { requests, contexts, single: size === 1, options };
  proposals.start(call).then(
    (result) => ends.set(seq, result),
    (error: { code: string }) => ends.set(seq, error.code),
  );
  proposals.release();
  return seq;
};
const execute = (seq: number, result: unknown = `r${seq}`): void => proposals.executed(seq, seq, 0, result);
const own = (seq: number): object => ({ instanceId: seq, batchIndex: 0, result: `r${seq}` });
const settled = (): Promise<void> => clock.advance(0);
const waiting = (): number[] => proposals.waiting().map(([seq]) => seq);

describe('proposals', () => {
  test('each end with their own result, and a batch with all of its results', async () => {
    const [one, several, last] = [start(), start(3), start()];
    expect([one, several, last, proposals.pending]).toEqual([1, 2, 5, 5]);
    for (const seq of [1, 2, 4]) execute(seq);
    execute(4, 'again');
    await settled();
    expect([ends, waiting(), proposals.pending, proposals.calls]).toEqual([
      new Map([[1, own(1)]]),
      [3, 5],
      2,
      2,
    ]);
    for (const seq of [3, 5, 3, 9]) execute(seq);
    await settled();
    expect([ends.get(2), ends.get(5)]).toEqual([[own(2), own(3), own(4)], own(5)]);
    expect([waiting(), proposals.pending, proposals.calls]).toEqual([[], 0, 0]);
  });

  test('that time out in the middle do not affect the others', async () => {
    start();
    start(2, { timeoutMs: 10 });
    start();
    execute(2);
    await clock.advance(20);
    expect([ends, waiting(), proposals.pending, proposals.calls]).toEqual([
      new Map([[2, 'TIMEOUT']]),
      [1, 4],
      2,
      2,
    ]);
    for (const seq of [1, 2, 3, 4]) execute(seq);
    await settled();
    expect([ends.get(1), ends.get(2), ends.get(4)]).toEqual([own(1), 'TIMEOUT', own(4)]);
    expect([proposals.pending, proposals.calls]).toEqual([0, 0]);
  });

  test('end by the thousand behind one that waits for long', async () => {
    start(1, { timeoutMs: 100_000 });
    for (let round = 0; round < 100; round++) {
      for (let i = 0; i < 50; i++) start(1, { timeoutMs: 5 });
      await clock.advance(10);
      // The log has room again.
      execute(nextSeq - 1);
    }
    const late = start();
    expect([waiting(), proposals.pending, proposals.calls, ends.size]).toEqual([[1, late], 2, 2, 5_000]);
    execute(1);
    execute(late);
    await settled();
    expect([ends.get(1), ends.get(late)]).toEqual([own(1), own(late)]);
  });

  test('give access to the proposer’s own object as long as the call waits', async () => {
    const contexts = [new SMCtx(1), new SMCtx(1)];
    start();
    start(2, {}, contexts);
    expect([1, 2, 3, 4].map((seq) => proposals.contextOf(seq))).toEqual([undefined, ...contexts, undefined]);
    execute(2);
    expect([contexts[0]?.result, proposals.contextOf(2), proposals.contextOf(3)]).toEqual([
      'r2',
      undefined,
      contexts[1],
    ]);
    proposals.skipped(3, 'unbound');
    await settled();
    expect([ends.get(2), proposals.contextOf(3), proposals.pending]).toEqual(['NOT_A_MEMBER', undefined, 1]);
  });

  test('all end together, except those that have ended before', async () => {
    for (let i = 0; i < 3; i++) start();
    execute(2);
    proposals.endAll('CLOSED');
    await settled();
    expect(ends).toEqual(
      new Map<number, unknown>([
        [2, own(2)],
        [1, 'CLOSED'],
        [3, 'CLOSED'],
      ]),
    );
    expect([proposals.pending, proposals.calls]).toEqual([0, 0]);
  });
});

test.each([
  [0, 'sent', 'not-executed'],
  [1, 'sent', 'unknown'],
  [1, 'never-sent', 'not-executed'],
] as const)(
  'a disk has left group %d, and its proposal was %s: the outcome is %s',
  async (groupIdx, was, outcome) => {
    [group.groupIdx, fate] = [groupIdx, was];
    const call = proposals.start({ requests: [request], contexts: [], single: true, options: {} });
    proposals.release();
    proposals.skipped(1, 'unbound');
    await expect(call).rejects.toMatchObject({ code: 'NOT_A_MEMBER', outcome });
  },
);

describe('the plain calls of one turn', () => {
  const call = (options: ProposeOptions = {}, contexts: readonly SMCtx[] = [], payload = request.payload) =>
    proposals
      .start({ requests: [{ smId: 1, payload }], contexts, single: true, options })
      .catch((error: unknown) => error);

  test('go to the replica together, and each gets its own outcome', async () => {
    const context = new SMCtx(1);
    const calls = [call(), call(), call({}, [context]), call(), call()];
    expect([units, proposals.pending, proposals.calls]).toEqual([[], 5, 5]);
    proposals.release();
    expect([units, proposals.contextOf(2), proposals.contextOf(3)]).toEqual([[5], undefined, context]);
    execute(1);
    proposals.skipped(2, 'reused');
    execute(3);
    execute(4, Object.assign(Object.create(Uncopyable.prototype), { detail: 'a function', facts: {} }));
    expect([waiting(), proposals.pending, proposals.calls]).toEqual([[5], 1, 1]);
    execute(5);
    const [reused, lost] = [{ code: 'REQUEST_ID_REUSED' }, { code: 'RESULT_LOST' }];
    expect(await Promise.all(calls)).toMatchObject([own(1), reused, own(3), lost, own(5)]);
    expect([context.result, proposals.pending, proposals.calls]).toEqual(['r3', 0, 0]);
  });

  test('keep their order among calls with a signal or another timeout, which go alone', () => {
    const { signal } = new AbortController();
    for (const options of [{}, {}, { signal }, {}, { timeoutMs: 5 }, {}, {}, {}]) void call(options);
    proposals.release();
    expect(units).toEqual([2, 1, 1, 1, 3]);
  });

  test('time out with an error for each, except those that were executed', async () => {
    const calls = [call(), call(), call()];
    proposals.release();
    execute(1);
    await clock.advance(limits.timeoutMs + 1);
    const [first, second, third] = await Promise.all(calls);
    const timeout = { code: 'TIMEOUT', outcome: 'unknown' };
    expect([first, second, third]).toMatchObject([own(1), timeout, timeout]);
    expect([second === third, proposals.pending, proposals.calls]).toEqual([false, 0, 0]);
  });

  test('are not executed if the node closes before the turn ends', async () => {
    const calls = [call(), call()];
    proposals.endAll('CLOSED');
    proposals.release();
    const closed = { code: 'CLOSED', outcome: 'not-executed' };
    expect(await Promise.all(calls)).toMatchObject([closed, closed]);
    expect([units, proposals.pending, proposals.calls]).toEqual([[], 0, 0]);
  });

  test('are refused at the same bound as calls that come alone', async () => {
    const payload = new Uint8Array(10_000 - 48);
    const calls = Array.from({ length: 103 }, () => call({}, [], payload));
    expect(proposals.pending).toBe(100);
    for (const refused of calls.slice(100)) expect(await refused).toMatchObject({ code: 'OVERLOADED' });
  });
});
