/** Random logs of the old classes give the same replies, handler calls and contents in both stores as in a naive twin. */

import { encodeEntry, nonceOf, replicaOf } from '@gaios/machine';
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { decodeValue, encodeValue, unchecked } from '../../../../node/src/index.ts';
import { Machine, SqliteMachine } from '../../../../node/src/migrate.ts';
import { memoryListOn, newFolder, range, sqliteListOn } from '@gaios/test-harness/kinds';
import { Twin } from './twin.ts';

const [MemoryList, SqliteList] = [memoryListOn(Machine), sqliteListOn(SqliteMachine)];

/** A machine whose commands and timers do what their argument lists. */
const scripted = (Base, trace) => {
  class Scripted extends Base {
    run = this.command(unchecked(), ({ actions, result }, at) => {
      this.handle('run', actions, at);
      return result;
    });
    // With the keys below, two names and keys can join to the same text.
    t = this.timer(({ key, actions }, at) => this.handle(`t ${key}`, actions, at));
    tt = this.timer(({ key, actions }, at) => this.handle(`tt ${key}`, actions, at));
    handle(label, list, { nowMs }) {
      trace.push([label, nowMs]);
      for (const { does, name, key, inMs, actions, text, limits } of list) {
        const ways = {
          set: () => this[name].set(key, nowMs + inMs, { key, actions }),
          cancel: () => this[name].cancel(key),
          emit: () => this.emit(text),
          add: () => this.mail.add(text),
          limit: () => this.setLimits(limits),
        };
        trace.push(ways[does]());
      }
    }
  }
  return new Scripted({ directory: newFolder() });
};

const plain = (shape, options = {}) => fc.record(shape, { noNullPrototype: true, ...options });
const weighted = (...rows) => fc.oneof(...rows.map(([weight, arbitrary]) => ({ weight, arbitrary })));
const { constant: just, constantFrom: oneOf } = fc;
const upTo = (max) => fc.integer({ min: 1, max });
const text = fc.string({ maxLength: 12 });
const timer = { name: oneOf('t', 'tt'), key: oneOf('', 't', 'a', 'a\0', '\ud800', '\ud801') };
const limits = plain(
  {
    sessionTtlMs: upTo(100),
    sessionsMax: upTo(4),
    sessionBytesMax: upTo(60),
    eventsMax: upTo(6),
    eventBytesMax: upTo(40),
    effectsMax: upTo(12),
    effectBytesMax: upTo(100),
  },
  { requiredKeys: [] },
);

const actionsOf = (depth) => {
  const inMs = oneOf(0, 1, 1.5, 2, 10, 30, -5, NaN, Infinity, -Infinity);
  const action = weighted(
    [8, plain({ does: just('set'), ...timer, inMs, actions: depth === 0 ? just([]) : actionsOf(depth - 1) })],
    [3, plain({ does: just('cancel'), ...timer })],
    [4, plain({ does: just('emit'), text })],
    [2, plain({ does: just('add'), text })],
    [1, plain({ does: just('limit'), limits })],
  );
  return fc.array(action, { maxLength: 4 });
};

/** More timers than one operation fires. */
const burst = range(120).map((i) => ({ does: 'set', name: 't', key: `${i}`, inMs: i % 3, actions: [] }));
const argument = plain({ actions: weighted([40, actionsOf(1)], [1, just(burst)]), result: text });
/** Sessions and effects are counted from the newest one, and numbers from the last one that was executed. */
const back = fc.nat(3);
const ahead = oneOf(1, 1, 1, 1, 0, -1, -2, 2, 3);
const step = plain({
  afterMs: oneOf(0, 0, 1, 2, 10, 30),
  isLoaded: oneOf(false, false, false, true),
  choice: weighted(
    [10, plain({ kind: just('command'), back, ahead, window: fc.nat(4), argument })],
    [3, plain({ kind: just('command'), argument })],
    [3, plain({ kind: just('open') })],
    [1, plain({ kind: just('close'), back })],
    [3, plain({ kind: just('tick') })],
    [3, plain({ kind: just('performed'), refs: fc.array(fc.tuple(fc.nat(8), fc.nat(5)), { maxLength: 6 }) })],
  ),
});
const logs = fc.array(step, { maxLength: 60, size: 'max' });

const entryOf = (choice, twin, opened) => {
  const { kind } = choice;
  const session = opened.at(-1 - ((choice.back ?? 0) % opened.length)) ?? 'f'.repeat(32);
  if (kind === 'close') return { kind, session };
  if (kind === 'performed') {
    const effects = choice.refs.map(([index, luck]) => {
      const { position, id } = twin.outbox[index] ?? twin.effects.at(-1 - index) ?? { position: 1, id: '' };
      return [position, luck === 0 ? 'of another history' : id];
    });
    return { kind, effects };
  }
  if (kind !== 'command') return { kind };
  const command = { kind, name: 'run', argument: choice.argument };
  if (choice.back === undefined) return { ...command, session: '', number: 0, floor: 0 };
  const number = Math.max(1, (twin.sessions.find(({ id }) => id === session)?.last ?? 0) + choice.ahead);
  return { ...command, session, number, floor: Math.max(1, number - choice.window) };
};

const expectContents = (replica, twin, nowMs) => {
  const { sessions, timers, feed, outbox, emitted } = twin;
  const cursors = [emitted - feed.length - 1, emitted - feed.length, emitted - 1, emitted, emitted + 1];
  const numbers = cursors.filter((number) => number >= 0);
  const pageOf = (page) => (typeof page === 'string' ? page : page.map((event) => decodeValue(event)));
  const positions = [0, Math.max(0, twin.effects.length - 2)];
  expect({
    ...replica.status(0, nowMs + 1_000),
    sessionBytes: replica.header(0).sessionBytes,
    nextTimerMs: replica.nextTimerMs(0),
    pages: numbers.map((number) => pageOf(replica.eventsAfter(0, number))),
    outbox: positions.map((after) =>
      replica.effectsAfter(0, after).map(({ position }) => {
        const { id, addedMs, payload } = replica.effectAt(0, position);
        return { position, id, addedMs, text: decodeValue(payload) };
      }),
    ),
  }).toEqual({
    smId: 1,
    name: 'Scripted',
    version: 1,
    messages: 0,
    deadLetters: 0,
    sessions: sessions.length,
    timers: timers.length,
    timersOverdue: timers.filter(({ dueMs }) => dueMs <= nowMs).length,
    events: feed.length,
    effects: outbox.length,
    isBacklogFull: twin.isFull,
    sessionBytes: twin.sessionBytes,
    nextTimerMs: twin.nextTimerMs,
    pages: numbers.map((number) => twin.eventsAfter(number)),
    outbox: positions.map((after) => outbox.filter(({ position }) => position > after)),
  });
};

/** Executes a log on the twin and on a machine, which `between` may replace. Notes the statuses that it meets. */
const compare = async (Base, steps, statuses, between = (machine) => machine) => {
  const [twin, trace, opened] = [new Twin(), [], []];
  let machine = scripted(Base, trace);
  let nowMs = 1_000;
  try {
    for (const [index, { afterMs, isLoaded, choice }] of steps.entries()) {
      nowMs += afterMs;
      if (isLoaded) machine = await between(machine, scripted.bind(undefined, Base, trace));
      const entry = entryOf(choice, twin, opened);
      const encoded = { ...entry, argument: encodeValue(entry.argument) };
      const value = encodeEntry(encoded, { nextInteger: () => index });
      if (entry.kind === 'open') opened.push(nonceOf(value));
      const reply = machine.execute(value, { groupIdx: 0, instanceId: index + 1, batchIndex: 0, nowMs });
      const result = reply.status === 'result' ? decodeValue(reply.value) : undefined;
      expect({ status: reply.status, value: result }).toEqual(twin.execute(entry, nonceOf(value), nowMs));
      expect(trace.splice(0)).toEqual(twin.trace.splice(0));
      expectContents(replicaOf(machine), twin, nowMs);
      statuses.add(reply.status);
    }
    return steps.length > 0 && machine.stateHash(0);
  } finally {
    machine.close?.();
  }
};

const reload = async (machine, create) => {
  const loaded = create();
  await loaded.loadSnapshot(0, machine.beginSnapshot().bytes);
  return loaded;
};

const STATUSES = new Set(['result', 'backlog-full', 'early', 'stale', 'expired']);

/** Returns the statuses that the runs have met. */
const check = async (numRuns, run) => {
  const statuses = new Set();
  await fc.assert(
    fc.asyncProperty(logs, async (steps) => void (await run(steps, statuses))),
    { numRuns },
  );
  return statuses;
};

test('a Machine follows the rules, and so does one that goes on from snapshots, to the same bytes', async () => {
  const met = await check(150, async (steps, statuses) => {
    const replayed = await compare(MemoryList, steps, statuses);
    expect(await compare(MemoryList, steps, statuses, reload)).toEqual(replayed);
  });
  expect(met).toEqual(STATUSES);
}, 300_000);

test('a SqliteMachine follows the rules', async () => {
  expect(await check(80, (steps, statuses) => compare(SqliteList, steps, statuses))).toEqual(STATUSES);
}, 300_000);
