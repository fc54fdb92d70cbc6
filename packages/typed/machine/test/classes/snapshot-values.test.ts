/** What is in the state of a Machine comes back from a snapshot as it was, or the snapshot is refused with its path. */

import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import { decodeState, decodeValue } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import { memoryListOn, range } from '@gaios/test-harness/kinds';
import { Machine } from '../../../../node/src/migrate.ts';

const MemoryList = memoryListOn(Machine);

const holding = (value) => Object.assign(new MemoryList(), { state: { items: [0, value] } });

const snapshotOf = async (machine) => {
  const pieces = [];
  for await (const piece of machine.beginSnapshot().bytes) pieces.push(piece);
  return Buffer.concat(pieces);
};

const reloaded = async (value) => {
  const loaded = new MemoryList();
  await loaded.loadSnapshot(0, holding(value).beginSnapshot().bytes);
  return loaded.state.items[1];
};

/** All that a handler could tell of a value. */
const look = (value) =>
  typeof value !== 'object'
    ? value
    : {
        text: inspect(value),
        isExtensible: Object.isExtensible(value),
        properties: Object.entries(Object.getOwnPropertyDescriptors(value)).map(([key, each]) => [
          key,
          { ...each, value: look(each.value) },
        ]),
      };

const cycle = () => {
  const object = { list: [] };
  object.list.push(object);
  return Object.freeze(object);
};

test.each([
  ['a Buffer beside a Uint8Array', [Uint8Array.of(1), Buffer.from('hi'), Uint8Array.of(2), Buffer.alloc(0)]],
  ['long lists', [Buffer.alloc(100), new Uint8Array(100), range(100)]],
  ['dates', [new Date(1_700_000_000_001), new Date(NaN)]],
  ['frozen things', [{ a: {} }, [1.5], [], new Map([[1, 2]]), new Set(), new Date(0)].map(Object.freeze)],
  ['sealed things', [{ a: 1 }, [1], [], {}].map(Object.seal)],
  ['things that take no more', [{ a: 1 }, [1], [], Buffer.of(1)].map(Object.preventExtensions)],
  ['integer keys among others', { b: Buffer.of(1), 2: Object.freeze({}), 1: {} }],
])('a snapshot keeps %s', async (_, value) => {
  expect(look(await reloaded(value))).toEqual(look(value));
});

test('a snapshot keeps a frozen cycle, and a Buffer that is a shared key', async () => {
  const key = Buffer.from('key');
  const [frozen, map, again] = await reloaded([cycle(), new Map([[key, 1]]), key]);
  expect([Object.isFrozen(frozen), Object.isFrozen(frozen.list), frozen.list[0] === frozen]).toEqual([
    true,
    false,
    true,
  ]);
  expect([again.toString(), map.get(again)]).toEqual(['key', 1]);
});

const hidden = (object) => Object.defineProperty(object, 'note', { value: 1 });
const named = (object) => Object.assign(object, { note: 1 });
const marked = (object) => Object.assign(object, { [Symbol('mark')]: 1 });
const locked = (object, key, how) => Object.defineProperty(object, key, how);
const memory = new Uint8Array(200);

test.each([
  ['a long array with a name', named(range(100)), '', 'named properties'],
  ['an array with a hidden name', hidden([1]), '', 'named properties'],
  ['a long array with a hidden name', hidden(range(100)), '', 'named properties'],
  ['an array with a symbol', marked([]), '', 'named properties'],
  ['a long array with a symbol', marked(range(100)), '', 'named properties'],
  ['bytes with a name', named(new Uint8Array(0)), '', 'named properties'],
  ['long bytes with a hidden name', hidden(new Uint8Array(100)), '', 'named properties'],
  ['a long Buffer with a name', named(Buffer.alloc(100)), '', 'named properties'],
  ['a long Buffer with a symbol', marked(Buffer.alloc(100)), '', 'named properties'],
  ['a getter in an array', locked([1], 0, { get: () => 1 }), '[0]', 'getter'],
  ['a hidden element', locked([1], 0, { enumerable: false }), '[0]', 'not enumerable'],
  ['a read-only element', locked([1, 2], 1, { writable: false }), '[1]', 'read-only'],
  ['a read-only length', locked([1], 'length', { writable: false }), '', 'read-only'],
  ['a read-only property', locked({ a: 1 }, 'a', { writable: false }), '.a', 'read-only'],
  ['a property that stays', locked({ a: 1 }, 'a', { configurable: false }), '.a', 'cannot be deleted'],
  [
    'one in a sealed object',
    Object.seal(locked({ a: 1, b: 2 }, 'b', { writable: false })),
    '.b',
    'read-only',
  ],
  ['a proxy of an object', new Proxy({}, {}), '', 'proxy'],
  ['a proxy of an array', new Proxy([], {}), '', 'proxy'],
  [
    'another class named Buffer',
    new { Buffer: class extends Uint8Array {} }.Buffer(1),
    '',
    'not a Node.js Buffer',
  ],
  ['shared memory', new Uint8Array(new SharedArrayBuffer(1)), '', 'between threads'],
  ['resizable memory', new Uint8Array(new ArrayBuffer(1, { maxByteLength: 2 })), '', 'resized'],
  [
    'views that overlap',
    [memory.subarray(0, 9), memory.subarray(70), memory.subarray(9, 71)],
    '[2]',
    'shares bytes',
  ],
  ['a subclass of Date', new (class Day extends Date {})(), '', 'instance of Day'],
])('a snapshot refuses %s', async (_, value, rest, hint) => {
  const error = await snapshotOf(holding(value)).catch((thrown) => thrown);
  expect(error).toMatchObject({ code: 'NOT_ENCODABLE', facts: { path: `state.items[1]${rest}` } });
  expect(error.message).toContain(hint);
});

test('traits follow the bytes that 0.2.0 wrote and reads, and are no part of the hash', async () => {
  const [plain, special] = [holding([Uint8Array.of(7), {}]), holding([Buffer.of(7), Object.freeze({})])];
  const [without, withTraits] = [await snapshotOf(plain), await snapshotOf(special)];
  // Stored bytes: never change them. The objects are the state, its items, the pair, the Buffer and the frozen object.
  expect(withTraits.toString('hex')).toBe(`85${without.toString('hex').slice(2)}450000000108`);
  const [format, , state] = decodeValue(withTraits);
  expect([format, decodeState(state)]).toEqual([1, plain.state]);
  for (const machine of [plain, special])
    expect(machine.stateHash()).toEqual(createHash('sha256').update(without).digest());
});

test('a Date makes it format 2, and a later format is refused as such', async () => {
  const bytes = await snapshotOf(holding(new Date(0)));
  expect(decodeValue(bytes)[0]).toBe(2);
  await expect(new MemoryList().loadSnapshot(0, [bytes.with(1, 5)])).rejects.toMatchObject({
    code: 'MACHINE_VERSION_NEWER',
  });
});
