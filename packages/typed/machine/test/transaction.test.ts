import { format, inspect } from 'node:util';
import { decodeState, encodeValue } from '@gaios/codec';
import { describe, expect, jest, test } from '@jest/globals';
import { cloneDraft } from '../src/transaction/clone-draft.ts';
import { StateTransaction } from '../src/transaction/state-transaction.ts';
import { sampleState, snapshotOf } from './random-handlers.ts';

type Properties = Record<string, unknown>;

const run = <State>(state: State, handler: (seen: State) => unknown): State => {
  const transaction = new StateTransaction(state);
  try {
    handler(transaction.state as State);
    return transaction.commit() as State;
  } catch (error) {
    transaction.rollback();
    throw error;
  }
};

const seenOf = <State>(state: State): State => new StateTransaction(state).state as State;

const small = () => ({
  count: 0,
  object: { a: 1 } as Properties,
  list: [1, { b: 2 }, 3] as unknown[],
  map: new Map<unknown, Properties>([['key', { c: 3 }]]),
  set: new Set<unknown>(['member']),
  bytes: Uint8Array.of(1, 2, 3),
  date: new Date(0),
});
type Small = ReturnType<typeof small>;

const failure = (code: string, path: string, words = '') =>
  expect.objectContaining({
    code,
    facts: expect.objectContaining({ path }),
    message: expect.stringContaining(words),
  });

describe('what a handler sees', () => {
  test.each<[string, (state: Small) => unknown]>([
    ['JSON.stringify', (state) => JSON.stringify(state)],
    ['console.log', (state) => format(state, state.list, [state.map], state.set)],
    [
      'console.log of iterators',
      (state) => {
        const begun = state.set.values();
        return format(begun.next(), begun, state.map.keys(), state.map.entries(), state.list.values());
      },
    ],
    ['encodeValue', (state) => encodeValue({ result: state }, { exact: true })],
    [
      'instanceof',
      (state) =>
        Object.values(state).map((part) =>
          [Object, Array, Map, Set, Uint8Array, Date].map((type) => (part as unknown) instanceof type),
        ),
    ],
    ['Array.isArray', (state) => Object.values(state).map((part) => Array.isArray(part))],
    ['constructor', (state) => Object.values(state).map((part) => part.constructor)],
    ['the tag', (state) => Object.values(state).map((part) => Object.prototype.toString.call(part))],
    [
      'descriptors',
      (state) =>
        inspect(
          [state.object, state.list, state.map].map((part) => Object.getOwnPropertyDescriptors(part)),
          { depth: 9 },
        ),
    ],
    ['Object.isFrozen', (state) => [state, state.list, state.map].map((part) => Object.isFrozen(part))],
    ['Object.fromEntries', (state) => JSON.stringify(Object.fromEntries(state.map))],
    ['text', (state) => [String(state.list), state.list.join('-')]],
    [
      'keys that are no indexes',
      (state) => ['01', '1.0', '-0', '', ' 1', '4294967295'].map((key) => key in state.list),
    ],
    [
      'a method on another object',
      (state) => [state.list.push.call([0], 1), state.set.has.call(new Set([1]), 1)],
    ],
    [
      'an iterator after a break',
      (state) => {
        const keys = state.map.keys();
        const [first] = keys;
        return [first, ...keys, state.map.set('late', {}).size, ...keys];
      },
    ],
    ['helpers of iterators', (state) => (state.map.keys() as { toArray?: () => unknown }).toArray?.()],
    [
      'an heir',
      (state) => [
        Object.keys(Object.assign(Object.create(state.object) as object, { a: 2 })),
        state.object.a,
      ],
    ],
    [
      'a push of many',
      (state) => [state.list.splice(1, 0, ...Array.from({ length: 70_000 }, () => 0)), state.list.length],
    ],
  ])('%s is as on plain data', (_, read) => {
    const change = (state: Small) => {
      state.object.added = [
        state.list.shift(),
        state.map.set(1, state.map.get('key')!).size,
        state.set.add(2).size,
      ];
      return read(state);
    };
    expect(change(seenOf(small()))).toEqual(change(small()));
  });

  test('console.log shows cycles, and each change', () => {
    const show = (state: ReturnType<typeof sampleState>) => [
      inspect(state, { depth: null }),
      inspect(state.set.add(5), { depth: null }),
    ];
    expect(show(seenOf(sampleState()))).toEqual(show(sampleState()));
  });

  test.each<[string, (state: Small) => unknown, ErrorConstructor]>([
    ['a negative length', (state) => (state.list.length = -1), RangeError],
    ['a fraction as length', (state) => (state.list.length = 0.5), RangeError],
    ['forEach without a function', (state) => state.map.forEach(undefined as never), TypeError],
    ['find without a function', (state) => state.list.find(undefined as never), TypeError],
  ])('%s throws as on plain data', (_, handler, type) => {
    expect(() => run(small(), handler)).toThrow(type);
  });

  test('a clone keeps sharing and cycles, and has no tie to the state', () => {
    const make = (state: ReturnType<typeof sampleState>) => {
      state.map.delete('b');
      return [
        state,
        new Map([
          [
            state.set,
            new (class {
              list = state.list;
            })(),
          ],
        ]),
      ] as const;
    };
    const state = sampleState();
    const clone = cloneDraft(make(seenOf(state)));
    expect(snapshotOf(clone)).toBe(snapshotOf(structuredClone(make(sampleState()))));
    clone[0].buffer.fill(0);
    expect(snapshotOf(state)).toBe(snapshotOf(sampleState()));
  });

  test('what is no draft is cloned or refused as by structuredClone', () => {
    const value = [
      /a/g,
      new Error('e'),
      new Float64Array(1),
      Object.assign([], { 2: 0, name: 1 }),
      JSON.parse('{"__proto__":1}'),
    ];
    expect(cloneDraft(value)).toEqual(structuredClone(value));
    for (const refused of [() => {}, new WeakMap()])
      expect(() => cloneDraft({ refused })).toThrow('could not be cloned');
    const memory = new ArrayBuffer(4);
    expect([cloneDraft(memory, { transfer: [memory] }).byteLength, memory.byteLength]).toEqual([4, 0]);
  });
});

describe('a commit', () => {
  test.each([
    [1, 2],
    [undefined, { a: 1 }],
    [{ a: 1 }, null],
  ])('replaces the state %j by %j', (before, after) => {
    const transaction = new StateTransaction(before);
    expect(transaction.state).toEqual(before);
    transaction.state = after;
    expect(transaction.commit()).toEqual(after);
  });

  test('cuts the ties to constants, frozen or not', () => {
    const constant = Object.freeze({ tags: ['a'], bytes: Buffer.from('a'), date: new Date(0) });
    const state = run({ one: constant, two: constant }, () => {});
    const copied = run({} as typeof state, (seen) => {
      Object.assign(seen, state);
      expect(seen.one).toBe(constant);
    });
    run(copied, ({ one }) => [
      one.tags.push('b'),
      one.bytes.fill(0),
      one.date.setTime(1),
      Object.assign(one, { added: 1 }),
    ]);
    expect(constant).toEqual({ tags: ['a'], bytes: Buffer.from('a'), date: new Date(0) });
    expect(copied.two).toEqual({ tags: ['a', 'b'], bytes: Buffer.of(0), date: new Date(1), added: 1 });
  });

  test('gives overlapping views their own memory', () => {
    const state = run(small(), (seen) => (seen.object.part = seen.bytes.subarray(1)));
    const loaded = decodeState(Buffer.from(snapshotOf(state), 'hex')) as Small;
    for (const each of [state, loaded])
      expect(run(each, (seen) => seen.bytes.fill(0)).object.part).toEqual(Uint8Array.of(2, 3));
  });

  test('hides how bytes lie in memory', () => {
    const seen = seenOf({ pooled: Buffer.from('pooled') }).pooled;
    expect([seen.byteOffset, seen.buffer.byteLength]).toEqual([0, 6]);
  });

  test('takes a state that is deeper than the stack', () => {
    const state = run<Properties>({ next: null }, (seen) => {
      for (let depth = 0; depth < 30_000; depth++) seen.next = { next: seen.next };
    });
    const atEnd = (seen: Properties) => {
      let last = seen;
      while (last.next !== null) last = last.next as Properties;
      last.next = Symbol();
    };
    expect(() => run(state, atEnd)).toThrow(/^state\.next.*….*\.next cannot be encoded/);
  });

  test.each<[string, (state: Small) => unknown, string, string]>([
    ['a function', (state) => (state.object.f = () => {}), 'state.object.f', 'function'],
    ['a symbol', (state) => state.list.push(Symbol()), 'state.list[3]', 'symbol'],
    ['an instance', (state) => (state.map.get('key')!.e = new Error()), 'state.map.get("key").e', 'Error'],
    [
      'a promise, deep down',
      (state) => state.map.set(5, { a: [new Set([Promise.resolve()])] }),
      'state.map.get(5).a[0].values()[0]',
      'Promise',
    ],
    ['an instance as a key', (state) => state.map.set(/a/, {}), 'state.map.keys()[1]', 'RegExp'],
    ['an instance as a member', (state) => state.set.add(/a/), 'state.set.values()[1]', 'RegExp'],
    ['an instance under an object', (state) => state.map.set({}, { a: /a/ }), 'state.map.get(…).a', 'RegExp'],
    [
      'an element that has moved',
      (state) => [(state.list[2] = /a/), state.list.shift()],
      'state.list[1]',
      'RegExp',
    ],
    [
      'a symbol as a key',
      (state) => Reflect.set(state.object, Symbol('s'), 1),
      'state.object[Symbol(s)]',
      'symbol',
    ],
    [
      'a new getter',
      (state) =>
        (state.object = {
          get a() {
            return 1;
          },
        }),
      'state.object.a',
      'getter',
    ],
    [
      'a hidden property',
      (state) => (state.object = Object.defineProperty({}, 'a', { value: 1 })),
      'state.object.a',
      'enumerable',
    ],
    ['a deleted element', (state) => Reflect.deleteProperty(state.list, 1), 'state.list[1]', 'hole'],
    ['an element beyond the end', (state) => (state.list[5] = 1), 'state.list[3]', 'hole'],
    ['a name on an array', (state) => (state.list[-1] = 1), 'state.list', 'named properties'],
    ['a name on a map', (state) => Object.assign(state.map, { a: 1 }), 'state.map', 'use its methods'],
    ['a name on a set', (state) => Object.assign(state.set, { a: 1 }), 'state.set', 'use its methods'],
    [
      'a name on a date',
      (state) => Object.assign(state.date, { a: 1 }),
      'state.date',
      'Date with properties',
    ],
    [
      'a native method on a map',
      (state) => Map.prototype.set.call(state.map, 1, 2),
      'state.map',
      'call the methods of the map itself',
    ],
    ['defineProperty', (state) => Object.defineProperty(state, 'a', { value: 1 }), 'state.a', 'assign it'],
    [
      'a defined getter',
      (state) => Object.defineProperty(state, 'count', { get: () => 1 }),
      'state.count',
      'assign it',
    ],
    ['the key __proto__', (state) => (state.object['__proto__'] = {}), 'state.object', 'use a Map'],
    [
      'an heir of the state',
      (state) => (state.object.heir = Object.create(state.object)),
      'state.object.heir',
      'inherits',
    ],
    ['a proxy', (state) => (state.object.proxy = new Proxy(state.list, {})), 'state.object.proxy', 'proxy'],
    [
      'transferred bytes',
      ({ bytes }) => structuredClone(bytes, { transfer: [bytes.buffer] }),
      'state.bytes',
      'transferred',
    ],
  ])('refuses %s with its path, and changes nothing', (_, mistake, path, words) => {
    const state = small();
    const transaction = new StateTransaction(state);
    const seen = transaction.state as Small;
    seen.count++;
    seen.bytes.fill(0);
    seen.date.setTime(1);
    try {
      mistake(seen);
    } catch {
      // A handler that catches the error fails all the same.
    }
    expect(() => transaction.commit()).toThrow(failure('NOT_ENCODABLE', path, words));
    transaction.rollback();
    expect(snapshotOf(state)).toBe(snapshotOf(small()));
  });

  test('takes what was wrong only for a while', () => {
    const state = run(small(), (seen) => {
      seen.object.f = () => {};
      delete seen.object.f;
      seen.list[2] = Symbol();
      seen.list.pop();
      seen.list[3] = 5;
      seen.list[2] = 4;
    });
    expect(state).toEqual({ ...small(), list: [1, { b: 2 }, 4, 5] });
  });

  test.each<[string, (state: Small) => unknown, string]>([
    ['array', (state) => (state.list[2 ** 32 - 2] = 1), 'state.list'],
    ['bigint', (state) => (state.object.a = -(1n << (2n ** 23n + 8n))), 'state.object.a'],
  ])('refuses too large an %s', (_, handler, path) => {
    expect(() => run(small(), handler)).toThrow(failure('VALUE_TOO_LARGE', path));
  });

  test('applies any number of splices', () => {
    const handler = (list: unknown[]) => {
      for (let step = 0; step < 100; step++) {
        list[(step * 53) % list.length] = -step;
        list.splice(
          (step * 37) % list.length,
          step % 3,
          ...Array.from({ length: step === 5 ? 2000 : step % 4 }, () => [step]),
        );
      }
      return list;
    };
    const numbers = () => Array.from({ length: 500 }, (_, index) => index);
    expect(run(numbers(), handler)).toEqual(handler(numbers()));
  });
});

describe('after its transaction', () => {
  const kept = (end: 'commit' | 'rollback') => {
    const state = small();
    const transaction = new StateTransaction(state);
    const seen = transaction.state as Small;
    const parts = { ...seen, get: seen.map.get.bind(seen.map), keys: seen.map.keys() };
    transaction[end]();
    return { state, ...parts };
  };

  describe.each(['commit', 'rollback'] as const)('ended by a %s', (end) => {
    test.each<[string, (parts: ReturnType<typeof kept>) => unknown, string]>([
      ['reading', ({ object }) => object.a, 'state.object'],
      ['writing', ({ list }) => (list[0] = 1), 'state.list'],
      ['listing', ({ object }) => Object.keys(object), 'state.object'],
      ['a method', ({ get }) => get('key'), 'state.map'],
      ['an iterator', ({ keys }) => keys.next(), 'state.map'],
      ['cloning', ({ set }) => cloneDraft([set]), 'state.set'],
      ['storing', ({ state, set }) => run(state, (seen) => (seen.set = set)), 'state.set'],
      [
        'storing within a new object',
        ({ state, set }) => run(state, (seen) => (seen.object = { set })),
        'state.set',
      ],
    ])('%s throws', (_, use, path) => {
      expect(() => use(kept(end))).toThrow(failure('TRANSACTION_ENDED', path, 'keep state only in `state`'));
    });

    test('bytes and dates no longer reach the state, and console.log says what a proxy was', () => {
      const { state, bytes, date, list } = kept(end);
      bytes.fill(0);
      date.setTime(1);
      expect(state).toEqual(small());
      expect(format(list)).toBe('[state.list, read by a handler that has ended]');
    });
  });

  test('a commit cannot be rolled back, nor a rollback committed', () => {
    const [first, second] = [new StateTransaction({}), new StateTransaction({})];
    first.commit();
    second.rollback();
    expect(() => first.rollback()).toThrow('invariant');
    expect(() => second.commit()).toThrow('invariant');
  });
});

describe('the cost', () => {
  test.each<[string, (list: number[]) => unknown]>([
    ['shift', (list) => list.shift()],
    ['unshift', (list) => list.unshift(1)],
    ['splice', (list) => list.splice(500, 1, 1, 2)],
    ['push and pop', (list) => [list.pop(), list.push(1)]],
    ['emptying', (list) => (list.length = 0)],
  ])('of a %s that is rolled back does not grow with the array', (_, handler) => {
    let reads = 0;
    const list = new Proxy(
      Array.from({ length: 1000 }, () => 0),
      {
        get: (target, key) => (reads++, Reflect.get(target, key)),
      },
    );
    handler(seenOf(list));
    expect(reads).toBeLessThan(10);
  });

  test('of taking the oldest entries of a map grows only with their number', () => {
    const map = new Map(Array.from({ length: 10_000 }, (_, index) => [index, index]));
    const seen = seenOf(map);
    const lookups = jest.spyOn(Map.prototype, 'get');
    for (let count = 0; count < 100; count++) seen.delete(seen.keys().next().value!);
    const count = lookups.mock.calls.length;
    lookups.mockRestore();
    expect(count).toBeLessThan(1500);
    expect([seen.size, map.size]).toEqual([9900, 10_000]);
  });
});
