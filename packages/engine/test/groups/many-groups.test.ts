/** A node keeps the callers of many groups in step, and no group has to wait long for another. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import type { Node } from '../../../node/src/index.ts';
import { ProposalAligner } from '../../src/requests/proposal-aligner.ts';
import { COUNTER, Counter, text } from '@gaios/test-harness/machines';

const GROUPS = [0, 1, 2, 3, 4, 5, 6, 7];
/** A group that takes no part in the rounds. */
const OTHER = 8;

class Slow extends Counter {
  delayMs = 0;

  override execute(value, context) {
    if (this.delayMs === 0) return super.execute(value, context);
    return new Promise<number>((resolve) =>
      cluster.clock.setTimer(this.delayMs, () => resolve(super.execute(value, context))),
    );
  }
}

let cluster: TestCluster;
let node: Node;
/** The machines of node 1, which leads all groups. */
let machines: Slow[];
afterEach(() => cluster.close());

const link = (ms: number) => cluster.network.setBehaviour({ delayMs: [ms, ms] });
const propose = (groupIdx: number, value = 'x', options = {}) =>
  node.propose(groupIdx, text(value), COUNTER, options);
const round = (groups = GROUPS) => Promise.all(groups.map((groupIdx) => propose(groupIdx)));

/** A round takes 4 ms. One has ended already, so the node knows that rounds are quick. */
const start = async (tuning = {}, { linkMs = 2, diskMs = 0 } = {}): Promise<void> => {
  machines = [];
  cluster = new TestCluster({
    groupCount: OTHER + 1,
    diskMs: [diskMs, diskMs],
    stateMachines: (groupIdx, nodeId) => [nodeId === 1 ? (machines[groupIdx] = new Slow()) : new Counter()],
    node: { balanceMasters: false, tuning },
  });
  link(linkMs);
  await cluster.startAll();
  await cluster.waitForLeaders();
  await cluster.advance(2_000);
  for (const groupIdx of [...GROUPS, OTHER]) await lead(groupIdx, 1);
  node = cluster.node(1);
  await cluster.advance(2_000);
  await cluster.complete(round([...GROUPS, OTHER]));
};

const lead = async (groupIdx: number, nodeId: number): Promise<void> => {
  const leader = cluster.leaderOf(groupIdx)!;
  if (leader.nodeId !== nodeId) await cluster.complete(leader.transferMaster(groupIdx, nodeId));
};

/** Begins a round, and makes a call 1 ms later. Returns how long the call took. */
const lateCallMs = async ({ groups = GROUPS, meanwhile = () => {} } = {}): Promise<number> => {
  round(groups).catch(() => {});
  await cluster.advance(1);
  const startMs = cluster.clock.monotonicMs();
  const ended = propose(OTHER).then(() => cluster.clock.monotonicMs() - startMs);
  meanwhile();
  const ms = await cluster.complete(ended);
  await cluster.advance(200);
  return ms;
};

test('callers that began at different times end up in the same rounds', async () => {
  await start();
  const lastMs = new Set<number>();
  const caller = async (groupIdx: number, untilMs: number): Promise<void> => {
    while (cluster.clock.monotonicMs() < untilMs) await propose(groupIdx);
    lastMs.add(cluster.clock.monotonicMs());
  };
  const untilMs = cluster.clock.monotonicMs() + 50;
  const callers = [];
  for (let wave = 0; wave < 3; wave++) {
    callers.push(...GROUPS.map((groupIdx) => caller(groupIdx, untilMs)));
    await cluster.advance(1);
  }
  await cluster.complete(Promise.all(callers));
  expect(lastMs.size).toBe(1);
});

test('a call waits for the round of eight groups, and not for that of seven', async () => {
  await start();
  expect(await lateCallMs()).toBe(3 + 4);
  expect(await lateCallMs({ groups: GROUPS.slice(1) })).toBe(4);
});

test('nothing waits after flush, or with an announceDelayMs of 0', async () => {
  await start();
  expect(await lateCallMs({ meanwhile: () => node.flush() })).toBe(4);
  await cluster.close();
  await start({ announceDelayMs: 0 });
  expect(await lateCallMs()).toBe(4);
});

test('a slow state machine does not hold up other groups', async () => {
  await start();
  machines[3].delayMs = 100;
  expect(await lateCallMs()).toBe(3 + 4);
});

test('when the network gets slow, one round is awaited for 10 ms, and the next not at all', async () => {
  await start();
  link(15);
  expect([await lateCallMs(), await lateCallMs()]).toEqual([9 + 30, 30]);
  link(2);
  expect([await lateCallMs(), await lateCallMs()]).toEqual([4, 3 + 4]);
});

/** Like `lateCallMs`, but the turn in which the round begins takes 2 ms of CPU time. */
const afterLongTurnMs = async (): Promise<number> => {
  const { clock } = cluster;
  const endMs = clock.monotonicMs() + 2;
  const first = round();
  const nowMs = clock.monotonicMs.bind(clock);
  const busy = jest.spyOn(clock, 'monotonicMs').mockImplementation(() => Math.max(nowMs(), endMs));
  await cluster.advance(2);
  busy.mockRestore();
  const ms = await cluster.complete(propose(OTHER).then(() => clock.monotonicMs() - endMs));
  await cluster.complete(first);
  await cluster.advance(200);
  return ms;
};

test('after a long turn, a call waits for a round that takes more than 10 ms', async () => {
  await start();
  // To the node, this looks like busy peers, since it has seen that the network is fast.
  link(15);
  expect([await afterLongTurnMs(), await afterLongTurnMs()]).toEqual([28 + 30, 28 + 30]);
});

test('after a long turn, no call waits for a slow network', async () => {
  await start({}, { linkMs: 15 });
  expect([await afterLongTurnMs(), await afterLongTurnMs()]).toEqual([30, 30]);
});

test('after a long turn, no call waits for a slow disk', async () => {
  await start({}, { diskMs: 26 });
  const wait = jest.spyOn(ProposalAligner.prototype, 'wait');
  await afterLongTurnMs();
  await afterLongTurnMs();
  expect(wait).not.toHaveBeenCalled();
  wait.mockRestore();
});

test('a group whose leader is gone is awaited once, for five times as long as the others took', async () => {
  await start();
  await lead(3, 3);
  await cluster.advance(2_000);
  cluster.partition([[1, 2], [3]], { silent: true });
  expect([await lateCallMs(), await lateCallMs()]).toEqual([5 * 4 - 1 + 4, 4]);
});

test('calls that wait keep their order, and those that are given up never run', async () => {
  await start();
  const first = round();
  await cluster.advance(1);
  const abort = new AbortController();
  const calls = [
    propose(OTHER, 'a'),
    propose(OTHER, 'aborted', { signal: abort.signal }),
    propose(OTHER, 'late', { timeoutMs: 1 }),
    propose(OTHER, 'b'),
    first.then(() => propose(OTHER, 'c')),
  ];
  abort.abort();
  const ends = await cluster.complete(Promise.allSettled(calls));
  expect(ends.filter(({ status }) => status === 'rejected').map(({ reason }) => reason)).toMatchObject([
    { code: 'ABORTED', outcome: 'not-executed' },
    { code: 'TIMEOUT', outcome: 'not-executed' },
  ]);
  expect(machines[OTHER].log).toEqual(['x', 'a', 'b', 'c']);
});

test('a later handover does not overtake a call with ifMasterVersion, and that call overtakes no other', async () => {
  await start();
  const first = round();
  await cluster.advance(1);
  const ifMasterVersion = node.getMasterWithVersion(OTHER).version;
  const calls = [propose(OTHER, 'held'), propose(OTHER, 'fenced', { ifMasterVersion })];
  await cluster.advance(1);
  await cluster.complete(Promise.all([first, ...calls, node.transferMaster(OTHER, 2)]));
  expect(machines[OTHER].log).toEqual(['x', 'held', 'fenced']);
});

test('groups with a batchDelayMs neither wait nor are awaited', async () => {
  await start();
  node.setBatchDelayMs(OTHER, 2);
  expect(await lateCallMs()).toBe(2 + 4);
  node.setBatchDelayMs(OTHER, 0);
  node.setBatchDelayMs(3, 2);
  expect(await lateCallMs()).toBe(4);
});

test('calls that wait count as pending', async () => {
  await start({ maxPending: 2 });
  const first = round();
  await cluster.advance(1);
  const held = [propose(OTHER, 'a'), propose(OTHER, 'b')];
  await expect(propose(OTHER, 'refused')).rejects.toMatchObject({ code: 'OVERLOADED' });
  await cluster.complete(Promise.all([first, ...held, propose(OTHER, 'c', { waitForRoom: true })]));
  expect(machines[OTHER].log).toEqual(['x', 'a', 'b', 'c']);
});

test('a node that closes completes the calls that wait', async () => {
  await start();
  const first = round();
  await cluster.advance(1);
  const held = propose(OTHER, 'held');
  await cluster.complete(Promise.all([first, held, node.close()]));
  expect(machines[OTHER].log).toEqual(['x', 'held']);
});
