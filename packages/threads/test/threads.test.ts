/** State machines on worker threads, under a real node. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { traitsOf } from '../../engine/src/api/machine-results.ts';
import { HashedMachine } from '../../engine/src/audits/hashed-machine.ts';
import { ThreadMachine } from '../src/thread-machine.ts';
import { SqliteStateMachine } from '../../typed/sm-sqlite/src/index.ts';
import { freePort } from '../../../test/support/ports.ts';
import { Node, SMCtx, type NodeOptions } from '../../node/src/engine.ts';

const threadIds = () =>
  (process.report.getReport() as { workers: { header: { threadId: number } }[] }).workers.map(
    ({ header }) => header.threadId,
  );
/** Other test files may have left threads in this process. */
const earlierThreads = threadIds();

const module = new URL('thread-machines.ts', import.meta.url);
const [MEMORY, STORED] = [1, 2];
const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
const port = await freePort();
const logged: { message: string; error?: Error }[] = [];
afterAll(() => rmSync(root, { recursive: true, force: true }));

const run = (threads: NodeOptions['threads'], name = 'data') =>
  Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${port}` }],
    dataDir: join(root, name),
    groupCount: 3,
    timeoutMs: 60_000,
    threads,
    logger: { log: (_level, message, facts) => logged.push({ message, ...facts }) },
    tuning: { holdLogCount: 0, cleanSettleMs: 0, checkpointKeep: 1, executeSilenceMs: 60_000 },
  });

describe('a node with two threads', () => {
  let node: Node;
  beforeAll(async () => void (node = await run({ module, count: 2, options: { size: 1 } })), 120_000);
  afterAll(() => node.close());

  const propose = async (groupIdx: number, command: string, smId: number | SMCtx = MEMORY) =>
    (await node.propose(groupIdx, Buffer.from(command), smId)).result;
  const read = async (groupIdx: number, query: unknown = 'count', smId = MEMORY) =>
    (await node.read(groupIdx, smId, query)).result;
  const counts = () =>
    Promise.all(
      [0, 1, 2].flatMap((groupIdx) => [MEMORY, STORED].map((smId) => read(groupIdx, 'count', smId))),
    );
  const recovered = async () => {
    for (;;) {
      const found = await counts().catch(() => undefined);
      if (found !== undefined) return found as number[];
      await sleep(50);
    }
  };

  test('the status names the classes on the threads', () => {
    expect(node.status().groups[0]?.stateMachines).toEqual([
      { smId: MEMORY, name: 'Memory' },
      { smId: STORED, name: 'Stored' },
    ]);
  });

  test('a machine that blocks its thread delays no group on the other', async () => {
    const [zero, one, two] = await Promise.all([0, 1, 2].map((groupIdx) => read(groupIdx, 'thread')));
    expect([zero === two, zero === one, zero === 0]).toEqual([true, false, false]);
    const blocked = propose(0, `wait ${join(root, 'go')}`);
    expect(await propose(1, 'add')).toBe(1);
    await node.propose(2, Buffer.from('for no machine'), 0);
    writeFileSync(join(root, 'go'), '');
    expect(await blocked).toBe(1);
  });

  test('an SMCtx gets the changes to its copy, and one that cannot be copied is left out', async () => {
    const socket = new (class Socket {
      port = 1;
    })();
    const ctx = { socket };
    expect(await propose(1, 'add', new SMCtx(MEMORY, ctx))).toBe(2);
    expect(ctx).toEqual({ socket, before: 1 });
    expect(ctx.socket).toBe(socket);
    expect(await propose(1, 'add', new SMCtx(MEMORY, { done: () => {} }))).toBe(3);
    expect(logged.map(({ message }) => message)).toContainEqual(expect.stringContaining('without its SMCtx'));
  });

  test('an operation that throws within a batch repeats none before it', async () => {
    const values = ['add', 'add', 'throw', 'add'].map((command) => Buffer.from(command));
    expect((await node.batchPropose(1, values, MEMORY)).map(({ result }) => result)).toEqual([4, 5, 6, 7]);
  });

  test('only plain data crosses, and an error keeps its stack', async () => {
    await expect(propose(1, 'function')).rejects.toMatchObject({ code: 'RESULT_LOST', outcome: 'executed' });
    expect(await read(1)).toBe(8);
    expect(String(await read(1, 'bytes'))).toBe('text');
    await expect(read(1, () => {})).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    await expect(read(1, 'fail')).rejects.toMatchObject({
      name: 'RangeError',
      code: 7,
      cause: { message: 'why' },
      stack: expect.stringContaining('thread-machines.ts'),
    });
  });

  test('what is too deep for the main thread fails only its own call', async () => {
    const [deep, next] = await Promise.allSettled([propose(1, 'deep'), propose(1, 'add')]);
    expect([deep, next]).toMatchObject([{ reason: { code: 'RESULT_LOST' } }, { value: 10 }]);
    for (const query of ['deep', 'deep error'])
      await expect(read(1, query)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  test('a class gets the options and the kind of its group', async () => {
    await node.createGroup({ groupIdx: 5, members: [1], kind: 'special' });
    await propose(5, 'add');
    expect(await read(5, 'given')).toEqual(['special', { size: 1 }, true]);
  });

  test('the groups of a thread that ends recover from checkpoint and log', async () => {
    for (const groupIdx of [0, 2]) for (const smId of [MEMORY, STORED]) await propose(groupIdx, 'add', smId);
    await node.checkpoint(0);
    while (node.getMinChosenInstanceId(0) === 1) await sleep(20);
    for (const smId of [MEMORY, STORED]) await propose(0, 'add', smId);
    const [before, other] = [await counts(), await read(1, 'thread')];
    await read(0, 'crash');
    while (!logged.some(({ message }) => message.includes('a thread has ended'))) await sleep(20);
    expect(await recovered()).toEqual(before);
    expect(logged.find(({ message }) => message.includes('a thread has ended'))?.error?.cause).toMatchObject({
      stack: expect.stringContaining('thread-machines.ts'),
    });

    const values = ['add', `exit ${join(root, 'exited')}`].map((command) => Buffer.from(command));
    await node.batchPropose(0, values, MEMORY).catch(() => {});
    expect(await recovered()).toEqual(before.with(0, (before[0] as number) + 2));
    expect(await read(1, 'thread')).toBe(other);
  }, 120_000);

  test('a destroyed group is removed, and close() closes the stores and ends the threads', async () => {
    await node.destroyGroup(2);
    while (existsSync(join(root, 'data/machines/2-0/group-2-sm-2'))) await sleep(20);
    await node.close();
    expect(existsSync(join(root, 'data/machines/1-0/group-1-sm-2/store/data.closed'))).toBe(true);
    expect(threadIds().filter((each) => !earlierThreads.includes(each))).toEqual([]);
  });
});

test('a module without a machine, or a wrong count, fails the start', async () => {
  writeFileSync(join(root, 'empty.mjs'), 'export const nothing = 1;');
  await expect(run({ module: join(root, 'empty.mjs') }, 'other')).rejects.toThrow(
    'must export a subclass of StateMachine',
  );
  await expect(run({ module, count: 0 }, 'other')).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
}, 120_000);

test.each([
  ['syntax.mjs', 'export class {{', /syntax\.mjs": .* a syntax error/],
  [
    'no-id.mjs',
    'class StateMachine {} export class Base extends StateMachine {}',
    /exports Base, which has no smId/,
  ],
])(
  'the error names what is wrong with %s',
  async (name, text, message) => {
    writeFileSync(join(root, name), text);
    await expect(run({ module: join(root, name) }, 'other')).rejects.toThrow(message);
  },
  120_000,
);

test('TestCluster runs the same module without threads', async () => {
  const cluster = await TestCluster.start({ threads: { module } });
  await cluster.complete(cluster.node(1).propose(0, Buffer.from('add'), STORED));
  await cluster.complete(cluster.node(1).checkpoint(0));
  const node = await cluster.restart(2);
  expect((await cluster.complete(node.read(0, STORED, 'count'))).result).toBe(1);
  expect((await cluster.complete(node.read(0, MEMORY, 'thread'))).result).toBe(0);
  await cluster.complete(node.propose(0, Uint8Array.of(1), MEMORY));
  expect((await cluster.complete(node.read(0, MEMORY, 'given'))).result).toEqual(['', undefined, true]);
  await cluster.close();
});

test('TestCluster frees the databases of that module when a node crashes or stops', async () => {
  const threads = { module: new URL('rows-machine.ts', import.meta.url) };
  const cluster = await TestCluster.start({ discover: true, threads });
  const add = async () => (await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1))).result;
  expect(await add()).toBe(1);
  await cluster.restart(1);
  expect(await add()).toBe(2);
  await cluster.rollOut({ keepDisks: true });
  expect(await add()).toBe(3);
  await cluster.close();
}, 60_000);

test('the snapshot methods of a machine on a thread are told the version', async () => {
  const node = await run({ module: new URL('told-machine.ts', import.meta.url), count: 1 }, 'told');
  await node.propose(0, Uint8Array.of(), 1);
  await node.checkpoint(0);
  await node.close();
  const again = await run({ module: new URL('told-machine.ts', import.meta.url), count: 1 }, 'told');
  const { result } = await again.read(0, 1);
  await again.close();
  expect(result).toEqual([3, 3]);
}, 120_000);

test('databases on threads are compared only if they have had equally many migrations', () => {
  const schemeOf = (...migrations: string[]) => {
    const machine = new (class extends SqliteStateMachine {
      smId = 1;
      migrations = migrations;
      apply() {}
    })({ directory: join(root, 'never opened') });
    const shape = { smId: 1, methods: [], version: 1, traits: traitsOf(machine) };
    return new HashedMachine(new ThreadMachine({ shape } as never), { groupIdx: 0, onFailure: () => {} })
      .scheme;
  };
  expect(schemeOf('a table')).toBe(schemeOf('a table'));
  expect(schemeOf('a table')).not.toBe(schemeOf('a table', 'an index'));
});

test('a machine on a thread refuses values, and is told the versions also when it is rebuilt', async () => {
  const ofVersion = (version: number) =>
    run(
      { module: new URL(`versioned-machine.ts?version=${version}`, import.meta.url), count: 1 },
      'versions',
    );
  const first = await ofVersion(1);
  await first.propose(0, Uint8Array.of(), 1);
  await first.close();
  const node = await ofVersion(2);
  try {
    await expect(node.propose(0, Uint8Array.of(1), 1)).rejects.toThrow(
      'has refused the value: it is not empty',
    );
    await node.propose(0, Uint8Array.of(), 1, { minVersion: 2 });
    await expect(node.read(0, 1, 'exit')).rejects.toThrow(/thread/);
    let read;
    while (read === undefined) read = await node.read(0, 1).catch(() => sleep(50));
    expect(read.result).toEqual([1, 2, 2]);
  } finally {
    await node.close();
  }
}, 120_000);
