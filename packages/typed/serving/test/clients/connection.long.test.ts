import { expect, test } from '@jest/globals';
import { encodeValue } from '@gaios/codec';
import {
  CLIENT_FRAME_BYTES_MAX,
  decodeNodeFrame,
  encodeClientFrame,
  requestToWire,
} from '@gaios/proto/client';
import { SeededRandom } from '@gaios/testkit';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Buffers } from '../../../../services/src/clients/buffers.ts';
import { Journal, stateMachines, TOKEN, upTo } from '@gaios/test-harness/journal';

const start = (clients: TestClusterOptions['clients'] = {}) =>
  TestCluster.start({ voters: 1, stateMachines, clients });
const HELLO = encodeClientFrame({ hello: { versionMin: 1, versionMax: 1 } });
const target = { groupIdx: 0, smId: 1 };
const view = (id: number, name: string, argument: Uint8Array) =>
  requestToWire(id, { kind: 'view', ...target, name, argument }, 1_000);

/** Sends frames as they are, and keeps what comes back. */
const raw = (cluster: TestCluster, ...frames: Uint8Array[]) => {
  const heard = { frames: [] as ReturnType<typeof decodeNodeFrame>[], isClosed: false };
  const socket = cluster.clientNetwork.opener('raw')(cluster.clientNetwork.urlOf(1), {
    received: (frame) => void heard.frames.push(decodeNodeFrame(frame)),
    closed: () => void (heard.isClosed = true),
  });
  for (const frame of frames) socket.send(frame);
  return { heard, socket, answers: () => heard.frames.flatMap(({ answers }) => answers) };
};

test('accepts each listed token, and refuses others at once', async () => {
  const cluster = await start({ token: [TOKEN, `${TOKEN}-next\n`] });
  for (const token of [TOKEN, `${TOKEN}-next`]) await cluster.connect({ token });
  const startMs = cluster.clock.monotonicMs();
  await expect(cluster.connect()).rejects.toMatchObject({
    code: 'UNAUTHENTICATED',
    message: expect.stringContaining('needs a token'),
  });
  await expect(cluster.connect({ token: 'wrong' })).rejects.toThrow('the token is wrong');
  expect(cluster.clock.monotonicMs() - startMs).toBeLessThan(10);
});

test.each([
  ['upgrade the node', encodeClientFrame({ hello: { versionMin: 2, versionMax: 3 } })],
  ['must be a hello', encodeClientFrame({ ping: true })],
  ['cannot be read', HELLO.subarray(0, -1)],
  ['a frame may have', new Uint8Array(CLIENT_FRAME_BYTES_MAX + 1)],
  ['sent no hello', undefined],
])('refuses with "%s"', async (message, frame) => {
  const cluster = await start();
  let said = '';
  if (frame === undefined) {
    // The network in memory connects with the first frame.
    const listener = cluster.clientNetwork.listener(1);
    await cluster.stop(1);
    cluster.clientNetwork.listener = () => ({
      ...listener,
      listen: (accept) =>
        void accept(
          {
            send: (bytes) => (said = decodeNodeFrame(bytes).refusal.message),
            close() {},
            bufferedBytes: 0,
          },
          '',
        ),
    });
    await cluster.restart(1);
    await cluster.advance(5_000);
  } else {
    const { heard } = raw(cluster, frame);
    await cluster.until('it is closed', () => heard.isClosed, 10);
    said = heard.frames[0].refusal.message;
  }
  expect(said).toContain(message);
});

test('an asynchronous hook decides each call, and calls keep their order', async () => {
  const seen: unknown[] = [];
  const cluster: TestCluster = await start({
    token: TOKEN,
    authorize: async (call) => {
      const delayMs = call.name === 'zeros' ? Infinity : 50 - seen.push(call);
      await new Promise<void>((resolve) => void cluster.clock.setTimer(delayMs, resolve));
      if (call.name === 'mirror') throw new Error('a bug');
      return call.kind !== 'watch' && call.name !== 'echo';
    },
  });
  const journal = (await cluster.connect({ token: TOKEN, name: 'worker' })).machine(Journal);
  await cluster.complete(Promise.all(upTo(10).map((n) => journal.append(n))));
  expect(seen).toHaveLength(10);
  expect(seen[0]).toEqual({
    identity: { token: TOKEN, address: 'worker' },
    kind: 'command',
    ...target,
    name: 'append',
    argument: 0,
  });
  for (const call of [() => journal.echo(1), () => journal.mirror(1), () => journal.watch().next()])
    await expect(cluster.complete<unknown>(call())).rejects.toMatchObject({
      code: 'FORBIDDEN',
      outcome: 'not-executed',
      retryable: false,
    });
  await expect(cluster.complete(journal.zeros(1, { timeoutMs: 7_000 }))).rejects.toMatchObject({
    outcome: 'not-executed',
    retryable: true,
  });
  const [refused, next] = await cluster.complete(Promise.allSettled([journal.echo(1), journal.append(10)]));
  expect([refused.status, next]).toEqual(['rejected', { status: 'fulfilled', value: 11 }]);
  expect(await cluster.complete(journal.entries())).toEqual(upTo(11));
});

test('carries the largest arguments, and more calls and results than a connection may hold', async () => {
  const cluster = await start();
  const journal = (await cluster.connect()).machine(Journal);
  const large = new Uint8Array(1024 * 1024 - 5);
  const results = await cluster.complete(
    Promise.all([
      ...upTo(3).map(() => journal.echo(large)),
      ...upTo(20).map(() => journal.zeros(large.length)),
    ]),
  );
  expect(results.map((each) => (each as Uint8Array).length)).toEqual(upTo(23).map(() => large.length));
  expect(await cluster.complete(Promise.all(upTo(4_200).map((n) => journal.mirror(n))))).toEqual(upTo(4_200));
  await expect(journal.echo(new Uint8Array(1024 * 1024))).rejects.toMatchObject({ code: 'VALUE_TOO_LARGE' });
});

test('refuses a deep argument and too many watchers, and keeps the connection', async () => {
  const cluster = await start();
  const { cursor } = await cluster.complete(
    (async () => {
      const journal = cluster.node(1).machine(Journal);
      const watcher = journal.watch();
      await journal.append(1);
      return (await watcher.next()).value;
    })(),
  );
  const watchers = upTo(1_025).map((id) =>
    requestToWire(id + 1, { kind: 'events', ...target, after: cursor }, 1_000),
  );
  const requests = [view(0, 'mirror', new Uint8Array(100_000).fill(0x81)), ...watchers];
  const { answers, heard } = raw(cluster, HELLO, encodeClientFrame({ requests }));
  await cluster.advance(10);
  expect(
    answers()
      .map(({ failure }) => failure?.code)
      .toSorted(),
  ).toEqual(['OVERLOADED', 'VALUE_TOO_LARGE']);
  expect(heard.isClosed).toBe(false);
});

test('closes the fullest sockets when all together hold too much', () => {
  const buffers = new Buffers(100);
  const dropped: number[] = [];
  const holders = [30, 50, 10, 20].map((bytes) => ({
    bufferedBytes: bytes,
    drop: () => void dropped.push(bytes),
  }));
  for (const holder of holders) buffers.count(holder);
  expect(dropped).toEqual([50]);
  holders[0].bufferedBytes = 0;
  buffers.count({ bufferedBytes: 45, drop: () => void dropped.push(45) });
  expect(dropped).toEqual([50]);
});

test.each([1, 2])('mutated frames harm neither the node nor other clients (seed %i)', async (seed) => {
  const cluster = await start();
  const random = new SeededRandom(seed);
  const below = (bound: number) => Math.floor(random.next() * bound);
  const session = { gid: cluster.node(1).status().groups[0].gid, id: 'ab'.repeat(16) };
  const argument = encodeValue({ list: [1, 'two', new Map([[3n, new Uint8Array(4)]])] });
  const whole = encodeClientFrame({
    ping: true,
    requests: [
      view(1, 'mirror', argument),
      ...(
        [
          { kind: 'command', name: 'echo', argument, sequence: undefined },
          { kind: 'command', name: 'echo', argument, sequence: { session, number: 2, floor: 1 } },
          { kind: 'open' },
          { kind: 'close', session },
          { kind: 'events', after: undefined },
          { kind: 'groups', groups: 1 },
        ] as const
      ).map((request) => requestToWire(2, { ...request, ...target }, 100)),
    ],
  });
  const journal = (await cluster.connect()).machine(Journal);
  let refused = 0;
  for (const round of upTo(300)) {
    const frame = Uint8Array.from(whole.subarray(0, round % 8 === 0 ? below(whole.length) : undefined));
    for (const _ of upTo(1 + below(3))) frame[below(frame.length)] = below(256);
    const { heard, socket } = raw(cluster, HELLO, frame);
    expect(await cluster.complete(journal.append(round), 50)).toBe(round + 1);
    refused += heard.frames.filter(({ refusal }) => refusal).length;
    socket.close();
  }
  expect(refused).toBeGreaterThan(30);
  expect(refused).toBeLessThan(270);
  expect(cluster.node(1).status().groups[0].state).toBe('running');
});
