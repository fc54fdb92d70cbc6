/** A migration on the plain state ends as one on drafts does. */

import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { encodeState } from '@gaios/codec';
import { processHeap } from '../../../schemas/src/heap-room.ts';
import { MigrationTransaction } from '../src/memory/migration-transaction.ts';
import { StateWalk } from '../src/memory/state-walk.ts';

const fillHeap = (share) =>
  jest.spyOn(processHeap, 'usedBytes').mockReturnValue(share * processHeap.limitBytes());
beforeEach(() => void fillHeap(0));
afterEach(() => void jest.restoreAllMocks());

const CONSTANT = Object.freeze({ tags: ['new'] });

const sample = () => {
  const orders = new Map([1, 2, 3].map((id) => [id, { cents: id, lines: [id] }]));
  const odd = JSON.parse('{ "__proto__": [1] }');
  const state = {
    orders,
    last: orders.get(3),
    open: new Set(orders.values()),
    odd,
    names: Object.create(null),
  };
  return Object.assign(state, { at: new Date(5), bytes: Buffer.alloc(2), self: state });
};

const bytesOf = (state) => Buffer.from(encodeState(state, { exact: true })).toString('hex');

const changes = {
  'adds a field': (old) => old.orders.forEach((order) => (order.currency = 'EUR')),
  'shares a constant': (old) =>
    old.orders
      .set(9, (old.last.more = CONSTANT))
      .get(1)
      .lines.push(CONSTANT),
  'rebuilds a map': (old) => (old.orders = new Map([...old.orders].map(([id, order]) => [id, { order }]))),
  'deletes and sets again': (old) => old.orders.delete(1) && old.orders.set(1, delete old.last.cents),
  'changes bytes and dates': (old) => old.bytes.fill(old.at.setTime(7)),
  'adds an object as a key': (old) => old.open.add((old.last.more = CONSTANT)),
  freezes: (old) => Object.freeze(Object.assign(old.last, { more: CONSTANT })),
  'stores a function': (old) => (old.last.cents = () => 1),
  'stores an instance': (old) => old.orders.set(1, { pattern: /a/ }),
  'leaves a hole': (old) => (old.last.lines[5] = 1),
  'names a property of an array': (old) => (old.last.lines.name = 1),
  'names a property of a map': (old) => (old.orders.name = 1),
  'uses a symbol': (old) => (old.last[Symbol('s')] = 1),
  'defines a getter': (old) => Object.defineProperty(old.last, 'x', { get: () => 1, enumerable: true }),
};

const run = (change, { draftsMax = 1, isBeingRead = false, state = sample() } = {}) => {
  const holder = { state };
  const transaction = new MigrationTransaction(holder, { revision: 2, draftsMax, isBeingRead });
  try {
    transaction.run((old) => (change(old), old));
    const result = transaction.commit();
    return { holder, transaction, result, end: bytesOf(result) };
  } catch ({ code }) {
    return { holder, transaction, end: code };
  }
};

describe.each(Object.entries(changes))('a migration that %s', (_, change) => {
  const { end } = run(change, { draftsMax: Infinity });

  test('has the same outcome, and can be undone', () => {
    const plain = run(change);
    expect([plain.transaction.isPlain, plain.end]).toEqual([true, end]);
    expect(plain.result === undefined).toBe(end === 'NOT_ENCODABLE');
    expect(plain.result?.last.more).not.toBe(CONSTANT);
    expect(Object.isFrozen(plain.result?.last ?? {})).toBe(false);
    plain.transaction.rollback();
    expect(bytesOf(plain.holder.state)).toBe(bytesOf(sample()));
  });

  test('does not notice what a view has frozen', () => {
    const state = sample();
    Object.freeze(state.last);
    expect(run(change, { state }).end).toBe(end);
  });

  test('does not write to a state that a snapshot reads', () => {
    const state = sample();
    expect([run(change, { state, isBeingRead: true }).end, bytesOf(state)]).toEqual([end, bytesOf(sample())]);
  });
});

test('a migration in place copies no object that it keeps', () => {
  const state = sample();
  expect(run(changes['shares a constant'], { state }).result.last).toBe(state.last);
});

test('a snapshot gives way to a migration if the heap has no room for both', () => {
  const state = sample();
  const steps = new StateWalk({ state }, undefined).run([1, 2].values());
  const { end } = run(changes['adds a field'], { state, isBeingRead: true });
  expect(steps.next().value).toBe(1);

  fillHeap(0.15);
  expect(run(changes['adds a field'], { state, isBeingRead: true }).result).toBe(state);
  expect(bytesOf(state)).toBe(end);
  expect(() => steps.next()).toThrow('a migration changed the state');
});

test('a migration that touches few objects stays on drafts', () => {
  expect(run((old) => (old.renamed = old.orders), { draftsMax: 3 }).transaction.isPlain).toBe(false);
});
