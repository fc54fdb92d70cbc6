/** Never change an expected format: users have these bytes. */

import { Readable } from 'node:stream';
import { decodeState } from '@gaios/codec';
import { decodeEntry, encodeEntry, replicaOf } from '@gaios/machine';
import { describe, expect, test } from '@jest/globals';
import { z } from 'zod';
import { byHand, random } from './by-hand.ts';
import { newFolder, start } from '@gaios/test-harness/kinds';
import { stopWritingOldRules, writeOldRules } from '@gaios/test-harness/old-data';
import { MemoryNumbers, onEveryNode, SqliteNumbers, strictKinds } from '@gaios/test-harness/strict';

const hex = (bytes) => Buffer.from(bytes).toString('hex');
const SWITCH = { kind: 'deployed', commands: [], version: 1, revision: 2 };
const NEWER = expect.objectContaining({ code: 'MACHINE_VERSION_NEWER' });

const snapshotOf = async (machine) => {
  const pieces = [];
  for await (const piece of machine.beginSnapshot().bytes) pieces.push(Buffer.from(piece));
  return Buffer.concat(pieces);
};
const loaded = async (snapshot) => {
  const machine = new MemoryNumbers();
  await machine.loadSnapshot(0, Readable.from([snapshot]));
  return machine;
};

describe('formats', () => {
  test('an entry has format 3 only if it names a revision above 1', () => {
    const upgrade = {
      kind: 'upgrade',
      from: 0,
      to: 1,
      fields: ['f'],
      commands: ['c'],
      version: 0,
      revision: 2,
    };
    const values = [SWITCH, upgrade, { ...SWITCH, revision: 1 }].map((entry) => encodeEntry(entry, random));
    const drawn = '11'.repeat(32);
    expect(values.map(hex)).toEqual([
      `ff474d0307${drawn}820102`,
      `ff474d0306${drawn}8600020001816166816163`,
      `ff474d0207${drawn}8101`,
    ]);
    expect(values.map(decodeEntry)).toEqual([SWITCH, upgrade, { ...SWITCH, revision: undefined }]);
  });

  test('a snapshot has format 3 from the switch on, and keeps the revision', async () => {
    const log = byHand(new MemoryNumbers());
    log.upgrade(1);
    const before = await snapshotOf(log.machine);
    log.execute(SWITCH);
    const after = await snapshotOf(log.machine);
    expect([before, after].map((each) => decodeState(each)[0])).toEqual([2, 3]);
    expect([byHand(await loaded(before)).revision(), byHand(await loaded(after)).revision()]).toEqual([1, 2]);
    after[1] = 5;
    await expect(loaded(after)).rejects.toEqual(NEWER);
  });

  test('a database has format 3 from the switch on, and keeps the revision', () => {
    const directory = newFolder();
    const log = byHand(new SqliteNumbers({ directory }));
    const format = () => log.machine.read(0, (database) => database.value('SELECT format FROM gaios_header'));
    log.upgrade(1);
    expect(format()).toBe(2);
    log.execute(SWITCH);
    expect(format()).toBe(3);
    log.machine.close();
    const reopened = byHand(new SqliteNumbers({ directory }));
    expect(reopened.revision()).toBe(2);
    reopened.machine.close();
  });
});

describe('an entry', () => {
  test('with a later revision stalls, and one with an impossible revision is rejected', () => {
    const log = byHand(new MemoryNumbers());
    log.upgrade(1);
    expect(log.execute({ ...SWITCH, revision: 0 }).status).toBe('undecodable');
    expect(() => log.execute({ ...SWITCH, revision: 6 })).toThrow(NEWER);
  });

  test('raises the revision unless it is void, and never lowers it', () => {
    const log = byHand(new MemoryNumbers());
    log.upgrade(1);
    const after = (entry) => (log.execute(entry), log.revision());
    expect([{ ...SWITCH, version: 7 }, SWITCH, { ...SWITCH, revision: 1 }].map(after)).toEqual([1, 2, 2]);
  });
});

describe.each(strictKinds)('a %s', (kind, Numbers) => {
  const startCounter = async (options) => {
    class Counter extends Numbers {
      count = this.command(() => void this.put('count', this.numberOf('count') + 1));
    }
    const run = await start(Counter, options);
    await run.done(run.list.count());
    const revisions = () =>
      run.cluster.nodes.map(({ nodeId }) => replicaOf(run.objectOn(nodeId)).header(0).revision ?? 1);
    return { ...run, revisions };
  };

  test('begins with the newest revision, also under holdUpgrades', async () => {
    const run = await startCounter({ node: { holdUpgrades: true } });
    await run.cluster.waitForConvergence();
    const newest = kind === 'StrictSqliteMachine' ? 5 : 2;
    expect(run.revisions()).toEqual([newest, newest, newest]);
  });

  test('leaves revision 1 by itself, although upgrades are held and a voter is down', async () => {
    writeOldRules();
    const run = await startCounter({ node: { holdUpgrades: true } });
    const { cluster, follower } = run;
    await cluster.waitForConvergence();
    expect(run.revisions()).toEqual([1, 1, 1]);
    await cluster.stop(follower.nodeId);
    stopWritingOldRules();
    await cluster.advance(5_000);
    expect(run.revisions()).toEqual([2, 2]);
    await run.done(cluster.boot(follower.nodeId));
    expect(await onEveryNode(run)).toEqual([{ count: 1 }, { count: 1 }, { count: 1 }]);
    expect(run.revisions()).toEqual([2, 2, 2]);
  });
});

test('a replay gives each entry the rules that it had', () => {
  const versionWith = (version, previous, fields) =>
    class Shop extends MemoryNumbers {
      static version = version;
      static previous = previous;
      state = { a: { b: { c: fields } } };
      all = this.view(() => this.state.a.b.c);
    };
  class First extends versionWith(1, undefined, {}) {}
  const Third = versionWith(3, versionWith(2, First, { missed: 1 }), { missed: 1, added: 1 });
  const values = [];
  const log = byHand(new Third(), values);
  log.upgrade(1);
  log.upgrade(1);
  log.execute({ ...SWITCH, version: 2 });
  log.upgrade(1);
  const replay = byHand(new Third());
  for (const value of values) replay.bytes(value);
  expect(replay.machine.state.a.b.c).toEqual({ added: 1 });
  expect(
    replicaOf(replay.machine)
      .history(0)
      .map(({ revision }) => revision),
  ).toEqual([undefined, undefined, 2]);
});

test('`cancel` finds a timer that the header does not count, as a savepoint could leave it under 0.2.0', () => {
  class Alarms extends MemoryNumbers {
    arm = this.command(z.string(), (key) => this.alarm.set(key, 60_000, key));
    disarm = this.command(z.string(), (key) => this.alarm.cancel(key));
    alarm = this.timer(() => {});
  }
  const { machine, upgrade, call } = byHand(new Alarms());
  upgrade(2);
  call('arm', 'set');
  Object.assign(replicaOf(machine).header(0), { timers: 0 });
  expect([call('disarm', 'set'), call('disarm', 'never set')]).toEqual([true, false]);
});
