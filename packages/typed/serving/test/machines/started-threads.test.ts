/** Each time limit starts a thread, which takes longer than a call. So no ordinary call may need one, even under a release. */

import { Script } from 'node:vm';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { connect } from '../../../client/src/index.ts';
import { StrictMachine } from '../../../../node/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import {
  LockMachine,
  Locks,
  MapMachine,
  Queue,
  QueueMachine,
  ReplicatedMap,
} from '../../../recipes/src/index.ts';
import { freePort } from '../../../../../test/support/ports.ts';
import { release, TABLE, titles } from '../releases/fleet.ts';

const CHAT = `class Chat extends StrictMachine {
  static smId = 1;
  static groups = 1;
  state = { count: 0 };
  post = this.command(unchecked(), (room) => { this.state.count++; this.emit({ room }); }, { key: (room) => room });
  notify = this.command(() => void this.mail.add(1));
  count = this.view(() => this.state.count);
  rooms = this.feed(unchecked(), { by: ({ room }) => room, key: (room) => room, filter: (event, room) => event.room === room });
  searched = this.feed(unchecked(), ({ room }, text) => room.includes(text));
  mail = this.effect();
}`;

let [node, client, address] = [];
const runs = jest.spyOn(Script.prototype, 'runInContext');

beforeAll(async () => {
  address = `127.0.0.1:${await freePort()}`;
  node = await runAlone({
    machines: release(CHAT, titles([TABLE], 2)),
    stateMachines: () => [new LockMachine(), new QueueMachine(), new MapMachine()],
    clients: { address, authenticate: () => ({ subject: 'ann' }), authorize: () => true },
  });
  client = await connect(address, { token: 'any' });
  closesLater(() => client.close());
  await chat().post('a');
}, 60_000);
afterAll(async () => {
  jest.restoreAllMocks();
  await closeAll();
});

const chat = () => client.machine(1, { key: 'a', groups: 1 });

const threadsOf = async (call) => {
  runs.mockClear();
  await call();
  return runs.mock.calls.filter(([, options]) => options?.timeout !== undefined).length;
};

/** Makes changes until the watcher has got something. */
const watching = async (items, change) => {
  const iterator = items[Symbol.asyncIterator]();
  const got = [];
  void iterator.next().then((item) => got.push(item));
  while (got.length === 0) await change();
  expect(got[0].done).toBe(false);
  await iterator.return();
};

const RECIPES = {
  'a write and a read of the map': (of) =>
    new ReplicatedMap(of).set('k', 1).then(() => new ReplicatedMap(of).get('k')),
  'a watcher of the map': (of) =>
    watching(new ReplicatedMap(of).watch('k'), () => new ReplicatedMap(of).set('k', 2)),
  'a job that goes to a waiting worker': async (of) => {
    const taking = new Queue(of, 'q').take();
    await new Queue(of, 'q').add('job', { delayMs: 100 });
    await (await taking).finish();
  },
  'the hand-over of a lock': async (of) => {
    const held = await new Locks(of).acquire('l', { ttlMs: 10_000 });
    const next = new Locks(of).acquire('l', { ttlMs: 10_000 });
    await new ReplicatedMap(of).set('k', 3);
    await held.release();
    await (await next).release();
  },
};

const CALLS = {
  ...RECIPES,
  'a command with a key function': () => client.machine(1).post('a'),
  'a command with an idempotency key': () => chat().post('a', { idempotencyKey: crypto.randomUUID() }),
  'a command of the node': () => node.machine(1).post('a'),
  'a view': () => chat().count(),
  'a command and a view on SQLite': () =>
    client
      .machine(2)
      .add('x')
      .then(() => client.machine(2).total()),
  'a command over HTTP': async () => {
    const headers = { 'content-type': 'application/json', authorization: 'Bearer any' };
    expect(
      (await fetch(`http://${address}/machines/2/add`, { method: 'POST', headers, body: '"y"' })).status,
    ).toBe(200);
  },
  'a watcher of a feed': () => watching(chat().watch('rooms', { argument: 'a' }), () => chat().post('a')),
  'a live view': () => watching(chat().live('count'), () => chat().post('a')),
  'an effect': async () => {
    let stop;
    const performed = new Promise(
      (resolve) =>
        (stop = node.perform(
          class extends StrictMachine {
            static smId = 1;
          },
          'mail',
          resolve,
        )),
    );
    await Promise.all([chat().notify(), performed]);
    stop();
  },
};

test.each(Object.entries(CALLS))('%s starts no thread', async (_, call) => {
  expect(await threadsOf(() => call(client))).toBe(0);
});

test('a function of a feed that calls other code keeps its limit', async () => {
  expect(
    await threadsOf(() => watching(chat().watch('searched', { argument: 'a' }), () => chat().post('a'))),
  ).toBeGreaterThan(0);
});
