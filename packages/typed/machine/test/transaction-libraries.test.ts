/** Common libraries, and the rarer operations of the language, do on drafts what they do on plain data. */

/* oxlint-disable unicorn/no-array-sort, unicorn/no-array-reverse */

import { inspect } from 'node:util';
import { serialize } from 'node:v8';
import { describe, expect, jest, test } from '@jest/globals';
import * as dateFns from 'date-fns';
import fc from 'fast-check';
import _ from 'lodash';
import * as R from 'ramda';
import { cloneDraft } from '../src/transaction/clone-draft.ts';
import { Drafts } from '../src/transaction/drafts.ts';
import { Elements } from '../src/transaction/elements.ts';
import { copyState, StateTransaction } from '../src/transaction/state-transaction.ts';
import { handlers, runHandler, sampleState, snapshotOf } from './random-handlers.ts';

const shop = () => ({
  numbers: [3, 1, 2, 3, 10],
  users: [
    { id: 2, name: 'bob', tags: ['b'], since: new Date(86_400_000) },
    { id: 1, name: 'ann', tags: ['a', 'b'], since: new Date(0) },
  ],
  object: { id: 1, inner: { list: [[1], [2, [3]]] }, names: new Set(['x']) },
  map: new Map([['id', { id: 5, stock: new Map([[1, 2]]) }]]),
  set: new Set([1, { id: 2 }]),
  empty: new Map(),
  date: new Date(1e12),
  period: { start: new Date(0), end: new Date(3e8) },
  bytes: Buffer.alloc(2, 'ab'),
});

/** A frozen draft must have the real prototype, so it has no hook for `inspect`. Node.js 26 then prints `Proxy(…)`. */
const textOf = (value) =>
  inspect(value, { depth: 9, maxArrayLength: 50, compact: true, breakLength: Infinity }).replaceAll(
    /Proxy\(|(?<=[\]}])\)/g,
    '',
  );

const outcomeOf = (handler, state) => {
  try {
    return textOf(handler(state));
  } catch (error) {
    return error.name;
  }
};

/** What the handler returns or throws, and the state after it. A plain state counts only if it can be stored. */
const onPlain = (handler, make = shop) => {
  const state = make();
  const outcome = outcomeOf(handler, state);
  try {
    return [outcome, snapshotOf(state)];
  } catch {
    return undefined;
  }
};

const onDrafts = (handler, make = shop, revision?) => {
  const transaction = new StateTransaction(make(), revision);
  const outcome = transaction.run(() => outcomeOf(handler, transaction.state));
  return [outcome, snapshotOf(transaction.commit())];
};

const words = (text) => text.trim().split(/\s+/);
const hasId = (value) => value?.id === 1 || value === 3;
const PARTS = Object.keys(shop());

/** Calls each of the functions with each part of the state, in each of the forms. Returns the rows of both kinds of state. */
const callAll = (library, names, forms) => {
  const rows = { onDrafts: [], onPlain: [] };
  for (const name of words(names)) {
    if (typeof library[name] !== 'function') throw new Error(`there is no function ${name}`);
    for (const part of PARTS)
      for (const form of forms) {
        const handler = (state) => library[name](...form(state[part], state, shop()[part]));
        const expected = onPlain(handler);
        if (expected === undefined) continue;
        rows.onPlain.push([name, part, ...expected]);
        rows.onDrafts.push([name, part, ...onDrafts(handler)]);
      }
  }
  return rows;
};

describe('lodash', () => {
  test.each([
    [
      `clone cloneDeep compact entries flatten flattenDeep head invert isArrayLike isBuffer isDate isEmpty isMap isObject
      isPlainObject isSet keys keysIn last max reverse size sum tail toArray toPairs toPlainObject uniq values`,
      [(part) => [part]],
    ],
    [
      `countBy dropWhile filter find findKey findLast flatMap forEach forOwn groupBy keyBy map mapValues maxBy omitBy
      orderBy partition pickBy reject remove some sortBy uniqBy`,
      [(part) => [part, hasId]],
    ],
    [
      'concat difference eq includes intersection isEqual isMatch union unionWith without xor zip',
      [(part, _state, twin) => [part, twin], (part, state) => [state.users, part]],
    ],
    [
      'at get has omit pick unset',
      [(part) => [{ part }, 'part.id'], (part) => [{ part }, 'part.inner.list']],
    ],
    ['chunk drop fill nth pull pullAt slice take', [(part) => [Array.isArray(part) ? part : [part], 1]]],
    ['assign defaults defaultsDeep merge', [(part, state) => [state.object, { inner: { part }, part }]]],
    ['set', [(part, state) => [state, 'object.made[0].part', part]]],
  ])('%s', (names, forms) => {
    const rows = callAll(_, names, forms);
    expect(rows.onDrafts).toEqual(rows.onPlain);
  });

  test('a deep clone that is stored has all entries', () => {
    const handler = (state) =>
      (state.copy = _.cloneDeep(_.omit(state, 'bytes'))).map.get('id').stock.set(3, 4);
    expect(onDrafts(handler)).toEqual(onPlain(handler));
  });
});

describe('Ramda', () => {
  test.each([
    [
      'clone empty flatten head isEmpty keys last length reverse tail toPairs toString type uniq values',
      [(part) => [part]],
    ],
    [
      'all filter find groupBy map partition pickBy reject sortBy takeWhile uniqBy',
      [(part) => [hasId, part]],
    ],
    [
      'append concat difference equals identical includes mergeDeepRight mergeRight union without zip',
      [(part, _state, twin) => [part, twin], (part, state) => [part, state.users]],
    ],
    ['dissoc has pluck prop', [(part) => ['id', part]]],
    ['assocPath', [(part, state) => [['users', 0, 'part'], part, state]]],
  ])('%s', (names, forms) => {
    const rows = callAll(R, names, forms);
    expect(rows.onDrafts).toEqual(rows.onPlain);
  });
});

test.each([
  ['endOfMonth formatISO getTime isDate isValid startOfDay toDate', (state) => [state.date]],
  ['addDays addMonths setHours subWeeks', (state) => [state.date, 2]],
  ['compareAsc differenceInDays isAfter isEqual isSameDay', (state) => [state.date, state.period.end]],
  ['eachDayOfInterval intervalToDuration', (state) => [state.period]],
  ['clamp isWithinInterval', (state) => [state.date, state.period]],
  ['max min', (state) => [state.users.map(({ since }) => since)]],
])('date-fns: %s', (names, form) => {
  for (const name of words(names)) {
    const handler = (state) => (state.result = Reflect.get(dateFns, name)(...form(state)));
    expect(onDrafts(handler)).toEqual(onPlain(handler));
  }
});

test('native code that would find a map empty fails instead', () => {
  expect(onDrafts((state) => serialize(state.map))[0]).toBe('Error');
});

describe.each(['freeze', 'seal', 'preventExtensions'])('Object.%s', (lock) => {
  test.each([
    (part) => [Object.isFrozen(part), Object.isSealed(part), Object.isExtensible(part), part],
    (part) => [Object.getOwnPropertyDescriptors(part), Object.keys(part), JSON.stringify(part)],
    (part) => Reflect.set(part, Object.keys(part)[0] ?? 'size', 7),
    (part) => Reflect.set(part, 'more', 7),
    (part) => Reflect.deleteProperty(part, Array.isArray(part) ? 'length' : 'id'),
    (part) => (part.push ?? part.add ?? part.set).call(part, 8, 9),
    (part) => part.pop(),
    (part) => [Reflect.set(part, 'length', 1), part.length],
    (part) => part.sort(),
    (part) => (part[0] ?? part.inner).list.push(1),
    (part) => cloneDraft(part),
  ])('then %s', (use) => {
    for (const part of ['numbers', 'users', 'object', 'map', 'set']) {
      const handler = (state) => use(Object[lock](state[part]));
      expect([part, ...onDrafts(handler)]).toEqual([part, ...onPlain(handler)]);
    }
  });

  test('lasts until the handler ends', () => {
    const transaction = new StateTransaction(shop());
    Object[lock](transaction.state.numbers);
    expect(Object.isExtensible(transaction.commit().numbers)).toBe(true);
  });

  test('in a view does not keep later handlers from their changes', () => {
    const handler = (state) => [state.object.id++, state.numbers.push(4)];
    const locked = () => _.tap(shop(), (state) => Object[lock](state.numbers));
    for (const revision of [1, 2]) expect(onDrafts(handler, locked, revision)).toEqual(onPlain(handler));
  });
});

describe('revision 1', () => {
  test.each([
    [(state) => Object.freeze(state.object), /frozen/],
    [(state) => Object.seal(state.numbers), /sealed/],
    [(state) => Object.preventExtensions(state.map), /frozen/],
    [(state) => _.isEmpty(state.map), /a map with properties/],
    [(state) => _.cloneDeep(state.set), /a set with properties/],
  ])('still refuses %s', (handler, message) => {
    expect(() => onDrafts(handler, shop, 1)).toThrow(message);
  });

  test('still takes a length beyond the limit for a while', () => {
    const handler = ({ numbers }) => [(numbers.length = 2 ** 30), (numbers.length = 2)];
    expect(onDrafts(handler, shop, 1)).toEqual(onPlain(handler));
    expect(onDrafts(handler)[0]).toBe('GaiosError');
  });
});

test.each([
  ['in revision 1', () => new Drafts(1)],
  ['with copies of its arrays', () => new Drafts(2, 6)],
])('a random handler does what it does on plain data %s', (_name, begin) => {
  fc.assert(
    fc.property(handlers, ({ steps }) => {
      const [drafts, twin] = [begin(), { state: copyState(sampleState()) }];
      const holder = { state: drafts.show(copyState(sampleState()), undefined, undefined) };
      expect(runHandler(holder, { steps })).toEqual(runHandler(twin, { steps }));
      expect(snapshotOf(drafts.commit(holder.state))).toBe(snapshotOf(twin.state));
    }),
    { numRuns: Number(process.env.RUNS ?? 40) },
  );
});

describe('the cost', () => {
  const LENGTH = 3_000;
  const numbers = () => ({ list: _.range(LENGTH).map((index) => (index * 7) % LENGTH) });

  const callsOf = (owner, method, handler, make) => {
    const real = owner[method];
    let calls = 0;
    owner[method] = function (...given) {
      calls++;
      return real.apply(this, given);
    };
    try {
      expect(onDrafts(handler, make)).toEqual(onPlain(handler, make));
    } finally {
      owner[method] = real;
    }
    return calls;
  };

  test.each([
    ({ list }) => _.remove(list, (number) => number % 2 === 0),
    ({ list }) => _.pullAll(list, _.range(LENGTH / 2)),
    ({ list }) => _.attempt(() => _.pullAt(list, _.range(LENGTH / 2))),
  ])('of %s grows only with the length', (handler) => {
    expect(callsOf(Elements.prototype, 'set', handler, numbers)).toBeLessThan(10 * LENGTH);
  });

  test('of removing from many arrays is a few runs of the handler', () => {
    const handler = jest.fn((lists) => lists.map((list) => _.remove(list, (number) => number % 2 === 0)));
    const lists = () => _.range(20).map((index) => _.range(400 + index));
    expect(onDrafts(handler, lists)).toEqual(onPlain(handler, lists));
    expect(handler).toHaveBeenCalledTimes(2 + 1);
  });

  test.each([({ list }) => list.reverse(), ({ list }) => list.sort((a, b) => a - b)])(
    'of %s is no entry in a map for each element',
    (handler) => expect(callsOf(Map.prototype, 'set', handler, numbers)).toBeLessThan(LENGTH / 10),
  );
});

describe('holes', () => {
  test.each([
    (list, far) => (list[far] = 1),
    (list, far) => (list.length = far),
    (list, far) => [(list[far] = 1), Object.keys(list), inspect(list)],
    (list, far) => [(list[far] = 1), list.splice(1, far - 1), (list[far] = 1)],
    (list, far) => _.times(40, (index) => [(list[(index + 1) * (far / 40)] = 1), list.push(2), list.shift()]),
    (list, far) => _.times(far / 1000, (index) => (list[index * 1000] = 1)),
  ])('of %s take no memory', (handler) => {
    for (const revision of [1, 2]) {
      const near = new StateTransaction([1, 2], revision).state;
      expect(textOf(handler(near, 4_000))).toBe(textOf(handler([1, 2], 4_000)));
      const transaction = new StateTransaction([1, 2], revision);
      const before = process.memoryUsage().heapUsed;
      handler(transaction.state, 16_000_000);
      // They would take 128 MB.
      expect(process.memoryUsage().heapUsed - before).toBeLessThan(64e6);
      expect(() => transaction.commit()).toThrow('hole');
    }
  });

  test('may be filled in any order, among splices', () => {
    const handler = ({ numbers: list }) => {
      for (let step = 0; step < 60; step++) {
        list[list.length + (step % 7) * 40] = step;
        list.splice((step * 37) % list.length, step % 3, -step);
        if (step % 20 === 19) list.length -= 3;
      }
      const keys = Object.keys(list).join();
      for (let index = list.length - 1; index >= 0; index--) list[index] ??= 0;
      return keys;
    };
    expect(onDrafts(handler)).toEqual(onPlain(handler));
  });
});
