/** Pins what Machines store. Never change an expected value: users have these bytes. Add a new format beside them. */

import { crc32 } from 'node:zlib';
import { decodeEntry, encodeEntry } from '@gaios/machine';
import { expect, test } from '@jest/globals';
import { encodeValue, groupOfKey } from '../../../../node/src/index.ts';
import { Machine, SqliteMachine } from '../../../../node/src/migrate.ts';
import { memoryListOn, newFolder, range, sqliteListOn } from '@gaios/test-harness/kinds';

const [MemoryList, SqliteList] = [memoryListOn(Machine), sqliteListOn(SqliteMachine)];

const hex = (bytes) => Buffer.from(bytes).toString('hex');
const random = { nextInteger: () => 0x1111_1111 };
const session = '1'.repeat(32);
const command = (number, name, value) => ({
  kind: 'command',
  name,
  argument: encodeValue(value),
  session,
  number,
  floor: 1,
});
const entries = [
  { kind: 'open' },
  command(1, 'add', 7),
  command(2, 'after', 500),
  command(3, 'send', 2),
  { kind: 'tick' },
  { kind: 'performed', effects: [[1, `${session}-1`]] },
  { kind: 'groups', groups: 3 },
];
const executed = (machine) => {
  for (const [index, entry] of entries.entries())
    machine.execute(encodeEntry(entry, random), {
      groupIdx: 0,
      instanceId: index + 1,
      batchIndex: 0,
      nowMs: 1_000,
    });
  return machine;
};

test('entries', () => {
  const all = [...entries, { kind: 'close', session }];
  const values = all.map((entry) => encodeEntry(entry, random));
  expect(values.map(hex)).toMatchSnapshot();
  expect(values.map(decodeEntry)).toEqual(all);
});

test('the bytes of an entry that may be stored share no memory with it', () => {
  const effects = [[1, 'id', Uint8Array.of(7)]];
  const value = encodeEntry({ kind: 'performed', version: 1, effects }, random);
  const entry = decodeEntry(value);
  value.fill(0);
  expect(entry.effects).toEqual(effects);
});

test('a snapshot, which loaded and continued equals the replay', async () => {
  const [replayed, loaded] = [executed(new MemoryList()), new MemoryList()];
  for await (const piece of replayed.beginSnapshot().bytes) expect(hex(piece)).toMatchSnapshot();
  await loaded.loadSnapshot(0, replayed.beginSnapshot().bytes);
  for (const machine of [replayed, loaded])
    machine.execute(encodeEntry(command(4, 'add', 8), random), { groupIdx: 0, nowMs: 2_000 });
  expect(loaded.state.items).toEqual([7, { lateMs: 500 }, 8]);
  expect(hex(loaded.stateHash())).toBe(hex(replayed.stateHash()));
});

test('the tables of a SqliteMachine', () => {
  const names = ['header', 'sessions', 'replies', 'timers', 'events', 'effects'].map(
    (name) => `gaios_${name}`,
  );
  const tables = executed(new SqliteList({ directory: newFolder() }));
  const dump = tables.read(0, (database) =>
    names.map((name) => [
      database.value('SELECT sql FROM sqlite_schema WHERE name = ?', name),
      ...database.all(`SELECT * FROM ${name}`).map((row) =>
        Object.values(row)
          .map((x) => (ArrayBuffer.isView(x) ? hex(x) : x))
          .join(' '),
      ),
    ]),
  );
  tables.close();
  expect(dump).toMatchSnapshot();
});

test('the group of a key is its CRC-32 modulo the number of groups', () => {
  expect(groupOfKey('123456789', 65_536)).toBe(0x3926);
  for (const key of [
    '',
    'é😀',
    '\ud800',
    String.fromCharCode(...range(10_000)),
    ...range(200).map((i) => `key ${i}`),
  ])
    for (const groups of [1, 7, 65_536]) expect(groupOfKey(key, groups)).toBe(crc32(key) % groups);
});
