/** The fields of a typed machine beside `state`. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { encodeEntry, replicaOf } from '@gaios/machine';
import { expect, test } from '@jest/globals';
import { reject, StrictMachine } from '../../../../node/src/index.ts';
import { byHand, random } from './by-hand.ts';

class Logger {
  lines = [];
}

const initial = () => ({
  nextId: 1,
  cache: new Map([['a', { hits: 0 }]]),
  seen: new Set([1]),
  seats: Array.from({ length: 5_000 }, () => false),
  settings: { limits: { max: 1 } },
  since: new Date(5),
  bytes: Uint8Array.of(1),
  later: undefined,
});

const shopWith = (handler) => {
  class Shop extends StrictMachine {
    static smId = 1;
    state = { orders: 0, kept: undefined };
    logger = new Logger();
    order = this.command(() => (this.state.orders++, handler(this)));
    look = this.view(() => handler(this));
  }
  const machine = Object.assign(new Shop(), initial());
  const log = byHand(machine);
  const failures = [];
  const replica = replicaOf(machine);
  replica.observer = { ...replica.observer, failed: ({ message }) => failures.push(message) };
  log.upgrade();
  const look = () =>
    decodeValue(replica.view(0, { name: 'look', argument: encodeValue(undefined), gid: 1 }).value);
  return { ...log, failures, look };
};

const changes = [
  ['nextId', (shop) => shop.nextId++],
  ['later', (shop) => (shop.later ??= 5)],
  ['undeclared', (shop) => (shop.undeclared = 1)],
  ['logger', (shop) => void (shop.logger = new Logger())],
  ['cache', (shop) => shop.cache.set('b', 1).size],
  ['cache', (shop) => shop.cache.get('a').hits++],
  ['seen', (shop) => shop.seen.delete(1)],
  ['seats', (shop) => (shop.seats[4_999] = true)],
  ['seats', (shop) => shop.seats.pop()],
  ['settings', (shop) => (shop.settings.limits.min = 0)],
  ['settings', (shop) => delete shop.settings.limits],
  ['since', (shop) => shop.since.setTime(6)],
  ['bytes', (shop) => shop.bytes[0]++],
];

test.each(changes)('a command that changes %s fails, and changes nothing (%#)', (name, handler) => {
  const { call, machine, failures } = shopWith(handler);
  expect([call('order'), call('order')]).toEqual(['failed', 'failed']);
  expect(failures[0]).toMatch(`the command Shop.order changes the field ${String(name)},`);
  expect({ ...machine }).toEqual(expect.objectContaining(initial()));
  expect([machine.state.orders, 'undeclared' in machine]).toEqual([0, false]);
});

test.each(changes)('a view that changes %s gets its answer, and the field is put back (%#)', (_, handler) => {
  const { look, machine } = shopWith(handler);
  const expected = handler(initial());
  expect([look(), look()]).toEqual([expected, expected]);
  expect({ ...machine }).toEqual(expect.objectContaining(initial()));
});

test('a rejection does not let a change through', () => {
  const { call, machine } = shopWith((shop) => (shop.nextId++, reject('NO')));
  expect([call('order'), machine.nextId]).toEqual(['failed', 1]);
});

test('a handler may read the fields, put them into the state, and use an instance of a class', () => {
  const { call, machine } = shopWith((shop) => {
    shop.logger.lines.push('ordered');
    shop.state.kept = shop.settings;
    return shop.cache.get('a').hits + shop.nextId;
  });
  expect([call('order'), machine.state.kept, machine.logger.lines]).toEqual([
    1,
    initial().settings,
    ['ordered'],
  ]);
});

test('the program may set fields between handlers, and a getter is no change', () => {
  let reads = 0;
  const { call, machine } = shopWith((shop) => [shop.nextId, shop.added?.reads]);
  expect(call('order')).toEqual([1, undefined]);
  machine.nextId = 7;
  machine.added = {
    get reads() {
      return ++reads;
    },
  };
  expect(call('order')).toEqual([7, 1]);
});

test('an entry of cluster version 1 replays as it ran', () => {
  const { call, machine } = shopWith((shop) => shop.nextId++);
  const command = {
    kind: 'command',
    name: 'order',
    argument: encodeValue(undefined),
    session: '',
    number: 0,
    floor: 0,
  };
  const entry = encodeEntry({ kind: 'commands', commands: [command], version: 1 }, random);
  const at = { groupIdx: 0, instanceId: 2, batchIndex: 0, nowMs: 1_000, clusterVersion: 1 };
  expect([machine.execute(entry, at).status, call('order'), machine.nextId]).toEqual(['result', 'failed', 2]);
});
