import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { encodeValue } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import { encodeEntry, replicaOf } from '../index.ts';
import { Machine } from '../machine.ts';
import { Outcomes } from './outcomes.ts';

const entry = {
  kind: 'command',
  name: 'run',
  argument: encodeValue(undefined),
  session: '',
  number: 0,
  floor: 0,
};
const value = encodeEntry(entry, { nextInteger: () => 1 });

const machineOf = (handler) =>
  new (class extends Machine {
    static smId = 1;
    state = {};
    run = this.command(() => handler(this));
    alarm = this.timer(() => {});
    mail = this.effect();
  })();
const execute = (machine) => machine.execute(value, { groupIdx: 0, nowMs: 0 });

const hashesOf = (handler) => {
  const machine = machineOf(handler);
  execute(machine);
  return replicaOf(machine).outcomes.take().hashes;
};

const all = ({ reply = 1, event = 2, dueMs = 3, effect = 4 }) =>
  hashesOf((machine) => {
    machine.emit(event);
    machine.alarm.set('a', dueMs);
    machine.alarm.set('b', 9, 'payload');
    machine.mail.add(effect);
    return reply;
  });

test.each([
  ['replies', { reply: 0 }],
  ['events', { event: 0 }],
  ['timers', { dueMs: 1 }],
  ['effects', { effect: 0 }],
])('a difference in the %s shows there, and only there', (kind, change) => {
  const [usual, changed] = [all({}), all(change)];
  expect(Object.keys(usual).filter((each) => usual[each] !== changed[each])).toEqual([kind]);
});

test('another way to the same outcomes has the same hashes', () => {
  const refactored = hashesOf((machine) => {
    machine.mail.add(4);
    machine.alarm.cancel('never set');
    machine.alarm.set('b', 9, 'payload');
    machine.alarm.set('a', 77);
    machine.alarm.set('a', 3);
    machine.alarm.set('dropped', 5);
    machine.alarm.cancel('dropped');
    machine.emit(2);
    return 1;
  });
  expect(refactored).toEqual(all({}));
});

test('a transaction that is rolled back and repeated counts once', () => {
  const [once, repeated] = [machineOf(() => 1), machineOf(() => 1)];
  const { outcomes } = replicaOf(repeated);
  const failing = () => {
    execute(repeated);
    throw new Error('the disk is full');
  };
  expect(() => outcomes.atomically(failing)).toThrow('full');
  outcomes.atomically(() => execute(repeated));
  execute(once);
  expect(outcomes.take()).toEqual(replicaOf(once).outcomes.take());
});

test('the hashes are those of other releases', () => {
  expect(all({})).toMatchInlineSnapshot(`
   {
     "effects": "1hff070",
     "events": "1eppz5p",
     "replies": "1lcu0iy",
     "timers": "a8wair",
   }
  `);
});

test('the store of an entry that has ended can be collected', async () => {
  const outcomes = new Outcomes();
  const store = new WeakRef({});
  outcomes.begin(store.deref());
  outcomes.end({ status: 'result', value });
  // A WeakRef keeps its target until the present job has ended.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect([store.deref(), outcomes.entries]).toEqual([undefined, 1]);
});
