/** The examination of a checkpoint decodes each kind of value that a machine decodes only on use. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { encodeState, encodeValue } from '@gaios/codec';
import { LOCK_SM_ID, MAP_SM_ID, QUEUE_SM_ID } from '../../typed/recipes/src/shared/ids.ts';
import { examineCheckpoint } from '../src/internal.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-undecodable-'));
afterAll(() => rmSync(folder, { recursive: true }));

const examine = (smId, state, rows) => {
  const header = { eventsEmitted: 1, events: 1 };
  mkdirSync(join(folder, `sm-${smId}`), { recursive: true });
  writeFileSync(
    join(folder, `sm-${smId}/snapshot`),
    encodeValue([2, 2, encodeState(state), { header, ...rows }]),
  );
  const machines = [{ smId, instanceId: 1 }];
  return examineCheckpoint(folder, { groupIdx: 0, machines, files: [{ smId, path: 'snapshot' }] });
};

const [WHOLE, CUT] = [encodeValue('text'), encodeValue('text').subarray(0, -1)];
const one = (value) => new Map([['a', value]]);

test.each([
  ['the value of the key "a"', MAP_SM_ID, (value) => ({ entries: one({ value }) })],
  ['a claim on the lock "b"', LOCK_SM_ID, (value) => ({ claims: one({ name: 'b', value }) })],
  ['job 7 of the queue "b"', QUEUE_SM_ID, (body) => ({ jobs: one({ id: 7, queue: 'b', body }), queues: [] })],
  [
    'the schedule "a" of the queue "a"',
    QUEUE_SM_ID,
    (body) => ({ jobs: new Map(), queues: one({ schedules: one({ body, offsets: '\x80' }) }) }),
  ],
])('%s is decoded', async (what, smId, stateOf) => {
  const state = (bytes) => ({ leases: new Map(), ...stateOf(Buffer.from(bytes).toString('latin1')) });
  expect(await examine(smId, state(WHOLE))).toEqual({});
  expect(await examine(smId, state(CUT))).toMatchObject({
    undecodable: { why: expect.stringContaining(`${what} cannot be read`), isOfRecipe: true },
  });
});

test('a text that has lost its last letter is named, but is no damage', async () => {
  const text = 'завтра '.repeat(20);
  const examineMap = (value) =>
    examine(MAP_SM_ID, {
      leases: new Map(),
      entries: one({ value: Buffer.from(encodeValue(value)).toString('latin1') }),
    });
  for (const value of [`${text}\0\0`, { list: [new Map([[1, `${text}\0\0`]])] }])
    expect(await examineMap(value)).toEqual({ changedTexts: ['the value of the key "a"'] });
  for (const value of [text, `a\0${text}`, new Uint8Array(100)]) expect(await examineMap(value)).toEqual({});
});

test("a user's state, and that of version 1 of a recipe, may hold any text", async () => {
  expect(await examine(1, { leases: new Map(), entries: one({ value: 'text!' }) })).toEqual({});
  expect(await examine(MAP_SM_ID, { entries: one({ value: 'text!' }) })).toEqual({});
});

test.each([
  ['a stored reply', (bytes) => ({ sessions: [['id', 0, 1, 0, 0, [[1, 'result', bytes]]]] })],
  ['the payload of a timer', (bytes) => ({ timers: [['name', 'key', 0, 1, bytes]] })],
  ['an event', (bytes) => ({ events: [bytes] })],
  ['the payload of an effect', (bytes) => ({ effects: [[1, 'id', 'name', 0, bytes]] })],
  ['a value in the messages', (payload) => ({ tables: [['messages', 'key', 0, { payload }]] })],
  ['a value in the dead letters', (outcome) => ({ tables: [['dead letters', 'key', 0, { outcome }]] })],
  [
    'a value in the senders',
    (bytes) => ({ tables: [['senders', 'key', 0, { unconfirmed: [['id', bytes]] }]] }),
  ],
])('%s is decoded', async (what, rowsOf) => {
  expect(await examine(1, {}, rowsOf(WHOLE))).toEqual({});
  expect(await examine(1, {}, rowsOf(CUT))).toMatchObject({
    undecodable: { why: expect.stringContaining(`${what} cannot be read`), isOfRecipe: false },
  });
});
