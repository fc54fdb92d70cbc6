/** What a handler leaves to run after it has returned changes nothing, and does not end the process. */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import _ from 'lodash';
import { StrictMachine } from '../../../../node/src/index.ts';
import { start } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, onEveryNode, strictKinds } from '@gaios/test-harness/strict';

const production = { node: { development: false } };
const alone = { voters: 1, ...production };
const fail = () => {
  throw new Error('late');
};

const afterAwait = async (work) => {
  await Promise.resolve();
  work();
};

/** Each runs its work after the handler. */
const ways = {
  await: afterAwait,
  'several awaits': (work) => afterAwait(() => void afterAwait(work)),
  'a callback of a promise': (work) => Promise.resolve().then(work),
  setTimeout: (work) => setTimeout(() => work()),
  setInterval: (work) => {
    const interval = setInterval(() => (clearInterval(interval), work()));
  },
  setImmediate: (work) => setImmediate(() => work()),
  queueMicrotask: (work) => queueMicrotask(work),
  nextTick: (work) => process.nextTick(work),
  'await in a timeout after await': (work) => afterAwait(() => setTimeout(() => void afterAwait(work))),
};

/** `leave(work)` starts work in some way; `ended()` resolves when all of it has run, and its errors were reported. */
const lateWork = (way = afterAwait) => {
  let running = 0;
  return {
    leave: (work) => {
      running++;
      void way(() => (running--, work()));
    },
    ended: async () => {
      do await new Promise((resolve) => setImmediate(resolve));
      while (
        // oxlint-disable-next-line no-unmodified-loop-condition
        running > 0
      );
    },
  };
};

const failuresOf = (run) => (run.status().failures ?? []).map(({ message }) => message);

test('no way to go on later reaches the state, timers, events or effects', async () => {
  let handler;
  class Shop extends MemoryNumbers {
    order = this.command(() => void handler(this));
    alarm = this.timer(() => this.put('alarm', 1));
    mail = this.effect();
  }
  const run = await start(Shop, alone);
  const changes = [
    [(shop) => () => shop.put('late', 1), /state.numbers cannot be changed after its handler/],
    [(shop) => () => (shop.state = {}), /state cannot be changed after its handler/],
    [
      ({ state: { numbers } }) =>
        () =>
          numbers.set('late', 1),
      /state.numbers was used outside/,
    ],
    [(shop) => () => shop.alarm.set('key', 0), /set changes the machine/],
    [(shop) => () => shop.mail.add(), /add changes the machine/],
    [(shop) => () => shop.emit(1), /emit changes the machine/],
  ];
  for (const [name, way] of Object.entries(ways))
    for (const [change, message] of changes) {
      const { leave, ended } = lateWork(way);
      handler = (shop) => leave(change(shop));
      await run.done(run.list.order());
      await ended();
      expect([name, ...failuresOf(run)]).toEqual([name, expect.stringMatching(message)]);
    }
  expect(await onEveryNode(run)).toEqual([{}]);
  expect(run.status().failures[0].count).toBe(Object.keys(ways).length * changes.length);
});

test('a call that fails for its promise changes nothing when it goes on, which may still read', async () => {
  const { leave, ended } = lateWork();
  const seen = [];
  class Shop extends MemoryNumbers {
    set = this.command(() => this.put('a', 1));
    order = this.command(() => {
      leave(() => (seen.push(this.numberOf('a')), this.put('a', 2)));
      return Promise.resolve();
    });
  }
  const run = await start(Shop, alone);
  await run.done(run.list.set());
  expect(await run.failure(run.list.order())).toMatchObject({ code: 'COMMAND_FAILED' });
  await ended();
  expect([seen, await onEveryNode(run)]).toEqual([[1], [{ a: 1 }]]);
});

test.each([true, false])('a view cannot change what it has read (development: %s)', async (development) => {
  const { leave, ended } = lateWork();
  class Shop extends MemoryNumbers {
    set = this.command(() => this.put('a', 1));
    look = this.view(() => {
      const { numbers } = this.state;
      leave(() => numbers.set('late', 1));
      return structuredClone(numbers).size;
    });
  }
  const run = await start(Shop, { voters: 1, node: { development } });
  await run.done(run.list.set());
  for (let call = 0; call < 2; call++) {
    expect(await run.done(run.list.look())).toBe(1);
    await ended();
    expect(await onEveryNode(run)).toEqual([{ a: 1 }]);
  }
});

describe.each(strictKinds)('%s', (_kind, Numbers) => {
  test('reports an error after each kind of handler, and replays it', async () => {
    const { leave, ended } = lateWork();
    class Shop extends Numbers {
      order = this.command((at) => {
        void Promise.reject(new Error('late'));
        this.put('order', 1);
        this.alarm.set('key', at.nowMs);
        this.mail.add();
      });
      alarm = this.timer(() => leave(fail));
      mail = this.effect(() => leave(fail));
      look = this.view(() => leave(fail));
    }
    const run = await start(Shop, alone);
    run.leader.perform(Shop, 'mail', async () => {});
    await run.done(run.list.order());
    await run.done(run.list.look());
    await run.cluster.advance(5_000);
    await ended();
    expect(failuresOf(run).toSorted()).toEqual(
      ['command Shop.order', 'continuation of Shop.mail', 'timer Shop.alarm', 'view Shop.look'].map(
        (member) =>
          `the ${member} started asynchronous work, which failed after the handler had returned: late`,
      ),
    );
    await deploy(run, Shop, [1]);
    await ended();
    expect(await onEveryNode(run)).toEqual([{ order: 1 }]);
  });
});

test('a migration cannot go on later', async () => {
  const { leave, ended } = lateWork();
  class Old extends MemoryNumbers {
    set = this.command(() => this.put('a', 1));
  }
  class New extends Old {
    static version = 2;
    static previous = Old;
    static migrate(old) {
      leave(() => old.numbers.set('late', 1));
      return Object.freeze(old);
    }
  }
  const run = await start(Old, alone);
  await run.done(run.list.set());
  await deploy(run, New, [1]);
  await ended();
  expect(run.status(run.cluster.node(1))).toMatchObject({ version: 2, failures: [{ name: 'migrate' }] });
  expect(await onEveryNode(run)).toEqual([{ a: 1 }]);
});

test('a handler that runs again for lodash adds its effects and events once', async () => {
  class Shop extends StrictMachine {
    static smId = 1;
    state = { list: _.range(1_000) };
    mail = this.effect();
    thin = this.command(() => {
      this.emit(1);
      return [this.mail.add(), _.remove(this.state.list, (number) => number % 2 === 0).length];
    });
    add = this.command(() => this.mail.add());
    all = this.view(() => this.state.list.length);
  }
  const run = await start(Shop, alone);
  const [[id, removed], other] = [await run.done(run.list.thin()), await run.done(run.list.add())];
  expect([id.at(-1), removed, await onEveryNode(run)]).toEqual([other.at(-1), 500, [500]]);
  expect(run.status()).toMatchObject({ events: 1, effects: 2 });
});

// Jest has a `process` of its own.
test("the process survives the errors of late work, and still hears the program's own", () => {
  const script = `
    import { followLateWork, isLateWork } from '${new URL('../../src/strict/late-work.ts', import.meta.url).href}';
    const heard = [];
    process.on('unhandledRejection', (error) => heard.push('rejection ' + error));
    process.on('uncaughtException', (error) => heard.push('exception ' + error));
    process.on('exit', () => console.log(heard.sort().join()));
    const before = setTimeout;
    const shared = new Promise((resolve) => setImmediate(resolve));
    const run = { member: ['command', 'Shop', 'order'], observer: { failed: () => heard.push('reported') } };
    followLateWork(run, () => void shared.then(() => { throw 'late'; }));
    followLateWork(run, () => void setTimeout(() => { throw 'late'; }));
    shared.then(() => { throw isLateWork() || setTimeout !== before; });
    setTimeout(() => { throw isLateWork(); }, 1);`;
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['--conditions=@gaios/source', '--import', 'tsx', '--input-type=module', '--eval', script],
    { cwd: fileURLToPath(new URL('../../../../..', import.meta.url)), encoding: 'utf8' },
  );
  expect([stderr, stdout.trim()]).toEqual(['', 'exception false,rejection false,reported,reported']);
});
