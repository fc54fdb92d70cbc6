import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { eq } from 'drizzle-orm';
import { integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { range } from '@gaios/test-harness/kinds';
import { MemoryNumbers, SqliteNumbers, strictKinds } from '@gaios/test-harness/strict';
import { replicaOf } from '../../../machine/src/index.ts';
import { unchecked } from '../../../../node/src/index.ts';
import { drizzle } from '../../../sm-sqlite/src/drizzle.ts';
import { LiveViews } from '../../src/live/live-views.ts';
import { startUsers } from './users.ts';

afterEach(() => void jest.restoreAllMocks());

const VIEWS = 100;
/** The sweep comes to it last. */
const LAST = VIEWS - 1;

/** Watchers begin in the order of their numbers, each for its own subject. `runs` has the number of each view that runs. */
const startWatching = async (Numbers, view, argumentOf = (at) => at) => {
  const runs = [];
  let replica;
  class Board extends Numbers {
    touch = this.command(unchecked(), () => void (replica = replicaOf(this)));
    /** The argument is no hint. */
    write = this.command(unchecked(), (key) => this.put(key.trim(), 1));
    nest = this.command(() => void (this.state.users = new Map([[LAST, { cart: [] }]])));
    push = this.command(() => this.state.users.get(LAST).cart.push('pen'));
    of = this.view(unchecked(), (at) => (runs.push(at), this.numberOf(`key ${at}`)));
    inRoom = this.view(unchecked(), ({ at }) => void runs.push(at));
    mine = this.view(({ caller }) => void runs.push(caller.at));
    total = this.view(() => void runs.push('total'));
  }
  const { cluster, done, leader } = await startUsers(Board, {}, { voters: 1, node: { development: false } });
  const as = (at) => leader.machine(1, { caller: { subject: `user ${at}`, at } });
  const board = leader.machine(1);
  await done(Numbers === MemoryNumbers ? board.nest() : board.touch(null));
  const got = [];
  const follow = async (watcher, at) => {
    for await (const value of watcher) got[at] = value;
  };
  const watchers = range(VIEWS).map((at) =>
    view === 'mine' ? as(at).live(view) : board.live(view, argumentOf(at)),
  );
  watchers.push(board.live('total'));
  for (const [at, watcher] of watchers.entries()) follow(watcher, at).catch(() => {});
  await cluster.advance(200);
  const runsAfter = async (command) => {
    runs.length = 0;
    await done(command);
    await cluster.advance(100);
    // Hints neither add a run nor save one.
    expect([runs.length, new Set(runs).size]).toEqual([VIEWS + 1, VIEWS + 1]);
    return runs;
  };
  const firstAfter = async (command) => (await runsAfter(command)).slice(0, 6);
  return {
    cluster,
    done,
    board,
    as,
    got,
    runs,
    watchers,
    runsAfter,
    firstAfter,
    observer: () => replica.observer,
  };
};

describe.each(strictKinds)('on a %s, a live view runs first', (_kind, Numbers) => {
  test('if it shares a value with the argument, or has no value at all', async () => {
    const { board, firstAfter } = await startWatching(Numbers, 'of');
    expect(await firstAfter(board.touch({ ids: [LAST] }))).toEqual(expect.arrayContaining([LAST, 'total']));
  });

  test('if the handler writes its key', async () => {
    const { board, firstAfter } = await startWatching(Numbers, 'of');
    expect(await firstAfter(board.write(` ${LAST}`))).toContain(LAST);
  });

  test('if it reads the caller of the command', async () => {
    const { as, firstAfter } = await startWatching(Numbers, 'mine');
    for (const at of [30, 50, 70]) expect(await firstAfter(as(at).touch(null))).toContain(at);
  });
});

const numbers = sqliteTable('numbers', { key: text(), number: integer() });

class DrizzleNumbers extends SqliteNumbers {
  db = drizzle(() => this.database);
  put(key, number) {
    this.db.insert(numbers).values({ key, number }).returning().all();
  }
  numberOf(key) {
    return this.db.select().from(numbers).where(eq(numbers.key, key)).get()?.number;
  }
}

test.each([
  ['SQL', SqliteNumbers],
  ['Drizzle', DrizzleNumbers],
])('the parameters that a view binds through %s are hints', async (_, Numbers) => {
  const { board, firstAfter, got } = await startWatching(Numbers, 'of');
  expect(await firstAfter(board.write(` key ${LAST}`))).toContain(LAST);
  expect(got[LAST]).toBe(1);
});

test('the keys on the way to a changed object are hints', async () => {
  const { board, firstAfter } = await startWatching(MemoryNumbers, 'of');
  expect(await firstAfter(board.push())).toContain(LAST);
});

test('a value that many views share helps them, and does not drown a rare one', async () => {
  const roomOf = (at) => ({ tenant: 'acme', room: at < 80 ? 'hall' : 'attic', at });
  const { board, runsAfter } = await startWatching(MemoryNumbers, 'inRoom', roomOf);
  const runs = await runsAfter(board.touch(roomOf(LAST)));
  expect(runs.indexOf(LAST)).toBeLessThan(6);
  expect(runs.indexOf(LAST - 1)).toBeLessThan(runs.indexOf(60));
});

test('the sweep finds a change without a hint', async () => {
  const { board, firstAfter, got } = await startWatching(MemoryNumbers, 'of');
  expect(await firstAfter(board.write(`key ${LAST}`))).not.toContain(LAST);
  expect(got[LAST]).toBe(1);
});

const countEachRunAs = (ms, runs) => {
  const run = Reflect.get(LiveViews.prototype, 'run');
  jest.spyOn(LiveViews.prototype, 'run').mockImplementation(function (poll) {
    const { length } = runs;
    return run.call(this, poll) + ms * (runs.length - length);
  });
};

test('a sweep that outlasts the requests reaches every view, while wrong hints never pause', async () => {
  const { board, cluster, done, runs } = await startWatching(MemoryNumbers, 'of');
  // A sweep takes 16 s.
  countEachRunAs(10, runs);
  runs.length = 0;
  for (const _ of range(100)) {
    await done(board.touch(range(10)));
    await cluster.advance(200);
  }
  expect(new Set(runs).size).toBe(VIEWS + 1);
  expect(runs.filter((at) => at === 5).length).toBeGreaterThan(20);
});

test('a watcher that asks again just after its run misses no sweep', async () => {
  const { board, cluster, done, runs, got } = await startWatching(MemoryNumbers, 'of', (at) =>
    Math.min(at, 97),
  );
  await done(board.write('key 97'));
  await cluster.advance(100);
  expect(got.slice(97, VIEWS)).toEqual([1, 1, 1]);
  // A sweep takes 20 s.
  countEachRunAs(40, runs);
  runs.length = 0;
  for (const _ of range(50)) {
    await done(board.touch(null));
    await cluster.advance(1_000);
  }
  expect(runs.filter((at) => at === 97).length).toBeGreaterThan(1);
});

test('no hints are collected once the watchers have gone', async () => {
  const { board, cluster, done, watchers, observer } = await startWatching(MemoryNumbers, 'of');
  await done(board.touch(null));
  expect(observer().changeHint).toBeDefined();
  for (const watcher of watchers) void watcher.return();
  await cluster.advance(31_000);
  expect([observer().changeHint, observer().viewHint]).toEqual([undefined, undefined]);
});
