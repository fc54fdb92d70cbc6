/** What an operator sees of a fork, and does about it. Real nodes in this process. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { advised } from '../../../../test/advice/list.ts';
import { StrictMachine, unchecked } from 'gaios';
import { until } from '@gaios/test-harness/sockets';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';

const LONG_MS = 120_000;

const databases = mkdtempSync(join(tmpdir(), 'gaios-forks-'));
afterAll(() => rmSync(databases, { recursive: true }));

let live;
afterEach(() => live.close(), LONG_MS);

const start = async (machineOf, compareIntervalMs = 100) => {
  const tuning = { compareIntervalMs, electionTimeoutMs: 4_000 };
  live = await LiveNodes.start({
    groupCount: 1,
    options: (id) => ({ tuning, timeoutMs: 20_000, stateMachines: () => [machineOf(id)] }),
  });
};

const walletWith = (fee) =>
  new (class Wallet extends StrictMachine {
    static smId = 1;
    state = { cents: 2_000 };
    pay = this.command(unchecked(), (cents) => void (this.state.cents -= cents + fee));
    balance = this.view(() => this.state.cents);
  })();

const at = (id) => live.node(id).machine(1);
const balances = () => Promise.all([1, 2, 3].map((id) => at(id).balance()));
const known = (count) =>
  until('all know', () => live.all.every((node) => (node.status().groups[0].forks ?? []).length === count));
const backUp = (name, ...more) => live.run(['backup', '--to', join(live.directory, name), '--json', ...more]);
/** A replica that has just loaded a checkpoint needs a moment before all nodes call it healthy. */
const settledStatus = async (triesLeft = 100) => {
  const checked = await live.run(['status', '--check']);
  if (checked.code === 0 || triesLeft === 0) return checked;
  await sleep(100);
  return settledStatus(triesLeft - 1);
};
const only = (id) => ['--admin', live.adminOf(id)];

test(
  'status, backups and exports tell of an odd replica until it has the state of the majority',
  async () => {
    await start((id) => walletWith(id === 1 ? 75 : 0));
    // After its first difference, a replica reloads by itself.
    const installed = new Promise((resolve) => live.node(1).once('checkpointInstalled', resolve));
    await at(2).pay(0);
    await installed;
    await known(0);
    await at(2).pay(100);
    await known(1);
    const checked = await live.run(['status', '--check', ...only(3)]);
    expect(checked.code).toBe(1);
    expect(checked.out).toMatch(/node 1 .* the state of Wallet \(machine 1\) in group 0.*gaios fork resolve/);
    const backup = await backUp('copy');
    expect(backup.err).toMatch('warning: node 1 has loaded the state of the majority, and differs again');
    expect(JSON.parse(backup.out).checkpoints[0].from).toBe(live.adminOf(2));
    expect(JSON.parse((await backUp('odd', ...only(1))).out).error.code).toBe('GROUP_STALLED');
    const exported = await gaios([
      'checkpoint',
      'export',
      join(live.directory, 'node-1'),
      '--to',
      join(live.directory, 'out'),
    ]);
    expect([exported.code, exported.err]).toEqual([
      1,
      expect.stringContaining('export it from another node'),
    ]);

    expect((await live.run(['fork', 'resolve', '--keep', 1])).err).toMatch('add --overrule-majority');
    expect((await live.run(['fork', 'resolve', '--keep', 9])).err).toMatch('node 9 has not answered');
    const alone = await live.run(['fork', 'resolve', '--keep', 1, '--overrule-majority', ...only(1)]);
    expect(alone.err).toMatch('node 2-3 must take part');
    await expect(at(1).balance()).rejects.toMatchObject({ code: 'GROUP_STALLED' });

    const resolve = advised('fork', checked.out).map((word) => (word === 'NODE' ? 3 : word));
    expect(await live.run(resolve)).toMatchObject({
      code: 0,
      out: 'group 0: node 3 keeps its state, and node 1 has loaded it.\n',
    });
    await known(0);
    expect(await balances()).toEqual([1_900, 1_900, 1_900]);
    expect(await settledStatus()).toMatchObject({ code: 0 });
    expect((await live.run(['fork', 'resolve', '--keep', 3])).out).toMatch('Nothing was changed');

    await at(2).pay(100);
    await known(1);
    expect((await live.run(['fork', 'resolve', '--keep', 1, '--overrule-majority'])).code).toBe(0);
    await known(0);
    expect(await balances()).toEqual([1_725, 1_725, 1_725]);
  },
  LONG_MS,
);

test(
  'a backup finds that a large database differs, and takes no files that only differ in their bytes for a fork',
  async () => {
    await start(
      (id) =>
        new (class extends StrictSqliteMachine {
          static smId = 1;
          migrations = ['CREATE TABLE items (n INTEGER)'];
          fill = this.command(() => {
            this.database.exec(
              'WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c LIMIT 20000) INSERT INTO items SELECT n FROM c',
            );
            // Leaves a free page, and no row.
            if (id === 1) this.database.exec('CREATE TABLE gone (n); DROP TABLE gone');
          });
          change = this.command(
            () => void this.database.run('UPDATE items SET n = ? WHERE n = 19999', Number(id === 1)),
          );
        })({ directory: join(databases, `machine-${id}`) }),
      3_600_000,
    );
    const events = [];
    for (const name of ['checkpointDivergence', 'auditDivergence'])
      live.node(1).on(name, () => events.push(name));
    await at(2).fill();
    expect(JSON.parse((await backUp('first')).out).checkpoints[0].from).toBe(live.adminOf(1));
    expect(events).toEqual([]);
    const [{ id }] = live.node(1).listCheckpoints(0);
    await live.node(1).verifyCheckpoint(0, id);

    await at(2).change();
    expect(JSON.parse((await backUp('second')).out).checkpoints[0].from).toBe(live.adminOf(2));
    await known(1);
    expect(new Set(events)).toEqual(new Set(['checkpointDivergence', 'auditDivergence']));
  },
  LONG_MS,
);

test(
  'a checkpoint under load compares a large database, and names a replica that it could not compare',
  async () => {
    await start(
      (id) =>
        new (class extends StrictSqliteMachine {
          static smId = 1;
          migrations = ['CREATE TABLE items (n INTEGER, data BLOB)'];
          fill = this.command(() =>
            this.database.exec(
              'WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c LIMIT 20000) INSERT INTO items SELECT n, zeroblob(200) FROM c',
            ),
          );
          work = this.command(() => this.database.exec('UPDATE items SET n = n + 1 WHERE rowid % 500 = 0'));
          damage = this.command(() =>
            this.database.exec(`UPDATE items SET n = ${id === 3} WHERE rowid = 19999`),
          );
        })({ directory: join(databases, `busy-${id}`), pinnedWalBytesMax: 65_536 }),
      3_600_000,
    );
    await at(1).fill();
    const create = async () => {
      const state = { isOver: false };
      const created = live.run(['checkpoint', 'create', ...only(1)]).finally(() => (state.isOver = true));
      while (!state.isOver) await at(1).work();
      return created;
    };
    expect(await create()).toMatchObject({ code: 0, out: expect.stringMatching(/ equal$/m) });
    await at(1).damage();
    expect(await create()).toMatchObject({ code: 1, out: expect.stringMatching(/ different: node 3$/m) });
    await known(1);
    await live.stop(3);
    expect(await create()).toMatchObject({ code: 0, out: expect.stringMatching(/ not compared: node 3$/m) });
  },
  LONG_MS,
);

test(
  'a strict database that differs is replaced by that of the majority',
  async () => {
    let oddNode = 1;
    await start(
      (id) =>
        new (class extends StrictSqliteMachine {
          static smId = 1;
          migrations = ['CREATE TABLE items (n INTEGER)'];
          add = this.command(
            () => void this.database.run('INSERT INTO items VALUES (?)', id === oddNode ? 9 : 1),
          );
          balance = this.view(() => Number(this.database.value('SELECT sum(n) FROM items')));
        })({ directory: join(databases, `strict-${id}`) }),
    );
    const installed = new Promise((resolve) => live.node(1).once('checkpointInstalled', resolve));
    await at(2).add();
    await installed;
    oddNode = 0;
    await at(2).add();
    await known(0);
    expect((await live.run(['ready', '--wait', 30])).code).toBe(0);
    expect(await balances()).toEqual([2, 2, 2]);
  },
  LONG_MS,
);
