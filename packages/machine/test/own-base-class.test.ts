/** A base class outside Gaios can stand on `MachineReplica`, as it could in 0.2.0. */

import { decodeState, decodeValue, encodeValue } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import { defineCommand, encodeEntry, MachineReplica } from '../src/index.ts';
import { MemoryStore } from '../src/memory/memory-store.ts';

const doubled = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) =>
      typeof value === 'number' ? { value: 2 * value } : { issues: [{ message: 'no number' }] },
  },
};

class Base {
  #store = new MemoryStore();
  #replica = new MachineReplica({
    machine: this,
    base: Base.prototype,
    read: (_, body) => body(this.#store),
  });
  smId = this.#replica.smId;

  get replica() {
    return this.#replica;
  }

  execute(entry, nowMs) {
    const value = encodeEntry(entry, { nextInteger: () => nowMs });
    return this.#replica.collected().execute(this.#store, value, nowMs);
  }
}

class Alarm extends Base {
  static smId = 1;
  set = defineCommand(doubled, (atMs) => {
    this.replica.setLimits({ eventsMax: 7 });
    this.ring.set('key', atMs, 'wake up');
  });
  ring = this.replica.timer((text) => {
    this.replica.emit(text);
    this.mail.add(text);
  });
  mail = this.replica.effect();
}

test('its commands set limits and timers, which emit events and add effects', async () => {
  const alarm = new Alarm();
  const { replica } = alarm;
  const argument = await replica.check('command', 'set', encodeValue(50));
  expect(decodeValue(argument)).toBe(100);

  alarm.execute({ kind: 'command', name: 'set', argument, session: '', number: 0, floor: 0 }, 1);
  expect(replica.header(0).limits.eventsMax).toBe(7);
  expect(replica.nextTimerMs(0)).toBe(100);

  alarm.execute({ kind: 'tick' }, 100);
  expect(replica.eventsAfter(0, 0).map((event) => decodeValue(event))).toEqual(['wake up']);
  const [{ name, position }] = replica.effectsAfter(0, 0);
  expect([name, decodeState(replica.effectAt(0, position).payload)]).toEqual(['mail', 'wake up']);
});

test.each([
  ['INVALID_ARGUMENT', (replica) => replica.check('command', 'set', encodeValue('soon'))],
  ['UNKNOWN_NAME', (replica) => replica.check('view', 'set', encodeValue(1))],
  ['INVALID_ARGUMENT', (replica) => replica.emit('outside a handler')],
  ['INVALID_ARGUMENT', (replica) => replica.setLimits({ eventsMax: 1 })],
])('a wrong use fails with %s: %s', (code, use) => {
  expect(() => use(new Alarm().replica)).toThrow(expect.objectContaining({ code }));
});
