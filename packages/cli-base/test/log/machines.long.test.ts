/** `gaios log` with typed machines. */

import { beforeAll, expect, test } from '@jest/globals';
import { until } from '@gaios/test-harness/sockets';
import { gaios } from '@gaios/test-harness/command';
import { Bank } from '@gaios/test-harness/modules/log/bank';
import { Jobs } from '@gaios/test-harness/modules/log/jobs';
import { Scripts } from '@gaios/test-harness/modules/log/scripts';
import { CALL, fingerprint, logJson, moduleOf, newFolder, withNode } from '@gaios/test-harness/log-folders';

const [JOBS, CHANGED] = ['jobs', 'changed-jobs'].map(moduleOf);
const folder = newFolder();
const checkpoints: number[] = [];
let live: Jobs;

beforeAll(
  () =>
    withNode(
      folder,
      async (node) => {
        const jobs = node.machine(Jobs);
        const checkpoint = async () => checkpoints.push((await node.checkpoint(0, CALL)).instanceId);
        await jobs.add({ name: 'first\u001b', cost: 2n ** 64n });
        await jobs.add({ name: 'brief', cost: 1n });
        await until('the timer', () => !live.state.jobs.has('brief'));
        await jobs.add({ name: 'first\u001b', cost: 1n }).catch(() => {});
        await checkpoint();
        await jobs.add({ name: 'later', cost: 3n });
        await checkpoint();
        await jobs.add({ name: 'free', cost: 0n });
      },
      { stateMachines: () => [(live = new Jobs())] },
    ),
  60_000,
);

test('commands are decoded without the module', async () => {
  const { out } = await gaios(['log', 'dump', folder]);
  expect(out).toContain(String.raw`executed  add({ name: 'first\x1B', cost: 18446744073709551616n })`);
  expect(out).toContain('executed  tick');
  const { lines } = await logJson('dump', folder);
  expect(lines.find(({ command }) => command?.name === 'add').command).toMatchObject({
    number: 1,
    argument: { name: 'first\u001b', cost: { $bigint: '18446744073709551616' } },
  });
});

test('a replay reaches the state that the node had, and runs views', async () => {
  const hash = 'Buffer.from(machine.stateHash()).toString("hex")';
  for (const from of [0, checkpoints[1]]) {
    const { json } = await logJson('replay', JOBS, folder, '--from', from, '--print', hash);
    expect(json).toMatchObject({
      startsAfter: from,
      machines: [{ state: Buffer.from(live.stateHash()).toString('hex') }],
    });
  }
  const replay = (...args: string[]) => gaios(['log', 'replay', JOBS, folder, ...args]);
  expect((await replay()).out).toContain("'later' => 3n");
  expect((await replay('--view', 'cost', '--argument', '"later"')).out).toMatch(/:\n3n\n$/);
  expect((await replay('--view', 'price')).err).toMatch(/has no view "price"; it has cost/);
  expect((await replay('--until', 'await view("cost", "brief")')).out).toMatch(
    /first holds after .* add\(\{ name: 'brief'/,
  );
});

test('a comparison sees rejections and timers', async () => {
  const against = async (from: number) =>
    (await gaios(['log', 'replay', JOBS, folder, '--against', CHANGED, '--from', from])).out;
  expect(await against(0)).toMatch(
    /^The result differs first .*\n.* \{ rejected: 'EXISTS' \}\n.* \{ rejected: 'DUPLICATE' \}\n/,
  );
  expect(await against(checkpoints[0])).toMatch(/^The state differs first .*'later'.*\n.*timers/);
});

test('a command that stalls is shown decoded, with the cause', async () => {
  const { code, err } = await gaios(['log', 'replay', CHANGED, folder]);
  expect(code).toBe(1);
  expect(err).toMatch(
    /throws at instance [\d.]+, machine 1: add\(\{ name: 'free', cost: 0n \}\).*\nRangeError: Maximum call stack size exceeded\n +at .*checked/,
  );
});

test('a condition may name a table that the log creates later, but not one that never exists', async () => {
  const data = newFolder();
  const scripts = [
    'CREATE TABLE other (x)',
    'CREATE TABLE late (x)',
    'INSERT INTO late VALUES (1)',
    'DELETE FROM late',
  ];
  const instances = [];
  await withNode(
    data,
    async (node) => {
      for (const sql of scripts) instances.push((await node.propose(0, Buffer.from(sql), 1)).instanceId);
    },
    { stateMachines: () => [new Scripts({ directory: `${data}/machines` })] },
  );
  const search = (table) =>
    logJson('replay', moduleOf('scripts'), data, '--until', `sql("SELECT x FROM ${table}").length`);
  expect((await search('late')).json).toMatchObject({ holds: true, instanceId: instances[2] });
  for (const condition of ['state.late.length', 'state.late[0].x === 1']) {
    const { json } = await logJson('replay', moduleOf('scripts'), data, '--until', condition);
    expect(json).toMatchObject({ holds: true, instanceId: instances[2] });
  }
  expect(
    await gaios(['log', 'replay', moduleOf('scripts'), data, '--until', 'sql("SELECT x FROM laet")']),
  ).toMatchObject({
    code: 1,
    err: expect.stringContaining('no such table: laet'),
  });
});

test('a StrictSqliteMachine is searched with SQL, and compared with a changed class', async () => {
  const data = newFolder();
  await withNode(
    data,
    async (node) => {
      const bank = node.machine(Bank);
      await bank.book(10);
      await node.checkpoint(0, CALL);
      for (const amount of [-30, 500, 1]) await bank.book(amount);
    },
    { stateMachines: () => [new Bank({ directory: `${data}/machines` })] },
  );
  const before = fingerprint(data);
  const replay = (...args: string[]) => logJson('replay', moduleOf('bank'), data, ...args);

  expect((await replay()).json.machines).toEqual([
    { smId: 1, state: { bookings: [10, -30, 500, 1].map((amount) => ({ amount })) } },
  ]);
  const overdrawn = await replay(
    '--until',
    'sql("SELECT sum(amount) AS sum FROM bookings")[0].sum < 0',
    '--view',
    'balance',
  );
  expect(overdrawn.json).toMatchObject({
    command: { name: 'book', argument: -30 },
    machines: [{ state: -20 }],
  });
  expect(await replay('--against', moduleOf('bank'))).toMatchObject({ code: 0, err: '' });
  expect(await replay('--against', moduleOf('changed-bank'))).toMatchObject({
    json: { differs: 'state', command: { argument: 500 } },
  });
  expect(fingerprint(data)).toEqual(before);
}, 60_000);
