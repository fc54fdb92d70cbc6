import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { copyOfQuery, copyOfResult, Uncopyable } from './plain-copy.ts';

/** All objects that can be reached from a value. */
const objectsIn = (value: unknown): Set<unknown> => {
  const found = new Set([value]);
  for (const each of found) {
    if (typeof each !== 'object' || each === null) found.delete(each);
    else if (each instanceof Map || each instanceof Set) for (const item of [...each].flat()) found.add(item);
    else for (const item of Object.values(each)) found.add(item);
  }
  return found;
};

const row = () => ({ tags: ['a'] });
const { freeze } = Object;

class Account {
  cents = 1;
  last = row();
}
class Rows extends Array {}
class Index extends Map {}
class Id extends Uint8Array {}
class Refusal extends Error {
  account = new Account();
}
class Tagged extends Account {
  get [Symbol.toStringTag]() {
    return 'Tagged';
  }
}
class Watched extends EventEmitter {
  cents = 1;
}
class Safe {
  #cents = 1;
  get cents() {
    return this.#cents;
  }
}

test.each<[string, unknown]>([
  ['objects and arrays', { rows: [row(), row()], none: undefined, big: 1n }],
  ['an object without a prototype', Object.assign(Object.create(null), { row: row() })],
  ['a key named __proto__', JSON.parse('{"__proto__":{"a":[1]}}')],
  ['maps, sets and dates', new Map([[row(), new Set([row(), new Date(5)])]])],
  ['bytes', [Buffer.from('a'), Uint8Array.of(1), Float64Array.of(0.5)]],
  ['a short array with properties', Object.assign([row()], { next: row() })],
  ['a long array with properties', Object.assign(Array.from({ length: 99 }, row), { next: row() })],
  ['a frozen object that holds another', Object.freeze({ row: row() })],
  ['a frozen object that holds a frozen map', freeze({ map: freeze(new Map([[1, 2]])) })],
  ['a frozen object that holds a frozen date', freeze({ at: freeze(new Date(5)) })],
  ...[new Map([[1, row()]]), new Set([1]), new Date(5), Buffer.from('a'), Buffer.alloc(99)].map((each) => [
    `a ${each.constructor.name} with properties`,
    Object.assign(each, { next: row(), hasMore: true }),
  ]),
  ['an instance', { accounts: [new Account()] }],
  ['a frozen instance that holds an object', freeze(new Account())],
  ['instances of subclasses', [Rows.of(row()), new Index([[1, row()]]), Id.of(1, 2)]],
  ['an instance with a tag', new Tagged()],
  ['an emitter with fields', new Watched()],
  ['a DataView', freeze({ view: freeze(new DataView(new ArrayBuffer(8))) })],
  ['an error that holds an instance', new Refusal('no')],
])('a copy of %s is equal, and shares nothing', (_, value) => {
  const made = copyOfResult(value);
  expect(made).toStrictEqual(value);
  const originals = objectsIn(value);
  expect([...objectsIn(made)].filter((each) => originals.has(each))).toEqual([]);
});

test('a copy of a Buffer has memory of its own', () => {
  const bytes = Buffer.from('a');
  copyOfResult(bytes).fill(0);
  expect(bytes.toString()).toBe('a');
});

test('plain data of another realm is copied', () => {
  const value = runInNewContext('({ list: [{}], map: new Map([[1, 2]]) })');
  const made = copyOfResult(value);
  made.list[0].edited = true;
  made.map.clear();
  expect([Object.keys(value.list[0]), value.map.size]).toEqual([[], 1]);
});

test('cycles and shared parts keep their shape, at any depth', () => {
  const [shared, root] = [row(), Object.create(null)];
  let last = root;
  for (let depth = 0; depth < 50_000; depth++) last = last.next = {};
  Object.assign(last, { root, shared, again: shared });
  const made = copyOfResult(root);
  let end = made;
  while (end.next !== undefined) end = end.next;
  expect([end === last, end.root === made, end.shared === end.again]).toEqual([false, true, true]);
});

test('a frozen cycle is copied if one of its objects holds something changeable', () => {
  const [first, second] = [{}, { row: row() }];
  first.next = second;
  second.next = first;
  const [made] = copyOfResult([freeze(first), freeze(second)]);
  expect([made === first, made.next === second, made.next.next === made]).toEqual([false, false, true]);
});

test('a frozen object with a getter is copied, since the getter may show the state', () => {
  let cents = 1;
  const view = freeze({
    get cents() {
      return cents;
    },
  });
  const made = copyOfResult(view);
  cents++;
  expect(made.cents).toBe(1);
});

test('what is frozen at every depth is examined only once', () => {
  let looks = 0;
  const watched = new Proxy(freeze({ id: 1 }), { ownKeys: (target) => (looks++, Reflect.ownKeys(target)) });
  const state = freeze([watched]);
  expect(copyOfResult(state)).toBe(state);
  const before = looks;
  expect(copyOfResult({ state }).state).toBe(state);
  expect(looks).toBe(before);
});

test('a result with private fields is refused, and the message names the class', () => {
  class Vault extends Safe {}
  for (const result of [new Safe(), { safes: [new Vault()] }])
    expect(copyOfResult(result)).toBeInstanceOf(Uncopyable);
  expect(copyOfResult(new Safe()).detail).toContain('the class Safe');
});

// The sources are texts, so that no compiler changes them.
test.each([
  ['class { id = 1; #n = 1; static of(other) { return other.#n; } }', true],
  ['class { id = 1; #n() {} m() { this.#n(); } }', true],
  ['class { id = 1; get n() { return hidden.get(this); } }', true],
  ['class { id = 1; static #n = 0; static next() { return ++this.#n; } }', false],
  ['class { id = 1; static async #n() {} static m() { this.#n(); } }', false],
  ['class { id = 1; /* this.#n was private */ url = "page#top" }', false],
])('whether an instance of %s is refused: %s', (source, isRefused) => {
  expect(copyOfResult(runInNewContext(`new (${source})()`)) instanceof Uncopyable).toBe(isRefused);
});

test('an instance in a query stays the same object', () => {
  const query = [new Account(), new Safe(), new Index()];
  expect(copyOfQuery(query).filter((each, at) => each !== query[at])).toEqual([]);
});

test('what a copy would spoil stays the same object', () => {
  class Status {
    static OK = new Status();
    name = 'ok';
  }
  // oxlint-disable-next-line typescript/no-extraneous-class
  class Denied {}
  const closed = { set() {}, clear() {}, delete() {} };
  const kept = [
    Status.OK,
    new Denied(),
    Object.assign(new Error('sold out'), { code: 5 }),
    new URL('https://example.org'),
    Promise.resolve(),
    Readable.from([]),
    new EventEmitter(),
    Object.assign(Promise.resolve(), { id: 1 }),
    () => {},
    new Int32Array(new SharedArrayBuffer(4)),
    freeze(new Safe()),
    freeze({ ok: false, seats: freeze([freeze({ row: 1 })]) }),
    freeze(Object.assign(new Map([[1, freeze({})]]), closed)),
  ];
  expect(copyOfResult(kept).filter((each, at) => each !== kept[at])).toEqual([]);
  const hostile = {
    get field() {
      throw new Error('no');
    },
  };
  expect(copyOfResult(hostile) === hostile).toBe(true);
});
