/** Readers as real processes: they serve, and whatever ends them or their node leaves no process and no lock. */

import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { builtProgram } from '../../../test/support/built-program.ts';
import { connect } from '../../typed/client/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { readerStarter } from '@gaios/serving/internal';

// Readers run the build, because they would take three times as long to start from the sources.
const READER = fileURLToPath(new URL('../../typed/plugin/dist/reader-main.js', import.meta.url));
jest.unstable_mockModule('../../typed/plugin/src/readers.ts', () => ({
  findReader: () => readerStarter([READER]),
}));
const { Node } = await import('../src/index.ts');
const { closeAll, closesLater, runAlone } = await import('@gaios/test-harness/alone');
const { Reports } = await import('./reports.ts');

jest.setTimeout(180_000);
const timeoutMs = 120_000;
const NODE_PROGRAM = await builtProgram(new URL('reports-node.ts', import.meta.url));

let folder: string;
/** The file in which views tell their processes. */
let told: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-readers-'));
  told = join(folder, 'pids');
  closesLater(() => {
    for (const pid of pids().filter(isAlive)) process.kill(pid, 'SIGKILL');
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });
});
afterEach(closeAll);

const pids = (): number[] =>
  existsSync(told) ? readFileSync(told, 'utf8').split('\n').slice(0, -1).map(Number) : [];

const nthPid = async (count: number): Promise<number> => {
  await until(`run ${count} of the view has begun`, () => pids().length >= count);
  return pids()[count - 1];
};

/** An orphan stays a zombie where nobody reaps it. A zombie keeps its locks until its last thread has ended. */
const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    const isEnded = /^State:\s+Z[^]*^Threads:\s+1$/m;
    return !existsSync('/proc/self') || !isEnded.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
};

const gone = (pid: number): Promise<void> => until(`process ${pid} has ended`, () => !isAlive(pid));

const databaseIn = (dataDir: string): string =>
  join(
    dataDir,
    readdirSync(dataDir, { recursive: true }).find((name) => /state-\d+\.db$/.test(name)),
  );

/** It succeeds only if no other process has the database open, or its lock file locked. */
const expectNoLocks = (dataDir: string): void => {
  const script = `for (const path of process.argv.slice(1))
    new (require('better-sqlite3'))(path, { timeout: 0 }).exec('PRAGMA locking_mode = exclusive; BEGIN EXCLUSIVE');`;
  const paths = [databaseIn(dataDir), join(databaseIn(dataDir), '../lock')];
  const cwd = fileURLToPath(new URL('../../typed/sm-sqlite', import.meta.url));
  expect(() => execFileSync(process.execPath, ['-e', script, ...paths], { cwd })).not.toThrow();
};

const start = async () => {
  const dataDir = join(folder, 'data');
  const node = await runAlone({ machines: new URL('reports.ts', import.meta.url), dataDir, timeoutMs });
  const reports = node.machine(Reports);
  await reports.sell(1);
  const walBytes = (): number => statSync(`${databaseIn(dataDir)}-wal`).size;
  return { node, reports, dataDir, walBytes };
};

const startProcess = async (nodeId: number, nodes: unknown) => {
  const dataDir = join(folder, `data-${nodeId}`);
  const clients = { address: '127.0.0.1:0', allowAnonymous: true };
  const options = { nodeId, nodes, dataDir, clients, synchronous: 'off', secret: 'x'.repeat(32) };
  const child = fork(NODE_PROGRAM, [JSON.stringify(options)], {
    execArgv: [],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const exited = once(child, 'exit');
  const kill = async (): Promise<void> => void (child.kill('SIGKILL'), await exited);
  closesLater(kill);
  const [url] = await once(child, 'message');
  return { url, pid: child.pid, dataDir, kill };
};

const connectTo = async (...nodes: { url: string }[]) => {
  const client = await connect(
    nodes.map(({ url }) => url),
    { timeoutMs },
  );
  closesLater(() => client.close());
  return client.machine(Reports);
};

test('views run in readers beside commands, see every finished command, and answer as on the node', async () => {
  const { node, reports, dataDir } = await start();
  const report = reports.held(told);
  const first = await nthPid(1);
  for (let each = 0; each < 50; each++) {
    const count = await reports.sell(1);
    expect(await reports.count()).toMatchObject({ count });
  }
  writeFileSync(`${told}.go`, '');
  expect(await report).toBe(1);

  const caller = { subject: 'ann' };
  expect(await node.machine(Reports, { caller }).refuses()).toMatchObject({ code: 'NO', details: caller });
  const error = await reports.writes().catch((thrown) => thrown);
  expect(error).toMatchObject({
    code: 'MACHINE_QUERY_FAILED',
    message: expect.stringContaining('not read-only'),
  });
  expect(error.cause.stack).toContain('reports.ts');

  // Of a burst of slow calls, only the first holds the node.
  const burst = await Promise.all([60, 60, 0, 0, 0, 0].map((ms) => reports.undeclared(ms)));
  expect(burst.map((pid) => pid === process.pid)).toEqual([true, false, false, false, false, false]);
  const readers = new Set([first, ...burst.slice(1)]);
  expect(readers.size).toBe(2);

  await node.close();
  expect([...readers].filter(isAlive)).toEqual([]);
  expectNoLocks(dataDir);
});

test('a purge ends a reader, whose view then runs again', async () => {
  const { node, reports } = await start();
  const report = reports.held(told);
  const first = await nthPid(1);
  await reports.sell(1);
  const purged = node.purge();
  await gone(first);
  writeFileSync(`${told}.go`, '');
  expect([await purged, await report]).toEqual([{ nodeIds: [1] }, 2]);
});

test('a reader of a follower sees every command that the leader has answered', async () => {
  const nodes = await localAddresses([1, 2, 3]);
  const common = {
    nodes,
    timeoutMs,
    secret: 'x'.repeat(32),
    machines: new URL('reports.ts', import.meta.url),
  };
  // So the follower learns of a command only when it asks.
  const tuning = { announceDelayMs: 50 };
  const running = await Promise.all(
    nodes.map(({ nodeId }) =>
      Node.run({ nodeId, dataDir: join(folder, `data-${nodeId}`), tuning, ...common }),
    ),
  );
  closesLater(async () => void (await Promise.all(running.map((node) => node.close()))));
  await running[0].machine(Reports).sell(1);
  const isLeader = (node): boolean => node.status().groups[0].leader === node.nodeId;
  const [follower, , leader] = running.toSorted((a, b) => Number(isLeader(a)) - Number(isLeader(b)));
  for (let each = 0; each < 30; each++) {
    const count = await leader.machine(Reports).sell(1);
    const seen = await follower.machine(Reports).count();
    expect([seen.count, seen.pid === process.pid]).toEqual([count, false]);
  }
});

test('a reader that is killed leaves no process and no lock, whoever kills it', async () => {
  const { node, reports, dataDir, walBytes } = await start();
  // A pin empties the write-ahead log only if no reader holds a snapshot.
  const expectNoSnapshot = async (): Promise<void> => {
    await reports.sell(1_000_000);
    await node.checkpoint(0);
    expect(walBytes()).toBeLessThan(1_000_000);
  };

  const { pid } = await reports.count();
  await expect(reports.endless(told, { timeoutMs: 3_000 })).rejects.toMatchObject({ code: 'TIMEOUT' });
  expect(pids()).toEqual([pid]);
  await gone(pid);
  await expectNoSnapshot();

  const twice = reports.endless(told).catch((error) => error);
  for (const run of [2, 3]) process.kill(await nthPid(run), 'SIGKILL');
  expect(await twice).toMatchObject({ code: 'MACHINE_QUERY_FAILED', facts: { reason: 'READER_DIED' } });
  await expectNoSnapshot();

  const last = reports.endless(told).catch((error) => error);
  await nthPid(4);
  await node.close();
  expect(await last).toMatchObject({ code: 'CLOSED' });
  expect(pids().filter(isAlive)).toEqual([]);
  expectNoLocks(dataDir);
});

test('at the limit of the write-ahead log a reader is killed, and its view is repeated', async () => {
  const { reports, walBytes } = await start();
  const report = reports.held(told);
  const first = await nthPid(1);
  let count = 0;
  while (walBytes() <= 8_000_000) count = await reports.sell(1_000_000);
  await nthPid(2);
  expect([isAlive(first), walBytes()]).toEqual([false, 0]);
  writeFileSync(`${told}.go`, '');
  expect(await report).toBe(count);
});

test('checkpoints and backups succeed while readers run all the time', async () => {
  const { node, reports } = await start();
  const report = reports.held(told);
  await nthPid(1);
  const load = { isOver: false, views: 0 };
  const loading = (async () => {
    for (; !load.isOver; load.views++) {
      const count = await reports.sell(1);
      expect((await reports.count()).count).toBeGreaterThanOrEqual(count);
    }
  })();
  for (let round = 0; round < 3; round++) {
    const { views } = load;
    await until('another view has run', () => load.views > views);
    await node.checkpoint(0);
    await node.backup({ to: join(folder, `backup-${round}`) });
    const copy = readdirSync(join(folder, `backup-${round}`), { recursive: true });
    expect(copy).toContainEqual(expect.stringMatching(/state\.db/));
  }
  load.isOver = true;
  await loading;
  writeFileSync(`${told}.go`, '');
  expect([await report, pids().length]).toEqual([1, 1]);
});

test('after kill -9 of a node, its readers die, also within an endless statement, and it starts again', async () => {
  const nodes = await localAddresses([1]);
  const first = await startProcess(1, nodes);
  const reports = await connectTo(first);
  await reports.sell(1);
  const controller = new AbortController();
  const report = reports.endless(told, { signal: controller.signal }).catch((error) => error.code);
  const readers = [await nthPid(1), (await reports.count()).pid];
  expect(new Set([first.pid, ...readers]).size).toBe(3);
  await first.kill();
  controller.abort();
  expect(await report).toBe('ABORTED');
  await Promise.all(readers.map(gone));
  expectNoLocks(first.dataDir);
  const again = await connectTo(await startProcess(1, nodes));
  expect(await again.count()).toMatchObject({ count: 1 });
});

test('a view that blocks its node for good is sent again to a reader, and the other two nodes serve on', async () => {
  const addresses = await localAddresses([1, 2, 3]);
  const nodes = await Promise.all([1, 2, 3].map((nodeId) => startProcess(nodeId, addresses)));
  const [shop, analyst] = [await connectTo(...nodes), await connectTo(...nodes)];
  await shop.sell(1);
  const controller = new AbortController();
  const report = analyst.undeclaredEndless(told, { signal: controller.signal }).catch((error) => error.code);
  await nthPid(2);
  for (let count = 2; count <= 20; count++) expect(await shop.sell(1)).toBe(count);
  expect(pids().filter((pid) => nodes.some((node) => node.pid === pid))).toEqual([pids()[0]]);
  controller.abort();
  expect(await report).toBe('ABORTED');
});
