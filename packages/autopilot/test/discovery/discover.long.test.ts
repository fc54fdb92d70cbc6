/** The option `discover` over real sockets and folders. */

import { spawnSync } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { SqliteStateMachine } from '../../../typed/sm-sqlite/src/index.ts';
import { SqliteLogStorage } from '../../../storage-sqlite/src/index.ts';
import { Node } from '../../../node/src/index.ts';
import { freePorts } from '../../../../test/support/ports.ts';
import { Authority } from '@gaios/test-harness/certificates';
import { checkStart } from '../../../node/src/start/check-start.ts';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { serveSrv } from './dns-server.ts';
import { until } from '@gaios/test-harness/sockets';

afterEach(closeAll);

class List extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE list (position INTEGER PRIMARY KEY) STRICT'];

  apply(database) {
    return database.run('INSERT INTO list DEFAULT VALUES').lastInsertRowid;
  }
}

const prepare = async (count, common = {}) => {
  const scratch = mkdtempSync(join(tmpdir(), 'gaios-discover-'));
  closesLater(() => rmSync(scratch, { recursive: true, force: true }));
  const port = await freePorts(count);
  const discover = Array.from({ length: count }, (_, at) => `127.0.0.1:${port + at}`);
  const run = async (name, more = {}) => {
    const dataDir = join(scratch, name);
    const list = new List({ directory: join(dataDir, 'machines') });
    closesLater(() => list.close());
    const node = await Node.run({
      discover,
      dataDir,
      replicas: 1,
      synchronous: 'off',
      tuning: { silentAfterMs: 1_000 },
      logger: { log: () => {} },
      stateMachines: () => [list],
      ...common,
      ...more,
    });
    closesLater(() => node.close());
    return { node, close: () => node.close().then(() => list.close()) };
  };
  return { scratch, discover, run };
};

const append = async ({ node }) => (await node.propose(0, Uint8Array.of(1), 1)).result;

test('nodes with one certificate form a cluster, and a folder that is set aside joins anew', async () => {
  const tls = new Authority().node(0, ['IP:127.0.0.1']);
  const { scratch, discover, run } = await prepare(2, { tls });
  const first = await run('a', { discover: discover.slice(0, 1) });
  const second = await run('b');
  expect([await append(first), await append(second)]).toEqual([1, 2]);
  await second.node.checkpoint(0);
  await second.close();
  const dataDir = join(scratch, 'b');
  const storage = await SqliteLogStorage.open({ dataDir, nodeId: 2, synchronous: 'off' });
  storage.setAside('the cluster has replaced its node');
  await storage.close();

  const third = await run('b');
  expect(third.node.status().nodeId).toBe(3);
  expect(await append(third)).toBe(3);
  const aside = readdirSync(dataDir).find((name) => name.startsWith('set-aside'));
  expect(readdirSync(join(dataDir, aside, 'checkpoints'))).toEqual(['0']);
}, 60_000);

test('a purge deletes the databases that a returned node has of groups that it no longer runs', async () => {
  const { scratch, discover, run } = await prepare(2);
  const listsIn = (name) => ({
    stateMachines: () => [new List({ directory: join(scratch, name, 'lists') })],
  });
  const { node } = await run('a', { discover: discover.slice(0, 1), ...listsIn('a') });
  const second = await run('b');
  await second.close();
  await node.removeMember(0, 2);
  const dataDir = join(scratch, 'b');
  const storage = await SqliteLogStorage.open({ dataDir, nodeId: 2, synchronous: 'off' });
  storage.setAside('the cluster has replaced its node');
  await storage.close();
  await node.createGroup({ groupIdx: 1, kind: '', members: [{ nodeId: 1, address: discover[0] }] });
  await node.propose(1, Uint8Array.of(1), 1);
  // One is where the program keeps it, and one where a release would.
  for (const to of ['lists/group-1-sm-1', 'machines/1-1/group-1-sm-2-set-aside-1'])
    cpSync(join(scratch, 'a/lists/group-1-sm-1'), join(dataDir, to), { recursive: true });
  await node.destroyGroup(1);

  await run('b', listsIn('b'));
  const left = () => readdirSync(dataDir, { recursive: true }).filter((path) => /group-1-[^/]*$/.test(path));
  expect(left()).toHaveLength(2);
  await node.purge();
  expect(left()).toEqual([]);
}, 90_000);

test('a second process on an empty folder fails before it joins, and a failed start frees the folder', async () => {
  const { run } = await prepare(1);
  const tls = new Authority().node(1);
  await expect(run('a', { tls })).rejects.toThrow('cannot stand for a new node');
  const [first, second] = await Promise.allSettled([run('a'), run('a')]);
  expect([first.status, second.reason.code]).toEqual(['fulfilled', 'STORAGE_LOCKED']);
}, 60_000);

test('after SIGTERM, a start that waits for its cluster frees its folder, and does not reject at once', async () => {
  const { discover, run } = await prepare(2);
  let outcome = 'pending';
  const stays = () => {};
  process.on('SIGTERM', stays);
  closesLater(() => void process.off('SIGTERM', stays));
  const warnings = [];
  const logger = { log: (_level, message) => warnings.push(message) };
  run('a', { replicas: 3, logger }).then(
    () => (outcome = 'resolved'),
    () => (outcome = 'rejected'),
  );
  await until('the wait', () => warnings.includes('this node waits for its cluster'));
  process.emit('SIGTERM');
  // The process itself leaves the nodes' listener out of its count during the hand-over.
  await until('the clean-up', () => EventEmitter.prototype.listenerCount.call(process, 'SIGTERM') === 1);
  expect(await append(await run('a', { discover: discover.slice(0, 1) }))).toBe(1);
  expect(outcome).toBe('pending');
}, 60_000);

test.each([
  ['once the listener has finished its work', 'undefined'],
  ['also if a pool keeps the process alive until then', 'setInterval(() => {}, 1_000)'],
])(
  'such a start rejects %s',
  async (_, pool) => {
    const { discover } = await prepare(2);
    const dataDir = mkdtempSync(join(tmpdir(), 'gaios-discover-'));
    closesLater(() => rmSync(dataDir, { recursive: true, force: true }));
    const program = `
    import { Node } from '${new URL('../../../node/dist/index.js', import.meta.url).href}';
    process.on('SIGTERM', () => setTimeout(() => console.log('finished'), 1_000));
    const pool = ${pool};
    const starting = Node.run(${JSON.stringify({ discover, dataDir })});
    process.kill(process.pid, 'SIGTERM');
    await starting.catch((error) => console.log(error.code));
    clearInterval(pool);`;
    const { stdout, status } = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
      encoding: 'utf8',
      timeout: 50_000,
    });
    expect([stdout, status]).toEqual(['finished\nABORTED\n', 0]);
  },
  60_000,
);

test('an empty node says why the cluster refuses it', async () => {
  const { discover, run } = await prepare(2, { secret: 'the secret of this cluster' });
  await run('a', { discover: discover.slice(0, 1) });
  const reasons = [];
  const logger = { log: (_level, _message, { reason }) => reasons.push(reason) };
  const secret = 'the secret of another cluster';
  const waiting = run('b', {
    discover: () => (reasons.length === 0 ? discover : discover.slice(1)),
    address: discover[1],
    secret,
    logger,
  });
  await until('it says why', () => reasons.length > 0);
  expect(reasons[0]).toMatch('the shared secrets differ');
  await waiting;
}, 60_000);

test('a node warns if it stops although a group has no quorum without it', async () => {
  const { run } = await prepare(3, { replicas: 3 });
  const warned = [];
  const start = (name) =>
    run(name, {
      logger: { log: (_level, message) => message.includes('Keep its data folder') && warned.push(name) },
    });
  const [a, b] = await Promise.all(['a', 'b', 'c'].map(start));
  await a.close();
  await b.close();
  expect(warned).toEqual(['b']);
}, 60_000);

test('without credentials, only loopback may be discovered', async () => {
  const check = (discover) => checkStart({ discover, dataDir: tmpdir() });
  await expect(check('192.0.2.1:7100')).rejects.toMatchObject({ code: 'TRANSPORT_INSECURE' });
  await expect(check('127.0.0.1:7100')).resolves.toBeDefined();
});

test('nodes find each other by SRV records that come late, and again when all ports have changed', async () => {
  let listed = [];
  await serveSrv('_gaios._tcp.app.test', () => listed.map((address) => Number(address.split(':')[1])));
  const reasons = [];
  const { discover: addresses, run } = await prepare(6, {
    discover: 'dnssrv+_gaios._tcp.app.test',
    replicas: 3,
    tls: new Authority().node(0, ['DNS:app.test']),
    logger: { log: (_level, _message, facts) => reasons.push(facts?.reason) },
  });
  await expect(run('a')).rejects.toThrow('is required if `discover` is a function or uses SRV records');
  const startAll = (some) => Promise.all(some.map((listenAddress, at) => run(`n${at}`, { listenAddress })));
  const starting = startAll(addresses.slice(0, 3));
  await until('a node says why it waits', () =>
    reasons.join().includes('_gaios._tcp.app.test is unknown to DNS'),
  );
  listed = addresses.slice(0, 3);
  const first = await starting;
  expect(await append(first[0])).toBe(1);
  await Promise.all(first.map(({ close }) => close()));

  listed = addresses.slice(3);
  const [moved] = await startAll(listed);
  await until('the new ports are recorded', () =>
    moved.node.showMembership(0).members.every(({ address }) => listed.includes(address)),
  );
  expect(await append(moved)).toBe(2);
}, 60_000);

test('an address at which nobody reaches a member is not recorded, and its peers say so', async () => {
  const { discover, run } = await prepare(3);
  const { node } = await run('a', { discover: discover.slice(0, 1) });
  await (await run('b')).close();
  await run('b', { listenAddress: discover[1], address: discover[2] });
  await until('the peer says so', () =>
    node.status().notices.join().includes(`node 2 advertises ${discover[2]}`),
  );
  expect(node.showMembership(0).members.map(({ address }) => address)).toEqual(discover.slice(0, 2));
}, 60_000);

test('clones say so, and a new node joins only when one is left', async () => {
  const { scratch, discover, run } = await prepare(3, { ifMoved: 'trust' });
  await (await run('a', { discover: discover.slice(0, 1) })).close();
  cpSync(join(scratch, 'a'), join(scratch, 'b'), { recursive: true });
  const [a, b] = [await run('a'), await run('b')];
  const saysSo = ({ node }) => node.status().notices.join().includes('are clones');
  await until('both say so', () => saysSo(a) && saysSo(b));
  await Promise.all([append(a), append(b)]);
  const reasons = [];
  const joining = run('c', { logger: { log: (_level, _message, facts) => reasons.push(facts?.reason) } });
  await until('the new node says so', () => reasons.join().includes('are clones'));
  await b.close();
  expect(await append(await joining)).toBe(2);
  await until('the notice ends', () => !saysSo(a));
}, 60_000);
