/** What users get wrong. Each mistake is a typed error, and the group goes on. The machines here use no types. */

import { describe, expect, test } from '@jest/globals';
import * as v from 'valibot';
import { z } from 'zod';
import { CallError, isRejection, StrictMachine, reject, unchecked } from '../../../../node/src/index.ts';
import { kinds, MemoryList, range, start } from '@gaios/test-harness/kinds';

const nested = (depth) => range(depth).reduce((inner) => [inner], 0);
const LINK = new URL('https://example.com');
const invalid = (pattern) =>
  expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringMatching(pattern) });

describe.each(kinds)('%s', (_, List) => {
  class Odd extends List {
    linked = this.command(() => ({ count: this.push('linked'), at: [LINK] }));
    huge = this.command(() => new Uint8Array(2 ** 20 + this.push('huge')));
    wrap = this.command(unchecked(), (value) => this.emit([[[value]]]));
    broken = this.view(() => JSON.parse('{'));
    linkedView = this.view(() => ({ at: LINK }));
    emitting = this.view(() => this.emit(1));
    refusing = this.view(() => reject('NO', { why: 1n }));
  }

  test('bad calls', async () => {
    const { leader, list, done, failure } = await start(Odd);
    const cycle = {};
    cycle.self = cycle;
    const calls = [
      [() => list.add('1'), 'INVALID_ARGUMENT', { issues: [{ path: 'argument' }] }],
      [() => list.add(), 'INVALID_ARGUMENT'],
      [() => list.add(1, 2), 'INVALID_ARGUMENT'],
      [() => list.add(1, { timeout: 5 }), 'INVALID_ARGUMENT'],
      [() => list.add(1, { timeoutMs: NaN }), 'INVALID_ARGUMENT'],
      [() => list.add(1, AbortSignal.abort()), 'INVALID_ARGUMENT'],
      [() => list.items('all'), 'INVALID_ARGUMENT'],
      [() => list.ad(1), 'UNKNOWN_NAME', { name: 'ad', known: expect.arrayContaining(['add']) }],
      [() => list.alarm(1), 'UNKNOWN_NAME'],
      [() => list.push(1), 'UNKNOWN_NAME'],
      [() => list.keep({ list: [LINK] }), 'NOT_ENCODABLE', { path: 'argument.list[0]' }],
      [() => list.keep(cycle), 'NOT_ENCODABLE', { path: 'argument.self' }],
      [() => list.keep(nested(65)), 'VALUE_TOO_LARGE'],
      [() => list.keep(new Uint8Array(2 ** 20)), 'VALUE_TOO_LARGE'],
      [() => list.broken(), 'MACHINE_QUERY_FAILED'],
      [() => list.emitting(), 'MACHINE_QUERY_FAILED'],
      [() => list.linkedView(), 'NOT_ENCODABLE', { path: 'result.at' }],
      [() => leader.machine(2).add(1), 'UNKNOWN_STATE_MACHINE'],
      [() => leader.machine(Odd, { groupIdx: 9 }).add(1), 'UNKNOWN_GROUP'],
    ];
    for (const [row, [call, code, facts = {}]] of calls.entries()) {
      const error = await failure(call());
      expect([row, error]).toMatchObject([row, { code, facts, outcome: 'not-executed' }]);
      expect(error).toBeInstanceOf(CallError);
    }
    const refusal = await done(list.refusing());
    expect([isRejection(refusal), refusal.code, refusal.details]).toEqual([true, 'NO', { why: 1n }]);
    expect(await done(list.add(1))).toBe(1);
  });

  test('results that cannot be sent, events beyond the limits, and bytes that are no entry', async () => {
    const { leader, list, done, failure } = await start(Odd);
    const failed = { code: 'COMMAND_FAILED', outcome: 'not-executed', retryable: false };
    expect(await failure(list.linked())).toMatchObject(failed);
    expect(await failure(list.huge())).toMatchObject(failed);
    const events = list.watch();
    await done(list.wrap(nested(64)));
    expect((await done(events.next())).value.event).toEqual(nested(67));
    for (const bytes of [[], [1, 2, 3], [0xff, 0x47, 0x4d, 1, 0], [0xff, 0x47, 0x4d, 1, 99]])
      expect((await done(leader.propose(0, Uint8Array.from(bytes), 1))).result.status).toBe('undecodable');
    expect(await done(list.items())).toEqual([]);
  });

  test('a full outbox, and cursors that are too old, foreign, made up or none', async () => {
    const { cluster, leader, list, done, failure, status } = await start(List, { groupCount: 2 });
    const old = await done(list.cursor());
    await done(Promise.all([list.limit({ effectsMax: 2, eventsMax: 1 }), list.add(1), list.add(2)]));
    const foreign = await done(leader.machine(List, { groupIdx: 1 }).cursor());
    const verdict = async (after) => (await failure(list.watch({ after }).next())).code;
    expect(await verdict(old)).toBe('COMPACTED');
    expect(await verdict(foreign)).toBe('FOREIGN_SESSION');
    expect(await verdict(old.replace(/^\d+/, '1'))).toBe('FOREIGN_SESSION');
    expect(await verdict(old.concat('99'))).toBe('INVALID_ARGUMENT');
    expect(() => list.watch({ after: 5 })).toThrow(invalid(/is not a valid cursor/));

    await done(list.send(2));
    const full = { code: 'BACKLOG_FULL', outcome: 'not-executed', retryable: true };
    expect(await failure(list.send(1))).toMatchObject(full);
    leader.perform(List, 'mail', () => {});
    await cluster.until('the outbox is empty', () => status().effects === 0);
    expect(await done(list.add(4))).toBe(3);
  });
});

const slowly = async (text) => {
  for (let left = 30 - text.length; left > 0; left--) await Promise.resolve();
  return text !== 'taken';
};

test.each([
  ['zod', z.object({ name: z.string().transform((name) => `${name}!`) })],
  [
    'asynchronous zod',
    z.object({
      name: z
        .string()
        .refine(slowly)
        .transform((name) => `${name}!`),
    }),
  ],
  [
    'valibot',
    v.object({
      name: v.pipe(
        v.string(),
        v.transform((name) => `${name}!`),
      ),
    }),
  ],
  [
    'asynchronous valibot',
    v.objectAsync({
      name: v.pipeAsync(
        v.string(),
        v.checkAsync(slowly),
        v.transform((name) => `${name}!`),
      ),
    }),
  ],
])('a schema of %s runs once, at the door, and keeps the call order', async (_, schema) => {
  class Names extends MemoryList {
    register = this.command(schema, ({ name }) => this.push(name));
    echo = this.view(schema, ({ name }) => name);
  }
  const { cluster, list, done, failure } = await start(Names);
  const names = range(20).map((length) => 'x'.repeat(length));
  await done(Promise.all(names.map((name) => list.register({ name }))));
  const refused = { code: 'INVALID_ARGUMENT', facts: { issues: [{ path: 'argument.name' }] } };
  expect(await failure(list.register({ name: 1 }))).toMatchObject({ ...refused, outcome: 'not-executed' });
  expect(await failure(list.echo({}))).toMatchObject(refused);
  expect(await done(list.echo({ name: 'a' }))).toBe('a!');
  const restarted = await cluster.restart(1);
  expect(await done(restarted.machine(Names).items())).toEqual(names.map((name) => `${name}!`));
});

test('a schema that throws, never answers, or gives what cannot be encoded', async () => {
  class Strict extends MemoryList {
    json = this.command(
      z.string().transform((text) => JSON.parse(text)),
      () => 1,
    );
    silent = this.command(
      z.string().refine(() => new Promise(() => {})),
      () => 1,
    );
    link = this.command(
      z.string().transform(() => LINK),
      () => 1,
    );
  }
  const { list, done, failure } = await start(Strict);
  const outcome = 'not-executed';
  expect(await failure(list.json('{'))).toMatchObject({ code: 'INVALID_ARGUMENT', outcome });
  expect(await failure(list.silent('a', { timeoutMs: 500 }))).toMatchObject({ code: 'TIMEOUT', outcome });
  expect(await failure(list.link(''))).toMatchObject({ code: 'NOT_ENCODABLE', outcome });
  expect(await done(list.add(1))).toBe(1);
});

test('a class with a mistake is refused before it runs', async () => {
  const { leader } = await start(MemoryList, { voters: 1 });
  const adding = (define) => () => {
    class Wrong extends StrictMachine {
      static smId = 2;
    }
    const machine = new Wrong();
    leader.addStateMachine(0, Object.assign(machine, define(machine)));
  };
  for (const name of ['then', 'watch', 'query', 'execute', 'state', 'toString', 'beforePropose'])
    expect(adding((m) => ({ [name]: m.view(() => 1) }))).toThrow(invalid(/uses this name/));
  expect(adding((m) => ({ a: m.command(async () => {}) }))).toThrow(invalid(/synchronous/));
  expect(adding((m) => ({ a: m.timer(async () => {}) }))).toThrow(invalid(/synchronous/));
  expect(adding((m) => ({ a: m.command(z.int()) }))).toThrow(invalid(/needs a function/));
  expect(adding((m) => ({ a: m.command(Number, () => {}) }))).toThrow(invalid(/Standard Schema/));
  expect(adding((m) => ({ a: m.command((body, at) => [body, at]) }))).toThrow(invalid(/Standard Schema/));
  expect(adding(() => ({ smId: 3 }))).toThrow(invalid(/field smId/));
  expect(() => new (class extends StrictMachine {})()).toThrow(invalid(/static smId/));
  expect(() => leader.machine(new MemoryList())).toThrow(invalid(/pass the machine's class/));
  expect(() => leader.perform(MemoryList, 'male', () => {})).toThrow(/has no effect "male"; it has mail/);
});
