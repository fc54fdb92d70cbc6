/** What every programmer does in a handler. Nothing here may stop a group, or pass in silence. */

import { randomUUID } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { reject, unchecked } from '../../../../node/src/index.ts';
import { start } from '@gaios/test-harness/kinds';
import {
  deploy,
  MemoryNumbers,
  onEveryNode,
  SqliteNumbers,
  statusOn,
  strictKinds,
} from '@gaios/test-harness/strict';

const production = { node: { development: false } };
const fail = (thrown) => {
  throw thrown;
};
const inMemory = (rows) => (Numbers) => (Numbers === MemoryNumbers ? rows : {});
const onSqlite = (rows) => (Numbers) => (Numbers === SqliteNumbers ? rows : {});
const everywhere = (rows) => () => rows;

/** Each is a handler, and what the caller is told. */
const failing = [
  everywhere({
    'a throw': [() => fail(new Error('no such user')), /threw: no such user/],
    'a TypeError': [(machine) => machine.user.name, /threw: Cannot read properties of undefined/],
    'a misspelt variable': [() => totl + 1, /threw: totl is not defined/],
    'state in another field': [(machine) => void machine.cache.set('key', 1), /changes the field cache/],
    'a thrown string': [() => fail('oops'), /threw: oops/],
    'a thrown undefined': [() => fail(undefined), /threw: a value that is not an Error/],
    'a UNIQUE violation': [(machine) => machine.insert('changed', 2), /threw: UNIQUE constraint failed/],
    'a promise': [() => Promise.reject(new Error('late')), /must be synchronous/],
    'an instance of a class as result': [() => ({ url: new URL('https://example.com') }), /result.url.*URL/],
    'a result beyond the limit': [() => 'x'.repeat(2 ** 21), /returned something that cannot be sent/],
    'a function in an event': [(machine) => machine.emit({ callback: fail }), /event.callback/],
    'a symbol in a payload': [(machine) => machine.mail.add([Symbol('to')]), /payload\[0\]/],
    'a number as the key of a timer': [(machine) => machine.alarm.set(1, 1), /takes a string as key/],
  }),
  inMemory({
    'an instance of a class in the state': [
      ({ state }) => void state.kept.push({ error: new Error('kept') }),
      /cannot be stored: state.kept\[0\].error.*Error/,
    ],
    'a hole in an array': [({ state }) => void (state.kept[5] = 1), /cannot be stored: state.kept/],
    'a far index': [({ state }) => void (state.kept[3e7] = 1), /state.kept is too large/],
    'a great length': [({ state }) => void (state.kept.length = 1e9), /state.kept is too large/],
    'a new array of holes': [({ state }) => void (state.kept = Array(1e9)), /state.kept is too large/],
    'an array of holes as result': [() => Array(1e9), /result is too large/],
    'an array of holes as event': [(machine) => machine.emit(Array(1e9)), /hole|too large/],
    'a thrown part of the state': [({ state }) => fail(state.kept), /threw: a value that is not an Error/],
  }),
  onSqlite({
    'a typo in SQL': [
      ({ database }) => database.run('UPDATE nmbers SET number = 1'),
      /no such table: nmbers/,
    ],
    'a NOT NULL violation': [(machine) => machine.put('none', null), /NOT NULL constraint failed/],
    'a boolean as parameter': [(machine) => machine.put('flag', true), /can only bind/],
    'the local time in SQL': [
      ({ database }) => database.value("SELECT datetime('now', 'localtime')"),
      /SQL calls datetime/,
    ],
    'a COMMIT': [({ database }) => database.exec('COMMIT'), /Gaios begins and ends the transaction/],
    'a deferred foreign key': [
      ({ database }) =>
        database.exec(`CREATE TABLE notes (key TEXT REFERENCES numbers DEFERRABLE INITIALLY DEFERRED);
          INSERT INTO notes VALUES ('missing')`),
      /FOREIGN KEY constraint failed in the table notes/,
    ],
  }),
];

const STAMP = new Intl.DateTimeFormat('en', { timeZone: 'UTC', dateStyle: 'short', timeStyle: 'medium' });
const DEFAULTS = Object.freeze({ tags: [] });

/** Each is a handler whose result is kept, and what that must be. */
const working = [
  everywhere({
    'crypto.randomUUID()': [() => crypto.randomUUID(), expect.stringMatching(/^[0-9a-f-]{36}$/)],
    'Math.random()': [() => Math.random(), expect.any(Number)],
    'at.uuid() and at.random()': [
      (_, at) => `${at.uuid()} ${at.random()}`,
      expect.stringMatching(/^.{36} 0\./),
    ],
    'Intl.DateTimeFormat': [(_, at) => Number(STAMP.format() === STAMP.format(at.nowMs)), 1],
    'Date.now() and new Date()': [(_, at) => Date.now() + new Date().getTime() - 2 * at.nowMs, 0],
  }),
  inMemory({
    'a Date in the state': [
      ({ state }) => (state.kept.push(new Date(5)), state.kept[0].toISOString()),
      '1970-01-01T00:00:00.005Z',
    ],
    'a Buffer in the state': [
      ({ state }) => (state.kept.push(Buffer.from('hi')), state.kept[0].toString('hex')),
      '6869',
    ],
    'a frozen constant in the state': [
      ({ state }) => (state.kept.length === 0 ? state.kept.push(DEFAULTS) : state.kept[0].tags.push(1)),
      1,
    ],
    structuredClone: [({ state }) => structuredClone(state).kept.length, 0],
  }),
];

let calls = 0;

/** Each is a handler that a transaction cannot save, and what `development` says about it. */
const forking = everywhere({
  'an imported source of chance': [
    (machine) => machine.put('id', randomUUID()),
    /behaves differently each time.*at.uuid/,
  ],
  'a variable of the module': [(machine) => machine.put('calls', ++calls), /behaves differently each time/],
  'the day by performance.now()': [
    () => Math.floor((performance.timeOrigin + performance.now()) / 86_400_000),
    /behaves differently each time.*performance.now/,
  ],
  'the days by process.hrtime': [() => Math.floor(process.hrtime()[0] / 86_400), /behaves differently/],
  'the days by process.hrtime.bigint': [() => process.hrtime.bigint() / 10n ** 14n, /behaves differently/],
  'the days by process.uptime': [() => Math.floor(process.uptime() / 86_400), /behaves differently/],
  'a reject that is dropped': [() => void reject('NO'), /called reject\('NO'\) and then succeeded/],
});

describe.each(strictKinds)('%s', (_kind, Numbers) => {
  const rowsOf = (tables) => tables.flatMap((table) => Object.entries(table(Numbers)));
  const classWith = (handler) =>
    class Shop extends Numbers {
      cache = new Map();
      order = this.command((at) => handler(this, at));
      echo = this.command(unchecked(), (value) => value);
      alarm = this.timer(() => {});
      mail = this.effect();
    };

  // One cluster serves all rows, which also shows that none of them stops it.
  test('each of these fails its own call, changes nothing, and names the member and the cause', async () => {
    let handler;
    const run = await start(
      classWith((machine) => (machine.put('changed', 1), handler(machine))),
      production,
    );
    for (const [mistake, [each, message]] of rowsOf(failing)) {
      handler = each;
      expect([mistake, await run.failure(run.list.order())]).toEqual([
        mistake,
        expect.objectContaining({ code: 'COMMAND_FAILED', message: expect.stringMatching(message) }),
      ]);
      expect(await onEveryNode(run)).toEqual([{}, {}, {}]);
    }
    await run.cluster.waitForConvergence();
    expect(run.status().failures).toMatchObject([
      {
        name: 'order',
        count: rowsOf(failing).length,
        message: expect.stringMatching(/^the command Shop.order /),
      },
    ]);
  });

  test.each(rowsOf(working))(
    '%s just works, also after a checkpoint and a replay',
    async (_, [handler, expected]) => {
      const Shop = classWith((machine, at) => {
        const result = handler(machine, at);
        machine.put(`call ${Object.keys(machine.all.handler()).length}`, result);
        return result;
      });
      const run = await start(Shop);
      const { cluster, done } = run;
      const first = await done(run.list.order());
      await cluster.waitForConvergence();
      if (Numbers === MemoryNumbers) await done(cluster.node(1).checkpoint(0));
      await deploy(run, Shop, [1, 2]);
      const second = await done(cluster.node(3).machine(Shop).order());
      expect([first, second]).toEqual([expected, expected]);
      const all = { 'call 0': first, 'call 1': second };
      expect(await onEveryNode(run)).toEqual([all, all, all]);
      expect(second === first).toBe(typeof expected !== 'object');
    },
  );

  test('a Date and a Buffer come back as they were sent', async () => {
    const { list: shop, done } = await start(classWith(() => {}));
    const { at, bytes } = await done(shop.echo({ at: new Date(5), bytes: Buffer.from('hi') }));
    expect([at.getTime(), Buffer.isBuffer(bytes) && bytes.toString()]).toEqual([5, 'hi']);
  });

  test.each(rowsOf([forking]))(
    'in development, %s is caught at the first call',
    async (_, [handler, message]) => {
      const { list: shop, failure } = await start(classWith(handler));
      const error = await failure(shop.order());
      expect(error).toMatchObject({ code: 'NOT_DETERMINISTIC', message: expect.stringMatching(message) });
      expect(error.message).toMatch(/^the command Shop.order /);
    },
  );

  test.each(rowsOf([forking]).slice(0, 2))(
    'in production, %s is reported within ten seconds',
    async (_, [handler]) => {
      const run = await start(classWith(handler), production);
      await run.done(run.list.order());
      await run.cluster.advance(10_000);
      expect(statusOn(run, 1).forks).not.toHaveLength(0);
    },
  );

  test('in production, state in a variable is reported within ten seconds of making a difference', async () => {
    const counts = new WeakMap();
    const next = (machine) => counts.set(machine, (counts.get(machine) ?? 0) + 1).get(machine);
    const Shop = classWith((machine) => machine.put('seen', next(machine)));
    const run = await start(Shop, production);
    const { cluster, done } = run;
    await done(run.list.order());
    await cluster.waitForConvergence();
    if (Numbers === MemoryNumbers) await done(cluster.node(3).checkpoint(0));
    await deploy(run, Shop, [3]);
    await done(cluster.node(1).machine(Shop).order());
    await cluster.advance(10_000);
    expect(run.logged.filter(({ message }) => /replicas differ/.test(message))).not.toHaveLength(0);
  });

  test('in development, a view that changes the state fails at the first call, and changes nothing', async () => {
    class Shop extends Numbers {
      touch = this.view(() => this.put('seen', 1));
      // oxlint-disable-next-line unicorn/no-array-sort -- that is the mistake
      sorted = this.view(() => this.state.kept.sort());
      copy = this.view(() => structuredClone(this.state?.kept)?.toSorted());
      keep = this.command(() => void this.state?.kept.push('b', 'a'));
    }
    const { list: shop, done, failure } = await start(Shop);
    await done(shop.keep());
    for (const view of Numbers === MemoryNumbers ? ['touch', 'sorted'] : ['touch'])
      expect(await failure(shop[view]())).toMatchObject({
        code: 'MACHINE_QUERY_FAILED',
        message: expect.stringMatching(new RegExp(`the view Shop.${view} .*change`)),
      });
    expect(await done(shop.all())).toEqual({});
    expect(await done(shop.copy())).toEqual(Numbers === MemoryNumbers ? ['a', 'b'] : undefined);
  });
});

test('in production, a sort() in a view is reported within ten seconds, also in an idle group', async () => {
  class Shop extends MemoryNumbers {
    keep = this.command(() => void this.state.kept.push('b', 'a'));
    // oxlint-disable-next-line unicorn/no-array-sort, typescript/require-array-sort-compare -- that is the mistake
    sorted = this.view(() => this.state.kept.sort());
  }
  const run = await start(Shop, production);
  await run.done(run.list.keep());
  await run.cluster.advance(60_000);
  const entries = () => statusOn(run, 1).executedUpTo;
  const before = entries();
  await run.done(run.list.all());
  await run.cluster.advance(60_000);
  expect(entries()).toBe(before);
  await run.done(run.list.sorted());
  await run.cluster.advance(10_000);
  expect(run.logged.filter(({ message }) => /replicas differ/.test(message))).not.toHaveLength(0);
});
