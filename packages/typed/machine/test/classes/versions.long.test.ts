import { describe, expect, test } from '@jest/globals';
import { z } from 'zod';
import { StrictMachine } from '../../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../../sm-sqlite/src/index.ts';
import { Machine, SqliteMachine } from '../../../../node/src/migrate.ts';
import { range, start } from '@gaios/test-harness/kinds';
import { proposeOld } from '@gaios/test-harness/old-data';
import { deploy, inMemory, onEveryNode, onSqlite, statusOn } from '@gaios/test-harness/strict';

const kinds = [
  ['in memory', inMemory(StrictMachine), (machine) => (machine.state.fees = 0)],
  [
    'on SQLite',
    onSqlite(StrictSqliteMachine),
    (machine) => machine.migrations.push('ALTER TABLE numbers ADD note TEXT'),
  ],
];

const versionsOf = (run) => [1, 2, 3].map((nodeId) => statusOn(run, nodeId).machines?.[0]?.version);

describe.each(kinds)('%s', (_kind, StrictBase, addField) => {
  const walletOn = (Base) =>
    class Wallet extends Base {
      pay = this.command(z.int(), (cents) => {
        this.put('paid', this.numberOf('paid') + cents);
        return this.numberOf('paid');
      });
      later = this.command(
        (at) => (this.remind.set('key', at.nowMs + 1e6, 'payload'), this.mail.add('text')),
      );
      remind = this.timer(() => {});
      mail = this.effect();
    };
  const V1 = walletOn(StrictBase);
  const withFee = (previous) =>
    class Wallet extends V1 {
      static version = 2;
      static previous = previous;
      pay = this.command(z.coerce.number(), (cents) => {
        this.put('paid', this.numberOf('paid') + cents + 1_000);
        return this.numberOf('paid');
      });
      refund = this.command(() => this.put('paid', 0));
      constructor(options) {
        super(options);
        addField(this);
      }
    };
  const V2 = withFee(V1);

  test('an upgrade waits for every voter, and takes effect at one entry', async () => {
    const run = await start(V1);
    const { cluster, done, failure } = run;
    await done(run.list.pay(1));
    await deploy(run, V2, [1, 2]);
    const wallet = cluster.node(1).machine(1);
    expect(await done(wallet.pay(1))).toBe(2);
    expect(await failure(wallet.refund())).toMatchObject({ code: 'NOT_DEPLOYED', retryable: true });
    expect(statusOn(run, 1).machines[0]).toMatchObject({
      version: 1,
      versions: [1, 2],
      upgrade: { to: 2, waitsFor: [3], isHeld: false },
    });
    await deploy(run, V2, [3]);
    expect(versionsOf(run)).toEqual([2, 2, 2]);
    expect(await done(wallet.pay('1'))).toBe(1_003);
    await deploy(run, V2);
    expect(await onEveryNode(run)).toEqual(range(3).map(() => ({ paid: 1_003 })));
  });

  test('commands that race with the upgrade run once, in call order, and are checked again', async () => {
    const run = await start(V1, { node: { holdUpgrades: true } });
    const { cluster, done } = run;
    await done(run.list.pay(0));
    await deploy(run, V2);
    expect(statusOn(run, 1).machines[0]).toMatchObject({ version: 1, upgrade: { isHeld: true } });
    const leader = cluster.leaderOf(0);
    const wallet = cluster.nodes.find((node) => node !== leader).machine(1);
    await done(wallet.pay(0));
    const upgraded = leader.machineAdmin(V2).upgrade();
    const calls = [];
    for (const _ of range(40)) {
      calls.push(wallet.pay(1), wallet.all());
      await cluster.advance(0.5);
    }
    expect(await done(upgraded)).toBe(2);
    const paid = (await done(Promise.all(calls))).filter((each) => typeof each === 'number');
    const before = paid.filter((each) => each < 1_000).length;
    expect(before).toBeLessThan(40);
    expect(paid).toEqual(range(40).map((i) => i + 1 + 1_000 * Math.max(0, i + 1 - before)));
  });

  test.each([
    ['goes back after the upgrade', V2, V1, /needs version 2 of the class.*Deploy the newer code/],
    ['has a new version without previous', V1, class extends V2 {}, /needs version 1 .*static previous/],
    [
      'has a new field without a version',
      V1,
      class extends V1 {
        constructor(options) {
          super(options);
          addField(this);
        }
      },
      /changed without a new version: it adds (state.fees|migration 2).*static version = 2/,
    ],
  ])('a node that %s stalls the group there, and the others serve', async (_, Running, Wrong, message) => {
    const run = await start(Running);
    const { cluster, done } = run;
    await done(run.list.pay(1));
    const before = await done(run.list.all());
    await deploy(run, Wrong, [3]);
    expect(statusOn(run, 3)).toMatchObject({ state: 'stalled', reason: expect.stringMatching(message) });
    await done(cluster.node(1).machine(1).later());
    await deploy(run, Running, [3]);
    expect(await onEveryNode(run)).toEqual([before, before, before]);
  });

  test('a new command needs no version, and is refused until every voter has it', async () => {
    class More extends V1 {
      clear = this.command(() => this.put('paid', 0));
      twice = this.view(() => 2 * this.numberOf('paid'));
    }
    const run = await start(V1);
    const { cluster, done, failure } = run;
    await done(run.list.pay(1));
    await deploy(run, More, [1, 2]);
    const wallet = () => cluster.node(1).machine(1);
    expect(await done(wallet().twice())).toBe(2);
    expect(await failure(wallet().clear())).toMatchObject({
      code: 'NOT_DEPLOYED',
      outcome: 'not-executed',
      retryable: true,
      facts: { nodeIds: [3] },
    });
    await deploy(run, More, [3]);
    // The log has recorded it by now, so it is no longer new when a voter is down.
    cluster.crash(3);
    await deploy(run, More, [1]);
    await done(wallet().clear());
    expect(await done(wallet().all())).toEqual({ paid: 0 });
  });

  test('a new machine begins with the highest version that all voters have', async () => {
    const newest = await start(V2);
    expect(await newest.done(newest.list.pay(1))).toBe(1_001);
    const mixed = await start(V1);
    await deploy(mixed, V2, [1, 2]);
    expect(await mixed.done(mixed.cluster.node(1).machine(1).pay(1))).toBe(1);
    const withOneDown = await start(V1);
    withOneDown.cluster.crash(3);
    await deploy(withOneDown, V2, [1, 2]);
    expect(await withOneDown.done(withOneDown.cluster.node(1).machine(1).pay(1))).toBe(1);
  });

  test('a machine that was never called needs its old class until it has begun with the new one', async () => {
    const run = await start(V1);
    const needed = () => statusOn(run, 1).machines[0].oldestVersionNeeded;
    await deploy(run, V2, [1, 2]);
    expect(needed()).toBe(1);
    await deploy(run, V2, [3]);
    expect(needed()).toBe(2);
    // The first call comes while the old class is being deleted.
    run.cluster.crash(3);
    await run.cluster.advance(3_000);
    expect(await run.done(run.cluster.node(1).machine(1).pay(1))).toBe(1_001);
    await deploy(run, class extends V2 {}, [3]);
    expect(statusOn(run, 3).state).toBe('running');
  });

  test('a machine that was never called and whose class holds its upgrade has no version until an operator or a call gives it one', async () => {
    const run = await start(Object.assign(withFee(V1), { holdUpgrade: true }));
    await run.cluster.advance(5_000);
    expect(run.status()).toMatchObject({ version: 0, oldestVersionNeeded: 1 });
    expect(run.status().upgrade).toBeUndefined();
    expect(await run.done(run.leader.machineAdmin(1).upgrade())).toBe(2);
    expect(run.status().oldestVersionNeeded).toBe(2);
  });

  test('a checkpoint of a machine that was never called does not give it its old version', async () => {
    const run = await start(Object.assign(withFee(V1), { holdUpgrade: true }));
    await run.done(run.leader.checkpoint(0));
    await deploy(run, run.code.Class);
    expect(await run.done(run.cluster.node(1).machine(1).pay(1))).toBe(1_001);
  });

  test('a learner that is last in a rolling restart stays ready, and none of its calls fails', async () => {
    const run = await start(V1, { learners: 1 });
    const learner = run.cluster.node(4);
    const wallet = learner.machine(1);
    await run.done(wallet.pay(0));
    const calls = { isOn: true, paid: [] };
    const keepCalling = async (call) => {
      while (calls.isOn) await call();
    };
    const callers = Promise.all([
      keepCalling(async () => calls.paid.push(await wallet.pay(1))),
      keepCalling(() => wallet.all()),
    ]);
    callers.catch(() => {});
    run.code.Class = V2;
    for (const nodeId of [1, 2, 3]) {
      await run.cluster.restart(nodeId);
      await run.cluster.advance(nodeId === 3 ? 1_500 : 200);
    }
    calls.isOn = false;
    await run.done(callers);
    expect(statusOn(run, 4).state).toBe('stalled');
    const steps = calls.paid.map((paid, index) => paid - (calls.paid[index - 1] ?? 0));
    expect([...new Set(steps)]).toEqual([1, 1_001]);
    expect(learner.readiness({ forRestart: true }).reasons).toEqual([]);
    expect(learner.readiness({ forTraffic: true }).reasons).toEqual([]);
  });

  test('a new command is not executed, whatever becomes of the entry that is to record it', async () => {
    class More extends V1 {
      clear = this.command(() => this.put('paid', 0));
    }
    const run = await start(V1);
    const { cluster, done, failure } = run;
    await done(run.list.pay(1));
    await deploy(run, More, [1, 2]);
    await done(cluster.node(1).machine(1).pay(1));
    await cluster.restart(3);
    for (const nodeId of [1, 2, 3]) cluster.disk(nodeId).hang();
    await cluster.advance(50);
    const call = cluster.node(1).machine(1).clear({ timeoutMs: 11_000 });
    expect(await failure(call)).toMatchObject({ outcome: 'not-executed', retryable: true });
  });

  test('timers and effects whose names an upgrade removes become dead letters', async () => {
    class Without extends StrictBase {
      static version = 2;
      static previous = V1;
    }
    const run = await start(V1);
    const id = await run.done(run.list.later());
    await deploy(run, Without);
    expect(statusOn(run, 1).machines[0]).toMatchObject({ version: 2, timers: 0, effects: 0, deadLetters: 2 });
    const admin = run.cluster.node(1).machineAdmin(1);
    expect(await run.done(admin.deadLetters())).toMatchObject([
      { kind: 'timer', name: 'remind', key: 'key', payload: 'payload' },
      { kind: 'effect', name: 'mail', key: id, payload: 'text' },
    ]);
    expect(await run.done(admin.retryDeadLetters([1, 2]))).toEqual({ removed: [], failed: [1, 2] });
  });

  test('a migration that fails is never proposed, and a corrected one goes on', async () => {
    class Broken extends V1 {
      static version = 2;
      static previous = V1;
      static migrate(old) {
        old.numbers.clear();
        throw new Error('a typo');
      }
      constructor(options) {
        super(options);
        this.migrations?.push('DELETE FROM numbers', 'a typo');
      }
    }
    const run = await start(V1);
    await run.done(run.list.pay(1));
    await deploy(run, Broken);
    const leader = run.cluster.leaderOf(0);
    expect(run.status(leader).upgrade.error).toMatch(
      /migration to version 2 of Broken failed.*(typo|syntax)/,
    );
    expect(await run.failure(leader.machineAdmin(1).upgrade())).toMatchObject({
      code: 'MACHINE_MIGRATION_FAILED',
    });
    expect(await run.done(leader.machine(1).pay(1))).toBe(2);
    await deploy(run, V2);
    expect(await run.done(run.cluster.node(1).machine(1).pay(1))).toBe(1_003);
  });
});

describe('the state of a new version', () => {
  class V1 extends StrictMachine {
    static smId = 1;
    state = { total: 0, limits: { daily: 5 } };
    add = this.command(() => void (this.state.total++, this.state.limits.daily++));
    all = this.view(() => this.state);
  }
  const upgraded = async (...classes) => {
    const run = await start(V1);
    await run.done(run.list.add());
    await deploy(run, classes.at(-1));
    return (await onEveryNode(run))[0];
  };

  test('carries over without migrate, and new fields get their initial values', async () => {
    class V2 extends V1 {
      static version = 2;
      static previous = V1;
      state = { total: 100, limits: { daily: 100, monthly: 7 }, fees: new Map() };
    }
    expect(await upgraded(V2)).toEqual({ total: 1, limits: { daily: 6, monthly: 7 }, fees: new Map() });
  });

  test('passes through each version, whose migrate is not inherited', async () => {
    class V2 extends V1 {
      static version = 2;
      static previous = V1;
      static migrate = ({ total }) => ({ cents: 100 * total, at: new Date() });
      state = { cents: 0, at: new Date(0) };
    }
    class V3 extends V2 {
      static version = 3;
      static previous = V2;
    }
    expect(await upgraded(V3)).toEqual({ cents: 100, at: expect.any(Date) });
  });

  test('is the same whether or not a snapshot of 0.2.0 has turned a Buffer into a Uint8Array', async () => {
    const made = [];
    class Old extends Machine {
      static smId = 1;
      state = { bytes: Buffer.from('bytes') };
      touch = this.command(() => {});
      constructor() {
        super();
        if (made.push(this) % 2 === 0) this.state.bytes = new Uint8Array(this.state.bytes);
      }
    }
    class New extends StrictMachine {
      static smId = 1;
      static version = 2;
      static previous = Old;
      static migrate = ({ bytes }) => ({ isBuffer: Buffer.isBuffer(bytes) });
      state = { isBuffer: true };
      all = this.view(() => this.state.isBuffer);
    }
    const run = await start(New);
    await run.done(proposeOld(run.leader, [['touch']]));
    expect(await onEveryNode(run)).toEqual([false, false, false]);
  });

  test('the old class can go once status says so, also for a node that has lost its disk', async () => {
    const run = await start(V1);
    const { cluster, done } = run;
    await done(run.list.add());
    class V2 extends V1 {
      static version = 2;
      static previous = V1;
    }
    await deploy(run, V2);
    const needed = () => [1, 2, 3].map((nodeId) => statusOn(run, nodeId).machines[0].oldestVersionNeeded);
    expect(needed()).toContain(1);
    await cluster.advance(40_000);
    expect(needed()).toEqual([2, 2, 2]);
    class Alone extends V2 {}
    await deploy(run, Alone);
    cluster.crash(3);
    cluster.loseDisk(3);
    await done(cluster.boot(3));
    await cluster.advance(20_000);
    expect(await onEveryNode(run)).toEqual(range(3).map(() => ({ total: 1, limits: { daily: 6 } })));
  });

  test.each([
    [{ state: { sum: 0 } }, /no longer has .*state.total \(number\).*static migrate/],
    [{ version: 1 }, /static version = 2/],
    [{ smId: 2 }, /same smId/],
    [{ previous: undefined }, /must be the class of the previous version/],
    [{ previous: onSqlite(StrictSqliteMachine) }, /must extend StrictMachine or Machine/],
    [{ state: { total: 0, limits: { daily: 0 }, url: new URL('https://example.com') } }, /state.url.*URL/],
  ])('a class with %j is refused at the start', async ({ state, ...statics }, message) => {
    class V2 extends V1 {
      state = state ?? this.state;
    }
    await expect(start(Object.assign(V2, { version: 2, previous: V1 }, statics))).rejects.toThrow(message);
  });

  test('a new group runs the old steps of the schema by the rules that they were written for', async () => {
    const migrations = ['SAVEPOINT s; CREATE TABLE numbers (key TEXT, number); RELEASE s'];
    class Old extends onSqlite(SqliteMachine) {
      migrations = migrations;
    }
    class Strict extends onSqlite(StrictSqliteMachine) {
      static version = 2;
      static previous = Old;
      migrations = migrations;
    }
    const run = await start(Strict);
    expect(await run.done(run.list.all())).toEqual({});
    expect(run.status().version).toBe(2);
  });

  test.each([
    [
      'gets an argument',
      (machine) => machine.command(z.int(), () => {}),
      /V2.add is a command with an argument/,
    ],
    ['becomes a view', (machine) => machine.view(() => {}), /V2.add is a view without an argument/],
  ])('a class in which a command %s is refused at the start', async (_, define, message) => {
    class V2 extends V1 {
      static version = 2;
      static previous = V1;
      add = define(this);
    }
    await expect(start(V2)).rejects.toThrow(message);
  });

  test('a step of the schema that was edited is refused at the start', async () => {
    const Old = onSqlite(StrictSqliteMachine);
    class Edited extends Old {
      static version = 2;
      static previous = Old;
      migrations = ['CREATE TABLE numbers (key TEXT PRIMARY KEY, number NOT NULL, note TEXT)'];
    }
    await expect(start(Edited)).rejects.toThrow(/step 1 differs. Add new steps at the end/);
  });
});

test('an upgrade that comes while a checkpoint is being written gets a checkpoint of its own', async () => {
  class V1 extends inMemory(StrictMachine) {
    touch = this.command(() => this.put('touched', 1));
  }
  const after = (previous, version) => Object.assign(class extends previous {}, { version, previous });
  const run = await start(V1);
  await run.done(run.list.touch());
  for (const nodeId of [1, 2, 3])
    Object.assign(run.cluster.volume(nodeId).options, { clock: run.cluster.clock, delayMs: () => 50 });
  await deploy(run, after(after(V1, 2), 3));
  await run.cluster.advance(60_000);
  expect([1, 2, 3].map((nodeId) => statusOn(run, nodeId).machines[0].oldestVersionNeeded)).toEqual([3, 3, 3]);
});
