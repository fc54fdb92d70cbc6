import { encodeValue } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import { encodeEntry, nonceOf, replicaOf } from '../index.ts';
import { Machine } from '../machine.ts';
import { assertInvariants } from './invariants.ts';
import { emptyHeader } from './store.ts';

const strict = {
  timersWaiting: 0,
  durationsStarting: 0,
  durationsRunning: 0,
  messages: 0,
  messageBytes: 0,
  messagesSent: 0,
  deadLetters: 0,
  deadLetterBytes: 0,
  deadLettersAdded: 0,
};

test.each([
  ['C1', { sessions: -1 }],
  ['C1', { sessionBytes: 1 }],
  ['C1', { sessions: 1, sessionBytes: -1 }],
  ['C2', { events: 2, eventsEmitted: 1 }],
  ['C2', { eventsEmitted: 1 }],
  ['C2', { events: 1, eventsEmitted: 1, eventBytes: -1 }],
  ['C3', { effects: 1 }],
  ['C3', { effectsAdded: 1, effectBytes: 1 }],
  ['C4', { strict: { ...strict, messages: 1 } }],
  ['C4', { strict: { ...strict, messageBytes: 1 } }],
  ['C4', { strict: { ...strict, deadLetters: 1 } }],
  ['C4', { strict: { ...strict, deadLetterBytes: 1 } }],
  ['C5', { strict: { ...strict, timersWaiting: -1 } }],
  ['C5', { strict: { ...strict, durationsStarting: -1 } }],
  ['C5', { strict: { ...strict, durationsRunning: -1 } }],
])('%s is broken by %j', (id, counts) => {
  expect(() => assertInvariants({ ...emptyHeader(), ...counts }, 0)).toThrow(`invariant broken: ${id}`);
});

test('C6 is broken when a cursor is used again', () => {
  expect(() => assertInvariants({ ...emptyHeader(), events: 1, eventsEmitted: 1 }, 2)).toThrow('C6');
});

test('the wrong counts that a savepoint could leave in a database of 0.2.0 break nothing', () => {
  const header = { ...emptyHeader(), strict, timers: -1, events: 3, eventsEmitted: 9, eventBytes: NaN };
  expect(() => assertInvariants(header, 9)).not.toThrow();
});

/** A machine whose session has run its first command, and then a change of its store. */
const damaged = (change) => {
  const machine = new (class extends Machine {
    static smId = 1;
    state = { runs: 0 };
    run = this.command(() => ++this.state.runs);
  })();
  const encode = (entry) => encodeEntry(entry, { nextInteger: () => 1 });
  const execute = (value) => machine.execute(value, { groupIdx: 0, nowMs: 0 });
  const open = encode({ kind: 'open' });
  const command = { kind: 'command', name: 'run', argument: encodeValue(undefined), floor: 1 };
  const run = (number) => execute(encode({ ...command, session: nonceOf(open), number }));
  execute(open);
  run(1);
  replicaOf(machine).read(0, (store) => change(store, nonceOf(open)));
  return { machine, run };
};

test('a command whose reply is lost does not run again', () => {
  const { machine, run } = damaged((store, id) => store.deleteRepliesBelow(id, 2));
  expect(() => run(1)).toThrow('C7');
  expect(machine.state.runs).toBe(1);
});

test('the next entry notices wrong counts', () => {
  expect(() => damaged((store, id) => (store.session(id).bytes = 99)).run(2)).toThrow('C8');
  expect(() => damaged((store) => store.readHeader().effects++).run(2)).toThrow('C3');
});
