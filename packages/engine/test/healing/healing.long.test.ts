/** The situations in which a node finds damage and heals, one by one. matrix.long.test.ts has the kinds of damage. */

import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { SqliteStateMachine } from '../../../typed/sm-sqlite/src/index.ts';
import { afterEach, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { Cluster, PEOPLE } from './cluster.ts';
import { placeIn, WAYS } from './harm.ts';
import { People } from '@gaios/test-harness/modules/damage/people';

jest.setTimeout(180_000);

let cluster;
afterEach(() => cluster.end());

const start = async (ids, options = () => ({})) => {
  cluster = await Cluster.start(ids, options);
  await cluster.fill(1);
  for (const id of ids) await cluster.visit(id);
};

const zeroPage = (path = cluster.database(1)) => WAYS.zeroed(path, placeIn(path, 'people', 'note-1100'));
const flipIndex = (path = cluster.database(1)) =>
  WAYS.flipped(path, placeIn(path, 'by_name', 'name-1100') + 8);
const change = (sql) => new Database(cluster.database(1)).exec(sql).close();
const remove = (id, name) => fs.rmSync(cluster.folder(id, name), { recursive: true });
const filesOf = (id) => fs.readdirSync(cluster.folder(id), { recursive: true });

/** A comparison would read the pages before the test does. */
const UNCOMPARED = { tuning: { compareIntervalMs: 0 } };

/** A view meets the zeroed page, which is a sign of damage. */
const stumble = async () => {
  await cluster.until('node 1 is ready', () => cluster.nodes.get(1).readiness().ready);
  await expect(cluster.people(1).all()).rejects.toThrow('malformed');
};

const whileTrusted = async () => {
  while (cluster.group(1).condition === undefined) await sleep(1);
};

/** A machine whose node examines nothing. */
const withoutExaminer = (directory) =>
  Object.assign(new People({ directory }), { [Symbol.for('gaios.examiner')]: () => {} });

test.each([
  ['the schema', 'CREATE VIEW more AS SELECT 1'],
  ['the number of migrations', 'PRAGMA user_version = 3'],
  ['a table of Gaios', 'UPDATE gaios_sessions SET used = used + 1000'],
  ['the terms of a full-text index', "INSERT INTO tags (rowid, text) VALUES (7, 'stray')"],
])('a replica that differs only in %s loads the state of the others', async (_what, sql) => {
  await start([1, 2, 3]);
  await cluster.restart(1, () => change(sql));
  await cluster.serves(1);
  await cluster.nodes.get(2).checkpoint(0);
  await cluster.until(
    'node 1 has loaded a checkpoint',
    () => cluster.told('checkpointInstalled', 1).length > 0,
  );
  expect(cluster.said.join('\n')).toMatch(/^1: .*differs.*database/m);
  expect(cluster.told('checkpointInstalled')).toMatchObject([{ nodeId: 1 }]);
  await cluster.serves(1);
});

test('a database whose virtual column throws is compared, and raises no alarm', async () => {
  class Throwing extends People {
    migrations = [
      ...this.migrations,
      "CREATE TABLE old (text); INSERT INTO old VALUES ('no JSON'); ALTER TABLE old ADD COLUMN field AS (text ->> 'field')",
    ];
    field = this.view(() => this.database.value('SELECT field FROM old'));
  }
  await start([1, 2, 3], () => ({ make: (directory) => new Throwing({ directory }) }));
  await expect(cluster.people(1).field()).rejects.toThrow('malformed JSON');
  // Now its file differs, and has to be examined and hashed.
  await cluster.restart(1, () => change('CREATE TABLE gone (x); DROP TABLE gone'));
  await cluster.serves(1);
  const instanceId = await cluster.checkpoint(1);
  await cluster.nodes.get(1).backup({ to: cluster.folder('backup') });
  const comparison = await cluster.until('the comparison is over', () => {
    const { comparison: found } = cluster.group(1).checkpoints;
    return found.instanceId >= instanceId && !found.isPending && found;
  });
  expect(comparison).toMatchObject({ notCompared: [], different: [] });
  expect(cluster.events).toEqual([]);
});

test('a read that fails only once does not cost the state', async () => {
  class Flaky extends People {
    once = this.view(() => {
      const intact = fs.readFileSync(cluster.database(1));
      zeroPage();
      try {
        return this.database.value('SELECT count(note) FROM people NOT INDEXED');
      } finally {
        fs.writeFileSync(cluster.database(1), intact);
      }
    });
  }
  await start([1], () => ({ ...UNCOMPARED, make: (directory) => new Flaky({ directory }) }));
  await cluster.restart(1);
  await expect(cluster.people(1).once()).rejects.toThrow('malformed');
  await whileTrusted();
  expect(cluster.group(1).condition).toBe('unchecked');
  await cluster.until('the examination is over', () => cluster.group(1).condition === undefined);
  await cluster.serves(1);
  expect(cluster.events).toEqual([]);
});

test('a machine heals in the middle of an instance, and executes each operation once', async () => {
  class Counter extends SqliteStateMachine {
    smId = 1;
    migrations = [
      "CREATE TABLE counted (value); CREATE TABLE people (note); INSERT INTO people VALUES ('note-1100')",
    ];
    apply(database, [value]) {
      if (value === 0) database.value('SELECT note FROM people');
      return database.run('INSERT INTO counted VALUES (?)', value).lastInsertRowid;
    }
  }
  let machine;
  const make = (directory) => (machine = new Counter({ directory }));
  cluster = await Cluster.start([1], () => ({ make, tuning: { executeBatchMax: 1 } }));
  await cluster.nodes.get(1).propose(0, Uint8Array.of(1), 1);
  await cluster.restart(1, () => (machine.close(), zeroPage()));
  const node = cluster.nodes.get(1);
  const stalls = [];
  node.on('stalled', ({ instanceId }) => stalls.push(instanceId));
  const values = [2, 0, 3].map((value) => Uint8Array.of(value));
  await node.batchPropose(0, values, 1).catch(() => {});
  await cluster.until(
    'it has healed',
    () => cluster.told('machineDamaged').length > 0 && node.readiness().ready,
  );
  expect(await node.propose(0, Uint8Array.of(4), 1)).toMatchObject({ result: 5 });
  const [{ keptIn }] = cluster.told('machineDamaged');
  const damaged = new Database(`${keptIn}/state-1.db`);
  expect(damaged.prepare('SELECT instance_id, batch_index FROM gaios_machine').raw().get()).toEqual([
    stalls[0],
    0,
  ]);
  damaged.close();
  await cluster.stop(1);
  machine.close();
});

test('without checkpoints, a machine is rebuilt from the whole log', async () => {
  await start([1], () => ({ ...UNCOMPARED, checkpoints: false }));
  await cluster.restart(1, zeroPage);
  await stumble();
  await cluster.serves(1);
  expect(cluster.told('machineDamaged')).toMatchObject([{ damage: expect.stringContaining('state-1.db') }]);
});

test('an error in a reader is a sign, and the rebuild repeats the switch to a release', async () => {
  let module = 'people.ts';
  await start([1], () => ({
    ...UNCOMPARED,
    machines: new URL(`../../../../test/harness/modules/damage/${module}`, import.meta.url),
  }));
  const before = await cluster.checkpoint(1);
  module = 'people-next.ts';
  await cluster.restart(1);
  await cluster.until('the release is in force', async () => (await cluster.people(1).notes()) === PEOPLE);
  await cluster.visit(1);
  await cluster.restart(1, zeroPage);
  await cluster.until('node 1 is ready', () => cluster.nodes.get(1).readiness().ready);
  await expect(cluster.people(1).notes()).rejects.toThrow('malformed');
  await cluster.until('the damage is found', () => cluster.told('machineDamaged').length > 0);
  expect(cluster.group(1).checkpoints.stored).toMatchObject([{ instanceId: before }]);
  await cluster.serves(1);
  expect(await cluster.people(1).notes()).toBe(PEOPLE);
  await cluster.visit(1);
});

test('a row of Gaios that does not decode is a sign', async () => {
  await start([1]);
  await cluster.restart(1, () =>
    change("UPDATE gaios_rows SET row = x'ff' WHERE instr(row, CAST('the-answer' AS BLOB))"),
  );
  expect(await cluster.until('it answers', () => cluster.fill(1))).toBe('the-answer');
  expect(cluster.told('machineDamaged')).toMatchObject([{ damage: expect.stringContaining('gaios_rows') }]);
});

test("in an idle group, a node that cannot rebuild its machine loads a peer's state", async () => {
  await start([1, 2, 3], () => UNCOMPARED);
  await cluster.checkpoint(1);
  await cluster.until('the log is cut', () => cluster.group(1).minChosen > 1);
  await cluster.restart(1, zeroPage);
  await cluster.until('node 1 is ready', () => cluster.nodes.get(1).readiness().ready);
  fs.rmSync(`${cluster.checkpointFolder(1)}/sm-1/state.db`);
  await stumble();
  await cluster.serves(1);
  expect(cluster.told('checkpointInstalled')).toMatchObject([{ nodeId: 1 }]);
});

test('a start whose newest checkpoint is a copy of damage uses the older one', async () => {
  let make = withoutExaminer;
  await start([1], () => ({ make }));
  await cluster.checkpoint(1);
  await cluster.restart(1, flipIndex);
  await cluster.visit(1);
  await cluster.checkpoint(1);
  make = undefined;
  await cluster.restart(1, () => remove(1, 'machines'));
  await cluster.serves(1);
  expect(filesOf(1)).toContainEqual(expect.stringMatching(/damaged-.*state\.db$/));
});

test("two replicas with the same damage heal when the machine's folder of one is moved away", async () => {
  await start([1, 2, 3], () => ({ tuning: { ...UNCOMPARED.tuning, holdLogCount: 1_000 } }));
  for (const id of [1, 2]) await cluster.serves(id);
  for (const id of [1, 2]) await cluster.restart(id, () => flipIndex(cluster.database(id)));
  await cluster.checkpoint(3);
  await cluster.until('the files are compared', () => !cluster.group(1).checkpoints.comparison.isPending);
  expect(cluster.told('machineDamaged')).toEqual([]);
  await cluster.restart(1, () => fs.renameSync(cluster.machineFolder(1), cluster.folder('elsewhere')));
  await cluster.serves(1);
  await cluster.visit(3);
  await cluster.nodes.get(3).checkpoint(0);
  await cluster.until('node 2 finds its damage', () => cluster.told('machineDamaged', 2).length > 0);
  await cluster.serves(2);
});

test('the status says whether the folder of a damaged machine is still needed', async () => {
  await start([1], () => ({ tuning: { ...UNCOMPARED.tuning, checkpointKeep: 1 } }));
  const notices = () => cluster.nodes.get(1).status().notices.join('\n');
  await cluster.checkpoint(1);
  await cluster.until('the log is cut', () => cluster.group(1).minChosen > 1);
  await cluster.restart(1, zeroPage);
  await stumble();
  await cluster.until('the damage is found', () => cluster.told('machineDamaged').length > 0);
  await cluster.serves(1);
  expect(notices()).toMatch(/machine 1 was damaged, and has its state back.*You can delete .*set-aside-1/);
  expect(notices()).not.toMatch(/is damaged|keep that folder/);

  await cluster.restart(1, () => (WAYS.zeroed(cluster.database(1), 0), remove(1, 'checkpoints')));
  expect(notices()).toMatch(/is damaged.*set-aside-2.*keep that folder/);
  expect(notices()).not.toMatch(/can delete/);
});

test('a node refuses the damaged checkpoint of a peer, and takes that of another', async () => {
  await start([1, 2, 3], (id) => (id === 1 ? { make: withoutExaminer } : {}));
  await cluster.restart(1, flipIndex);
  await cluster.visit(1);
  await cluster.checkpoint(1);
  await cluster.until('the log is cut', () => cluster.ids.every((id) => cluster.group(id).minChosen > 1));
  await cluster.stop(2);
  await cluster.restart(3, () => ['machines', 'checkpoints'].map((name) => remove(3, name)));
  await cluster.until('node 3 has refused it', () => cluster.told('checkpointRemoved', 3).length > 0);
  expect(cluster.told('checkpointInstalled')).toEqual([]);
  await cluster.start(2);
  await cluster.serves(3);
  expect(cluster.told('checkpointInstalled')).toMatchObject([{ nodeId: 3, from: 2 }]);
});

test('a purge deletes what was set aside', async () => {
  await start([1]);
  await cluster.restart(1, flipIndex);
  await cluster.nodes.get(1).checkpoint(0);
  await cluster.until('the damage is found', () => cluster.told('machineDamaged').length > 0);
  await cluster.serves(1);
  expect(filesOf(1)).toContainEqual(expect.stringContaining('set-aside'));
  await cluster.nodes.get(1).purge();
  expect(filesOf(1).filter((name) => /set-aside|damaged-|examined/.test(name))).toEqual([]);
  await cluster.restart(1);
  await cluster.serves(1);
});

test.each([
  ['an examination', whileTrusted, 'unchecked'],
  [
    'a rebuild',
    () => new Promise((resolve) => cluster.nodes.get(1).once('machineDamaged', resolve)),
    'damaged',
  ],
])('a node that is closed during %s heals after its next start', async (_what, begun, condition) => {
  await start([1], () => UNCOMPARED);
  await cluster.checkpoint(1);
  await cluster.visit(1);
  await cluster.restart(1, zeroPage);
  await Promise.all([stumble(), begun()]);
  expect(cluster.group(1).condition).toBe(condition);
  await cluster.restart(1);
  expect(cluster.refusals.get(1)).toBeUndefined();
  await cluster.serves(1);
  expect(filesOf(1).filter((name) => /set-aside-\d+$|damaged-/.test(name))).toHaveLength(1);
});

test.each([
  ['log', [1]],
  ['database', [1, 2]],
])('a backup fails at once if the %s of every replica is known to be damaged', async (what, ids) => {
  await start(ids);
  if (what === 'database') {
    await cluster.checkpoint(1);
    await cluster.until('the log is cut', () => ids.every((id) => cluster.group(id).minChosen > 1));
  }
  for (const id of ids) await cluster.stop(id);
  for (const id of ids) {
    const segment = cluster.folder(
      id,
      filesOf(id).findLast((name) => name.startsWith('gaios.segment')) ?? '',
    );
    if (what === 'log') WAYS.flipped(segment, fs.readFileSync(segment).lastIndexOf('visit'));
    else WAYS.zeroed(cluster.database(id), 0);
    remove(id, what === 'log' ? 'machines' : 'checkpoints');
  }
  await Promise.all(ids.map((id) => cluster.start(id)));
  const node = cluster.nodes.get(1);
  await cluster.until('the status says so', () =>
    /is damaged:|no live peer/.test(node.status().notices.join()),
  );
  await expect(node.backup({ to: cluster.folder('backup') })).rejects.toThrow(
    /group 0 cannot be backed up: its replica on node \d is damaged/,
  );
});
