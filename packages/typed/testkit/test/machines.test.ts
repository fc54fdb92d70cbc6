import { existsSync } from 'node:fs';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { groupOfKey, reject, StrictMachine } from 'gaios';
import { z } from 'zod';
import { StrictSqliteMachine } from '../../sm-sqlite/src/index.ts';
import { TestMachines } from '../src/machines.ts';

const DAY_MS = 86_400_000;
const opened = [];
const start = (...parameters) => opened[opened.push(new TestMachines(...parameters)) - 1];
afterEach(() => {
  jest.useRealTimers();
  for (const each of opened.splice(0)) each.close();
});

class InMemory extends StrictMachine {
  state = { lines: [] };
  write(line) {
    this.state.lines.push(line);
  }
  lines = this.view(() => this.state.lines);
}

class OnSqlite extends StrictSqliteMachine {
  migrations = ['CREATE TABLE lines (line TEXT)'];
  write(line) {
    this.database.run('INSERT INTO lines VALUES (?)', line);
  }
  lines = this.view(() => this.database.all('SELECT line FROM lines').map(({ line }) => line));
}

describe.each([InMemory, OnSqlite])('%p', (Base) => {
  class Diary extends Base {
    static smId = 1;
    note(line, by) {
      this.write(line);
      this.emit({ line, by });
      if (line.startsWith('throw')) throw new Error('out of ink');
      return line === 'reject' ? reject('NO') : line;
    }
    add = this.command(z.string(), (line, at) => this.note(line, at.caller?.subject));
    slow = this.command(
      z.string().refine(() => new Promise((resolve) => setImmediate(resolve, true))),
      (line) => this.note(line),
    );
    draw = this.command((at) => [at.uuid(), Math.random(), Date.now()]);
    later = this.command(z.any(), ([line, ms]) => this.due.after(line, ms, line));
    on = this.command(z.any(), ([line, ms]) => this.due.set(line, ms, line));
    due = this.timer((line, at) => {
      this.note(`${line} ${at.nowMs / DAY_MS}`);
      if (line === 'daily') this.due.after(line, DAY_MS, line);
    });
    post = this.command(z.string(), (to) => this.mail.add({ to }));
    mail = this.effect((outcome, { to }) => this.note(`${to} ${outcome.value ?? outcome.reason}`));
    mine = this.feed({ by: ({ by }) => by, key: ({ caller }) => caller.subject });
  }

  class Spread extends Diary {
    static smId = 2;
    static groups = 4;
    tell = this.command(z.any(), ({ to, line }) => this.letter.send(line, { key: to }), {
      key: ({ from }) => from,
    });
    receive = this.internal((line) => this.note(line));
    letter = this.message(
      () => Spread,
      'receive',
      (outcome) => this.write(outcome.code ?? outcome.status),
    );
    lose = this.command(() => this.stray.send(''));
    stray = this.message(
      () => Diary,
      'receive',
      (outcome) => this.write(outcome.code),
    );
  }

  test('a call has its schema, its caller, its turn and its transaction', async () => {
    const machines = start([Diary]);
    const diary = machines.machine(Diary, { caller: { subject: 'ann' } });
    await Promise.all([diary.slow('a'), diary.add('b', { idempotencyKey: 'k' })]);
    await diary.add('b', { idempotencyKey: 'k' });
    await expect(diary.add(1)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', outcome: 'not-executed' });
    await expect(diary.add('throw')).rejects.toThrow('out of ink');
    expect(await diary.add('reject')).toMatchObject({ code: 'NO' });
    expect(await diary.lines()).toEqual(['a', 'b']);
    expect(machines.events(Diary)).toEqual([{ line: 'a' }, { line: 'b', by: 'ann' }]);
  });

  test('the options decide time and chance, also under fake timers', async () => {
    jest.useFakeTimers();
    const draw = (seed) => start([Diary], { seed, nowMs: 7 }).machine(Diary).draw();
    const first = await draw(1);
    expect(first[2]).toBe(7);
    expect(await draw(1)).toEqual(first);
    expect(await draw(2)).not.toEqual(first);
  });

  test('each timer fires at its own time, and not a millisecond early', async () => {
    const machines = start([Diary], { nowMs: 0 });
    const diary = machines.machine(Diary);
    await diary.later(['daily', DAY_MS]);
    await diary.on(['date', 1.5 * DAY_MS]);
    machines.advance(3 * DAY_MS - 1);
    expect(await diary.lines()).toEqual(['daily 1', 'date 1.5', 'daily 2']);
    machines.advance(1);
    expect((await diary.lines()).at(-1)).toBe('daily 3');
  });

  test('a timer that fails is reported, after all others have fired', async () => {
    const machines = start([Diary], { nowMs: 0 });
    const diary = machines.machine(Diary);
    await diary.later(['throw', 1]);
    for (let n = 0; n < 150; n++) await diary.on([`${n}`, 5]);
    expect(() => machines.advance(5)).toThrow('out of ink');
    expect(await diary.lines()).toHaveLength(150);
  });

  test('an effect waits for its answer, and continues once', async () => {
    const machines = start([Diary]);
    const diary = machines.machine(Diary);
    const [id] = await Promise.all([diary.post('ann'), diary.post('bob')]);
    const [ann, bob] = machines.effects(Diary, 'mail');
    expect(ann).toMatchObject({ id, payload: { to: 'ann' } });
    bob.giveUp('moved');
    ann.answer('sent');
    ann.answer('again');
    expect(await diary.lines()).toEqual(['bob moved', 'ann sent']);
    expect(machines.effects(Diary, 'mail')).toEqual([]);
    expect(() => machines.effects(Diary, 'fax')).toThrow('it has mail');
  });

  test('keys choose the group, and messages are delivered or refused', async () => {
    const machines = start([Spread]);
    const [from, to] = ['a', 'b'];
    expect(groupOfKey(from, 4)).not.toBe(groupOfKey(to, 4));
    const [sender, receiver] = [from, to].map((key) => machines.machine(Spread, { key }));
    await machines.machine(Spread).tell({ from, to, line: 'hello' });
    await sender.tell({ from, to, line: 'reject' });
    await expect(sender.tell({ from, to, line: 'throw' })).rejects.toThrow('out of ink');
    await sender.lose();
    await expect(receiver.tell({ from, to })).rejects.toMatchObject({ code: 'WRONG_GROUP' });
    expect(await receiver.lines()).toEqual(['hello']);
    expect(await sender.lines()).toEqual(['done', 'NO', 'COMMAND_FAILED', 'UNKNOWN_STATE_MACHINE']);
  });

  test('watchers, feeds and live views follow until the end', async () => {
    const machines = start([Diary]);
    const [ann, bob] = ['ann', 'bob'].map((subject) => machines.machine(Diary, { caller: { subject } }));
    const [all, mine, live] = [machines.machine(Diary).watch(), ann.watch('mine'), ann.live('lines')];
    expect((await live.next()).value).toEqual([]);
    const [next, own] = [live.next(), mine.next()];
    await bob.add('his');
    expect((await next).value).toEqual(['his']);
    await ann.add('hers');
    expect((await all.next()).value.event.line).toBe('his');
    expect((await own).value.event.line).toBe('hers');
    const last = mine.next();
    machines.close();
    await expect(last).rejects.toMatchObject({ code: 'CLOSED' });
    await expect(ann.add('late')).rejects.toMatchObject({ code: 'CLOSED' });
  });
});

test('a migration that fails is named, and leaves no folder', () => {
  let folder;
  class Broken extends StrictSqliteMachine {
    static smId = 1;
    migrations = ['CREATE TABEL t (a)'];
    constructor(options) {
      super(options);
      folder = options.directory;
    }
  }
  expect(() => start([Broken])).toThrow('TABEL');
  expect([folder, existsSync(folder)]).toEqual([expect.stringContaining('gaios-test-'), false]);
});

test('SQL has the time of the test', async () => {
  class Clock extends OnSqlite {
    static smId = 1;
    now = this.command(() => this.database.value('SELECT CURRENT_TIMESTAMP'));
  }
  const machines = start([Clock]);
  machines.advance(DAY_MS);
  expect(await machines.machine(Clock).now()).toBe('2030-01-02 00:00:00');
});

test('the dates of fake timers are dates in arguments, states and results', async () => {
  class Stamps extends InMemory {
    static smId = 1;
    stamp = this.command(z.date(), (date) => this.write([date, new Date()]));
  }
  jest.useFakeTimers({ now: 3 });
  const stamps = start([Stamps], { nowMs: 7 }).machine(Stamps);
  await stamps.stamp(new Date());
  expect((await stamps.lines())[0].map((date) => date.getTime())).toEqual([3, 7]);
});

class Spin extends InMemory {
  static smId = 1;
  begin = this.command(() => this.again.set('', 0));
  again = this.timer(() => this.again.set('', 0));
}

test('a timer that lets no time pass ends the jump', async () => {
  const machines = start([Spin]);
  await machines.machine(Spin).begin();
  expect(() => machines.advance(1)).toThrow('without a delay');
});

test('mistakes in a test are named', () => {
  for (const classes of [Spin, [], [new Spin()], [undefined]])
    expect(() => start(classes)).toThrow('an array of classes');
  expect(() => start([Spin, class extends Spin {}])).toThrow('the same smId');
  expect(() => start([Spin], { now: 1 })).toThrow('has no option `now`');
  expect(() => start([Spin], { nowMs: new Date() })).toThrow('nowMs must be an integer');
  expect(() => start([Spin]).advance(-1)).toThrow('ms must be an integer');
  expect(() => start([Spin]).machine(7)).toThrow('pass the class of machine 7');
});
