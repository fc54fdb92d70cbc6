/** `node.machine` at a node that does not run the group. */

import { setMaxListeners } from 'node:events';
import { afterEach, expect, test } from '@jest/globals';
import { decodePayload, encodePayload } from '@gaios/proto';
import { encodeValue } from '@gaios/codec';
import { TestCluster } from '@gaios/testkit/cluster';
import type { CallError, Handle } from '../../../../node/src/index.ts';
import { decodeError, decodeRequest, encodeError } from '../../../../services/src/machines/forward-codec.ts';
import { Queue } from '@gaios/test-harness/queue';
import { carryWholePayloads } from '@gaios/test-harness/whole-payloads';

let cluster: TestCluster;

afterEach(async () => {
  cluster.network.filter = undefined;
  cluster.heal();
  await cluster.close();
});

/** Group 1 runs on nodes 1 to 3. */
const start = async (voters = 4): Promise<Handle<Queue>> => {
  cluster = await TestCluster.start({ voters, stateMachines: () => [new Queue()] });
  await cluster.complete(cluster.node(4).createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  const queue = cluster.node(4).machine(Queue, { groupIdx: 1 });
  await cluster.complete(queue.add('first'));
  return queue;
};

const kindOf = (payload: Uint8Array): string | undefined => {
  const decoded = decodePayload(payload);
  return decoded.kind === 'forward' ? decoded.message.kind : undefined;
};

test('commands run once and in call order, and results, rejections and errors come back', async () => {
  const queue = await start();
  const ids = await cluster.complete(Promise.all(Array.from({ length: 100 }, (_, at) => queue.add(`${at}`))));
  expect(ids).toEqual(Array.from({ length: 100 }, (_, at) => at + 2));
  expect(await cluster.complete(queue.size())).toBe(101);
  expect(await cluster.complete(queue.finish(999))).toMatchObject({ code: 'NO_SUCH_JOB' });
  const here = cluster.node(1).machine(Queue, { groupIdx: 1 });
  const [far, near] = await cluster.complete(
    Promise.all([queue, here].map((each) => each.take(-1).catch((error: Error) => error))),
  );
  const { code, message, facts } = near as CallError;
  expect(far).toMatchObject({ code, message, facts, outcome: 'not-executed' });
  const unknown = cluster.node(4).machine(Queue, { groupIdx: 7 }).size();
  await expect(cluster.complete(unknown)).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
});

test('calls go to the leader once it is known', async () => {
  const queue = await start();
  for (const leader of [1, 2, 3]) {
    if (cluster.leaderOf(1)?.nodeId !== leader)
      await cluster.complete(cluster.leaderOf(1)!.transferMaster(1, leader));
    await cluster.complete(queue.size());
    const asked = new Set<number>();
    cluster.network.filter = ({ to, payload }) => kindOf(payload) !== 'ForwardedRequest' || !!asked.add(to);
    await cluster.complete(queue.add('job'));
    expect([...asked]).toEqual([leader]);
  }
});

test('a command whose answer is lost is repeated at another node, and runs once', async () => {
  const queue = await start();
  let answers = 0;
  cluster.network.filter = ({ payload }) => kindOf(payload) !== 'ForwardedAnswer' || answers++ > 0;
  expect(await cluster.complete(queue.add('second'))).toBe(2);
  expect([answers, await cluster.complete(queue.size())]).toEqual([2, 2]);
});

test('a command that the network delivers twice is taken once', async () => {
  const queue = await start();
  let answers = 0;
  cluster.network.filter = ({ payload }) => kindOf(payload) !== 'ForwardedAnswer' || ++answers > 0;
  cluster.network.setBehaviour({ duplicateRate: 1 });
  expect(await cluster.complete(queue.add('second'))).toBe(2);
  await cluster.advance(20);
  expect(answers).toBe(1);
});

test.each(['crash', 'stop'] as const)('calls survive the %s of the node that has them', async (how) => {
  const queue = await start();
  const added = Promise.all([queue.add('a'), queue.add('b')]);
  await cluster.advance(0.5);
  await cluster[how](cluster.leaderOf(1)!.nodeId);
  expect(await cluster.complete(added)).toEqual([2, 3]);
});

test('the outcome is unknown only if the command was sent', async () => {
  const queue = await start();
  cluster.network.filter = ({ payload }) => kindOf(payload) !== 'ForwardedAnswer';
  const late = cluster.complete(queue.add('late', { timeoutMs: 500 }));
  await expect(late).rejects.toMatchObject({ code: 'TIMEOUT', outcome: 'unknown' });
  const stop = new AbortController();
  const aborted = queue.add('aborted', { signal: stop.signal }).catch((error: unknown) => error);
  await cluster.advance(300);
  stop.abort();
  expect(await aborted).toMatchObject({ code: 'ABORTED', outcome: 'unknown' });
  cluster.partition([[1, 2, 3], [4]]);
  await cluster.advance(100);
  const alone = cluster.complete(queue.add('alone', { timeoutMs: 500 }));
  await expect(alone).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    outcome: 'not-executed',
    retryable: true,
  });
});

test('a node that closes ends the calls that wait for others', async () => {
  const queue = await start();
  cluster.network.filter = ({ payload }) => kindOf(payload) !== 'ForwardedAnswer';
  const added = queue.add('job', { timeoutMs: 50_000 }).catch((error: unknown) => error);
  await cluster.stop(4);
  expect(await added).toMatchObject({ code: 'CLOSED', outcome: 'unknown' });
});

test('calls and watchers follow a group that moves, also onto their node and off it', async () => {
  await start(5);
  const stop = new AbortController();
  const watching = [1, 4].map(async (nodeId) => {
    const ids: number[] = [];
    const queue = cluster.node(nodeId).machine(Queue, { groupIdx: 1 });
    for await (const { event } of queue.watch({ signal: stop.signal })) ids.push(event.id);
    return ids;
  });
  await cluster.advance(100);
  const finished: number[] = [];
  const moved = new AbortController();
  const working = (async () => {
    for (let turn = 0; !moved.signal.aborted; turn++) {
      const queue = cluster.node(turn % 2 === 0 ? 1 : 4).machine(Queue, { groupIdx: 1 });
      const id = await queue.add('job');
      expect(await queue.finish(id)).toBeUndefined();
      finished.push(id);
      await new Promise<void>((resolve) => void cluster.clock.setTimer(10, resolve));
    }
  })();
  const moveTo = async (from: number, nodeId: number): Promise<void> => {
    const target = [{ nodeId, address: cluster.addressOf(nodeId), role: 'voter' as const }];
    await cluster.complete(cluster.node(from).changeMembership(1, target));
    await cluster.advance(300);
  };
  await moveTo(1, 4);
  await moveTo(4, 5);
  moved.abort();
  await cluster.complete(working);
  await cluster.advance(100);
  stop.abort();
  expect(finished).toEqual(finished.map((_, at) => at + 2));
  expect(finished.length).toBeGreaterThan(20);
  expect(await cluster.complete(Promise.all(watching))).toEqual([finished, finished]);
  expect(cluster.node(4).status().groups).toHaveLength(1);
});

test('no more than 32 MiB wait for other nodes', async () => {
  const queue = await start();
  const body = 'x'.repeat(1_000_000);
  let sent = 0;
  carryWholePayloads(cluster.network);
  cluster.network.filter = ({ payload }) => payload.length < body.length || sent++ < 0;
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  const added = Array.from({ length: 36 }, () =>
    queue.add(body, { signal: stop.signal }).catch((error) => error),
  );
  await cluster.advance(100);
  stop.abort();
  const outcomes = (await Promise.all(added)).map(({ outcome }) => outcome);
  expect(sent).toBe(33);
  expect(outcomes).toEqual([...Array(33).fill('unknown'), ...Array(3).fill('not-executed')]);
});

test('what is no request is refused, and any error can be sent', async () => {
  cluster = await TestCluster.start({ voters: 1 });
  const target = { groupIdx: 1, smId: 1 };
  for (const wrong of [
    null,
    7,
    { kind: 'constructor', ...target },
    { kind: 'view', ...target, name: 'size' },
  ])
    expect(() => decodeRequest(encodeValue(wrong))).toThrow('does not understand the request');
  expect(decodeError(encodeError(Object.create(null))).message).toBe('an error without a message');
  const message = { kind: 'ForwardedRequest', id: 1, timeoutMs: 1, body: new Uint8Array(3 << 20) } as const;
  expect(() => decodePayload(encodePayload({ kind: 'forward', message }))).toThrow('more than 2097152');
});
