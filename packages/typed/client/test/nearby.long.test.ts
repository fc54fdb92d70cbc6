/** Reads below `linearizable`: which replica answers them, and that a handle never goes back. */

import { afterEach, expect, test } from '@jest/globals';
import { decodeClientFrame } from '@gaios/proto/client';
import { SeededRandom } from '@gaios/testkit';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Seen } from '../../../handles/src/seen.ts';
import { session, StateMachine, StrictMachine } from '../../../node/src/index.ts';
import { bounded, connect } from '../src/index.ts';

class Counter extends StrictMachine {
  static readonly smId = 1;
  override state = { count: 0 };
  add = this.command(() => {
    this.emit(++this.state.count);
    return this.state.count;
  });
  count = this.view(() => this.state.count);
}

const LOCAL = { consistency: 'local' } as const;
const FAR_MS = 50;

let cluster: TestCluster;
afterEach(() => cluster?.close());

/** The client is far from all nodes but `near`, which is a follower. It is given only the leader's address. */
const start = async (options: TestClusterOptions = {}) => {
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()], clients: {}, ...options });
  await cluster.advance(1_000);
  const { clock, clientNetwork } = cluster;
  const leader = cluster.leaderOf(0);
  const near = cluster.nodes.find((node) => node !== leader).nodeId;
  const open = clientNetwork.opener('client');
  const openSocket = (url, { received, closed }) => {
    const delayMs = url.startsWith(clientNetwork.urlOf(near)) ? 0 : FAR_MS;
    return open(url, { received: (frame) => void clock.setTimer(delayMs, () => received(frame)), closed });
  };
  const ports = { clock, random: new SeededRandom(1), openSocket };
  const client = await cluster.complete(connect(clientNetwork.urlOf(leader.nodeId), { ports }));
  const counter = client.machine(Counter);
  await cluster.complete(counter.add());
  // The first read dials and measures the other nodes.
  await cluster.complete(counter.count(LOCAL));
  await cluster.advance(300);
  const asked: number[] = [];
  clientNetwork.observe = ({ nodeId, to, frame }) =>
    void (to === 'node' && decodeClientFrame(frame).requests.length > 0 && asked.push(nodeId));
  const cutOff = () =>
    cluster.partition([[near], cluster.nodeIds.filter((each) => each !== near)], { silent: true });
  return { leader, near, counter, asked, cutOff };
};

test('the nearest replica answers the cheaper levels, and the leader all else', async () => {
  const { leader, near, counter, asked } = await start();
  for (const consistency of ['local', bounded(500), 'lease', undefined] as const)
    expect(await cluster.complete(counter.count({ consistency }))).toBe(1);
  expect(await cluster.complete(counter.add())).toBe(2);
  expect(asked).toEqual([near, near, leader.nodeId, leader.nodeId, leader.nodeId]);
});

test('a replica that is cut off lacks the commands of others, but only as far as the level allows', async () => {
  const { leader, counter, cutOff } = await start();
  cutOff();
  await cluster.complete(leader.machine(Counter).add());
  expect(await cluster.complete(counter.count(LOCAL))).toBe(1);
  await cluster.advance(200);
  expect(await cluster.complete(counter.count({ consistency: bounded(100) }))).toBe(2);
});

test.each([
  ['written', (counter) => counter.add()],
  ['read', (counter, other) => other.add().then(() => counter.count())],
  ['seen in a live view', (counter, other) => other.add().then(() => counter.live('count').next())],
  [
    'seen as an event',
    async (counter, other) => {
      const event = counter.watch().next();
      await counter.count();
      await other.add();
      await event;
    },
  ],
])('another replica answers if the nearest lacks what the handle has %s', async (_, see) => {
  const { leader, near, counter, asked, cutOff } = await start();
  cutOff();
  await cluster.complete(see(counter, leader.machine(Counter)));
  expect(await cluster.complete(counter.count(LOCAL))).toBe(2);
  expect(asked).toContain(near);
});

test('a `session` names a position that the handle has not seen itself', async () => {
  const { leader, counter, cutOff } = await start();
  cutOff();
  await cluster.complete(leader.machine(Counter).add());
  const [{ gid, executedUpTo }] = leader.status().groups;
  expect(await cluster.complete(counter.count({ consistency: session(gid, 0, executedUpTo) }))).toBe(2);
});

test('a local read needs no quorum, in a client and on a node', async () => {
  const { near, counter } = await start();
  for (const nodeId of cluster.nodeIds) if (nodeId !== near) cluster.crash(nodeId);
  await cluster.advance(10_000);
  for (const handle of [counter, cluster.node(near).machine(Counter)])
    expect(await cluster.complete(handle.count(LOCAL))).toBe(1);
});

test('a node without the group asks its nearest member', async () => {
  cluster = await TestCluster.start({ voters: 4, groupCount: 2, stateMachines: () => [new Counter()] });
  await cluster.complete(cluster.node(1).removeMember(1, 4));
  await cluster.advance(3_000);
  const near = [1, 2, 3].find((nodeId) => nodeId !== cluster.leaderOf(1).nodeId);
  for (const far of [1, 2, 3])
    if (far !== near) cluster.network.setLink(far, 4, { delayMs: [FAR_MS, FAR_MS] });
  const counter = cluster.node(4).machine(Counter, { groupIdx: 1 });
  await cluster.complete(counter.add());
  await cluster.advance(1_000);
  const beganMs = cluster.clock.monotonicMs();
  expect(await cluster.complete(counter.count(LOCAL))).toBe(1);
  expect(cluster.clock.monotonicMs() - beganMs).toBeLessThan(FAR_MS);
});

test('a level that is misspelt, or given to a command, is refused', async () => {
  const { counter } = await start();
  for (const call of [
    counter.add(LOCAL),
    counter.count({ consistency: 'stale' as never }),
    counter.count({ consistency: bounded(-1) }),
  ])
    await expect(call).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', outcome: 'not-executed' });
});

test('after an answer without a position, or from another history, a linearizable read comes first', () => {
  const seen = new Seen();
  seen.note({ gid: 5, instanceId: 9 });
  const early = seen.unplaced;
  seen.note(undefined);
  seen.note({ gid: 5, instanceId: 10 }, early);
  expect(seen.nearby('local', 0)).toBeUndefined();
  seen.note({ gid: 5, instanceId: 12 }, seen.unplaced);
  seen.note({ gid: 5, instanceId: 11 });
  expect(seen.nearby('local', 0)).toEqual({ gid: 5, instanceId: 12, staleMs: Infinity });
  seen.note({ gid: 6, instanceId: 3 });
  expect(seen.nearby('local', 0)).toBeUndefined();
});

test('a replica whose machine lags passes on the reads that would wait for it', async () => {
  let slow = 0;
  const stateMachines = (_, nodeId) => {
    let count = 0;
    const execute = async () => {
      if (nodeId === slow) await new Promise((resolve) => cluster.clock.setTimer(300, resolve));
      return ++count;
    };
    return [new Counter(), { smId: 2, execute, query: () => count, getCheckpointInstanceId: () => 0 }];
  };
  const { leader, near } = await start({ stateMachines });
  slow = near;
  for (let count = 0; count < 50; count++) {
    void leader.propose(0, Uint8Array.of(1), 2);
    await cluster.advance(100);
  }
  const read = (consistency) =>
    cluster.complete(cluster.node(near).stateMachine(2).read(0, { consistency, timeoutMs: 500 }));
  expect(await read('local')).toBeLessThan(25);
  expect(await read(bounded(100))).toBe(50);
  expect(await read('local')).toBe(50);
});

const timeoutSignal = (ms) => {
  const own = new AbortController();
  cluster.clock.setTimer(ms, () => own.abort(new DOMException('too late', 'TimeoutError')));
  return own.signal;
};

test.each([
  ['timeout', () => ({ timeoutMs: 300 })],
  ['signal', () => ({ signal: timeoutSignal(300) })],
])(
  'after the %s of a read at a replica whose store hangs, the next read goes to another',
  async (_, limit) => {
    const storeOf = (nodeId) =>
      new (class extends StateMachine {
        smId = 2;
        execute([hanging]) {
          return new Promise((resolve) => cluster.clock.setTimer(hanging === nodeId ? 3_000 : 0, resolve));
        }
      })();
    const { leader, near, counter } = await start({
      stateMachines: (_group, nodeId) => [new Counter(), storeOf(nodeId)],
    });
    await cluster.complete(leader.propose(0, Uint8Array.of(near), 2));
    await cluster.advance(200);
    const read = () => cluster.complete(counter.count({ ...LOCAL, ...limit() }).catch(() => 'failed'));
    expect([await read(), await read()]).toEqual(['failed', 1]);
  },
);

test.each([
  ['timeout', () => ({ timeoutMs: FAR_MS / 2 }), ['failed', 1, 1, 1]],
  ['signal', () => ({ signal: timeoutSignal(FAR_MS / 2) }), ['failed', 'failed', 'failed', 1]],
])('after the %s of a read, the nearest replica is not left for slower ones', async (_, limit, expected) => {
  const { counter } = await start();
  const read = () => cluster.complete(counter.count({ ...LOCAL, ...limit() }).catch(() => 'failed'));
  const { delayMs } = cluster.clientNetwork;
  cluster.clientNetwork.delayMs = [FAR_MS / 2, FAR_MS / 2];
  const first = await read();
  cluster.clientNetwork.delayMs = delayMs;
  await cluster.advance(FAR_MS);
  expect([first, await read(), await read(), await read()]).toEqual(expected);
});
