/** The snapshot, the hash and the pages of a slot, on objects without a node. */

import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import fc from 'fast-check';
import { describe, expect, it, test } from '@jest/globals';
import { encodeValue } from '@gaios/codec';
import { slotOfKey } from '@gaios/handles/internal';
import { stateMachineConformance } from '@gaios/testkit';
import { KeyedStateMachine } from '../src/internal.ts';

const EMPTY = { items: [] };

class Lists extends KeyedStateMachine {
  readonly smId = 1;
  initial() {
    return EMPTY;
  }
  apply(list, { type, item }, { deleteKey }) {
    return type === 'delete' ? deleteKey() : list.items.push(item);
  }
  answer(list) {
    return list.items;
  }
}

const valueOf = (key, operation) => encodeValue({ key, operation }, { exact: true });
let instances = 0;
const at = (more = {}) => ({ groupIdx: 0, instanceId: ++instances, batchIndex: 0, nowMs: 0, ...more });
const run = (machine, key, operation) => machine.execute(valueOf(key, operation), at());
const add = (machine, key, item) => run(machine, key, { type: 'add', item });
const read = (machine, key) => machine.query({ key, query: { type: 'get' } }, at());
const hashOf = (machine) => Buffer.from(machine.stateHash(0)).toString();
const save = (machine) => buffer(machine.beginSnapshot(0).bytes);

function* inPieces(bytes, size) {
  for (let from = 0; from < bytes.length; from += size) yield bytes.subarray(from, from + size);
}

const loaded = async (bytes, size = 1_000) => {
  const machine = new Lists();
  await machine.loadSnapshot(0, Readable.from(inPieces(bytes, size)));
  return machine;
};

const keysOfSlot = (slot, count) => {
  const keys = [];
  for (let n = 0; keys.length < count; n++) if (slotOfKey(`k${n}`, 1) === slot) keys.push(`k${n}`);
  return keys;
};

stateMachineConformance(
  'KeyedStateMachine',
  { describe, it },
  {
    make: () => new Lists(),
    operations: [
      valueOf('a', { type: 'add', item: new Date(5) }),
      Uint8Array.of(0xff),
      valueOf('b', { type: 'add', item: 2 }),
      valueOf('a', null),
      valueOf('b', { type: 'delete' }),
      valueOf('a', { type: 'add', item: new Map([[1, 2n]]) }),
    ],
    queries: ['a', 'b'].map((key) => ({ key, query: { type: 'get' } })),
  },
);

test('the bytes of a snapshot and the hash never change', async () => {
  const machine = new Lists();
  add(machine, 'a', 1);
  add(machine, 'é', 'two');
  expect((await save(machine)).toString('hex')).toMatchInlineSnapshot(
    `"01000000108262c3a9a1656974656d73816374776f0000000c826161a1656974656d738101"`,
  );
  expect(hashOf(machine)).toMatchInlineSnapshot(`"26e1493d"`);
});

test('keys share nothing, even if initial returns a constant', () => {
  const machine = new Lists();
  expect([add(machine, 'a', 1), add(machine, 'b', 2), read(machine, 'c'), EMPTY]).toEqual([
    1,
    1,
    [],
    { items: [] },
  ]);
});

const nested = (levels, wrap, innermost = 0) => Array.from({ length: levels }).reduce(wrap, innermost);
const LOOP = { name: 'loop' };
LOOP.next = new Map([[1, new Set([LOOP])]]);
const NO_LABELS = Object.freeze([]);

test.each([
  ['nothing else', () => 0, NO_LABELS],
  ['a cycle', (list) => list, NO_LABELS],
  ['a cycle within the constant', () => 0, Object.freeze(LOOP)],
  ['5,000 levels', () => nested(5_000, (inner) => [inner]), NO_LABELS],
  ['more than 16 MiB', () => new Uint8Array(17 << 20), NO_LABELS],
  ['2 ** 50 paths', () => nested(50, (inner) => [inner, inner], 'x'.repeat(50_000)), NO_LABELS],
])('a load changes no hash of a state with a repeated constant and %s', async (_name, more, labels) => {
  class Labelled extends Lists {
    apply(list) {
      list.more ??= more(list);
      list.items.push({ labels, at: new Date(5), bytes: Buffer.from('a') });
    }
  }
  const [replayed, restarted] = [new Labelled(), new Labelled()];
  add(replayed, 'a');
  await restarted.loadSnapshot(0, Readable.from([await save(replayed)]));
  for (let n = 0; n < 2; n++) {
    const before = hashOf(replayed);
    for (const machine of [replayed, restarted]) add(machine, 'a');
    expect(hashOf(replayed)).not.toBe(before);
    expect(hashOf(restarted)).toBe(hashOf(replayed));
    expect(hashOf(await loaded(await save(replayed), 1 << 20))).toBe(hashOf(replayed));
  }
});

test('the hash of a state with a cycle tells its contents apart, and never changes', () => {
  class Cyclic extends Lists {
    apply(list, { item }) {
      list.items.push(list, contents[item]);
    }
  }
  const contents = [
    [1],
    [1, 1],
    [[]],
    [{}],
    new Set([1]),
    new Map([['a', 1]]),
    new Map([[{ a: 1 }, 1]]),
    new Map([[{ a: 2 }, 1]]),
    { a: 1 },
    { b: 1 },
    new Date(1),
    new Date(2),
    Buffer.of(1),
    Uint8Array.of(1),
    Uint8Array.of(2),
    [[[[1]]], [[[2]]]],
    [[[[2]]], [[[1]]]],
    nested(100, (inner) => [inner], 1),
    nested(100, (inner) => [inner], 2),
  ];
  const hashes = contents.map((_content, item) => {
    const machine = new Cyclic();
    add(machine, 'a', item);
    return hashOf(machine);
  });
  expect(new Set(hashes).size).toBe(contents.length);
  expect(hashes[7]).toMatchInlineSnapshot(`"b0b00017"`);
});

test('a state with a cycle has a hash, and keeps its cycle in a load', async () => {
  class Cyclic extends Lists {
    apply(list) {
      list.items.push(list);
    }
  }
  const machine = new Cyclic();
  add(machine, 'a');
  const copy = await loaded(await save(machine));
  expect(read(copy, 'a')[0].items).toBe(read(copy, 'a'));
  expect(hashOf(copy)).toBe(hashOf(machine));
  add(machine, 'a');
  expect(hashOf(copy)).not.toBe(hashOf(machine));
});

test('a value for another slot or group changes nothing', () => {
  const machine = new Lists();
  for (const context of [at({ slot: slotOfKey('a', 1) + 1 }), at({ groupIdx: 1 })]) {
    expect(machine.execute(valueOf('a', { type: 'add' }), context).error).toMatch('another slot');
    expect(() => machine.query({ key: 'a', query: { type: 'get' } }, context)).toThrow('another slot');
  }
  expect(hashOf(machine)).toBe(hashOf(new Lists()));
});

// Few slots, so that a change often meets the slot that is being written. The items fill a piece quickly.
const KEYS = [...keysOfSlot(3, 5), ...keysOfSlot(9, 5), ...keysOfSlot(200, 2)];
const steps = fc.array(
  fc.record({
    key: fc.constantFrom(...KEYS),
    type: fc.constantFrom('add', 'add', 'delete', 'hash', 'piece', 'drop'),
  }),
  { maxLength: 60, size: 'max' },
);
const step = (machine, { key, type }) =>
  type === 'drop'
    ? machine.execute(new Uint8Array(), at({ move: 'drop', slot: slotOfKey(key, 1) }))
    : type === 'hash'
      ? hashOf(machine)
      : type !== 'piece' && run(machine, key, { type, item: key.repeat(2_000) });

test('a snapshot has the state of its beginning, whatever runs meanwhile', () =>
  fc.assert(
    fc.asyncProperty(steps, steps, fc.integer({ min: 500, max: 50_000 }), async (before, during, size) => {
      const [machine, still] = [new Lists(), new Lists()];
      for (const each of before) for (const target of [machine, still]) step(target, each);
      const pieces = [];
      const { bytes } = machine.beginSnapshot(0);
      const reader = bytes[Symbol.asyncIterator]();
      for (const each of during)
        if (each.type === 'piece') pieces.push((await reader.next()).value ?? Buffer.alloc(0));
        else step(machine, each);
      for await (const piece of bytes) pieces.push(piece);
      expect(Buffer.concat(pieces).equals(await save(still))).toBe(true);

      const copy = await loaded(Buffer.concat(pieces), size);
      expect(hashOf(copy)).toBe(hashOf(still));
      for (const each of during) step(copy, each);
      expect(hashOf(copy)).toBe(hashOf(machine));
      expect((await save(copy)).equals(await save(machine))).toBe(true);
      expect(hashOf(await loaded(await save(machine), size))).toBe(hashOf(machine));
    }),
    { numRuns: 40 },
  ));

test('the hash tells which key has which state', () => {
  const [one, other] = [new Lists(), new Lists()];
  for (const [machine, keys] of [
    [one, 'ab'],
    [other, 'ba'],
  ])
    for (const n of [0, 1]) add(machine, keys[n], n);
  expect(hashOf(one)).not.toBe(hashOf(other));
});

test('stateHash has little to do after many keys have changed, and its result is the same', async () => {
  const machine = new Lists();
  for (let n = 0; n < 60_000; n++) add(machine, `key ${n % 50_000}`, 'x'.repeat(40));
  let pauses = 0;
  await machine.stateHash(0, { pause: () => void pauses++ });
  // A pause follows each 4 KiB. All keys would take more than 800.
  expect(pauses).toBeLessThan(560);
  expect(hashOf(await loaded(await save(machine), 65_536))).toBe(hashOf(machine));
});

test('a slot moves in pages, and keeps its hash', () => {
  const [source, target] = [new Lists(), new Lists()];
  const keys = keysOfSlot(7, 20);
  for (const key of keys) add(source, key, 'x'.repeat(50_000));
  const hash = hashOf(source);
  let pages = 0;
  for (let page = source.exportSlot(7, undefined); page; page = source.exportSlot(7, page.last), pages++)
    target.execute(page.bytes, at({ move: 'import', slot: 7 }));
  source.execute(new Uint8Array(), at({ move: 'drop', slot: 7 }));
  expect([pages, hashOf(target), hashOf(source)]).toEqual([7, hash, hashOf(new Lists())]);
  expect(source.exportSlot(7, undefined)).toBeUndefined();
});

test('a load refuses foreign or incomplete bytes', async () => {
  const machine = new Lists();
  add(machine, 'a', 1);
  for (const bytes of [Buffer.from('{}'), Buffer.alloc(0), (await save(machine)).subarray(0, -1)])
    await expect(loaded(bytes, 3)).rejects.toMatchObject({ code: 'NOT_DECODABLE' });
});

test('a state that is not plain data fails the checkpoint and names its key, and operations go on', async () => {
  class Careless extends Lists {
    apply(list) {
      return list.items.push(new URL('http://localhost'));
    }
  }
  const machine = new Careless();
  add(machine, 'acme', 1);
  const { bytes } = machine.beginSnapshot(0);
  expect(add(machine, 'acme', 1)).toBe(2);
  await expect(buffer(bytes)).rejects.toThrow(/key "acme".*state\.items\[0\]/);
  for (let n = 1; n <= 20_010; n++) add(machine, 'other', 1);
  expect(() => hashOf(machine)).toThrow('key "acme"');
});

test('the changed keys include deleted ones, and are unknown once there are too many', () => {
  const machine = new Lists();
  const changed = (changedAfter) => machine.query({ changedAfter }, at());
  add(machine, 'old', 1);
  add(machine, 'gone', 1);
  const from = instances;
  run(machine, 'gone', { type: 'delete' });
  add(machine, 'new', 1);
  expect(changed(from)).toEqual([
    ['gone', from + 1],
    ['new', from + 2],
  ]);
  for (let n = 0; n < 10_001; n++) run(machine, 'gone', { type: 'delete' });
  expect(changed(from)).toBeUndefined();
});
