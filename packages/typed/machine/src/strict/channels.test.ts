/** A sender and a receiver, of which either may go back to an earlier state, as it does at a repair or restore. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { MemoryStore } from '../memory/memory-store.ts';
import { addMessage, channelTo, stepChannel, waitingIn } from './channels.ts';
import { pause, receive } from './inbox.ts';

const to = { groupIdx: 1, smId: 1 };

/** Its state is what its log makes of it, so cutting the log takes it back. */
class Side {
  log = [];
  constructor() {
    this.cut(0);
  }
  cut(length) {
    this.store = new MemoryStore();
    this.header = this.store.readHeader();
    this.header.strict = { messages: 0, messageBytes: 0, messagesSent: 0, deliveries: 0 };
    this.seen = [];
    for (const operation of this.log.splice(0).slice(0, length)) this.execute(operation);
  }
  execute(operation) {
    this.log.push(operation);
    return operation(this);
  }
}

const pair = () => {
  const [sender, receiver] = [new Side(), new Side()];
  let count = 0;
  const step = (fields) =>
    sender.execute(({ store, header, seen }) =>
      stepChannel(store, header, { to, nonce: 'nonce', ...fields }, ({ id }, outcome) =>
        seen.push(`${id} ${decodeValue(outcome).status}`),
      ),
    );
  const channel = () => channelTo(sender.store, to);
  const send = () => {
    const message = { id: `m${++count}`, member: 'out', name: 'in', payload: encodeValue(0), version: 1 };
    sender.execute(({ store, header }) => addMessage(store, header, to, message));
    step({ step: 'bind', life: 0 });
  };
  /** Returns the delivery, which returns the report to the sender. Either may be called late, often, or never. */
  const begin = (countMax = 9) => {
    const { previous = '', concluded = 0 } = channel() ?? {};
    const waiting = channel() === undefined ? [] : [...waitingIn(sender.store, channel())].slice(0, countMax);
    const messages = waiting.map(({ id, name, payload, version }) => [id, name, payload, version]);
    const entry = { from: { groupIdx: 0, smId: 1, life: 0 }, previous, number: concluded + 1, messages };
    if (messages.length === 0) return () => () => {};
    return () => {
      const { mismatch, outcomes } = receiver.execute(({ store, header, seen }) =>
        receive(store, header, entry, ([id]) => (seen.push(id), encodeValue({ status: 'done' }))),
      );
      const report = mismatch
        ? { step: 'stop', previous, first: messages[0][0], received: mismatch }
        : { step: 'delivered', outcomes: outcomes.map((outcome, index) => [messages[index][0], outcome]) };
      return () => void step(report);
    };
  };
  const drain = () => {
    for (let round = 0; round < 9; round++) begin(99)()();
  };
  return { sender, receiver, step, channel, send, begin, drain };
};

test('deliveries and reports that come late, twice or never change nothing', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(3), fc.nat(50)), { maxLength: 80, size: 'max' }), (actions) => {
      const { sender, receiver, channel, send, begin, drain } = pair();
      const [deliveries, reports] = [[begin()], [() => {}]];
      for (const [action, pick] of actions) {
        if (action === 0) send();
        else if (action === 1) deliveries.push(begin(1 + (pick % 4)));
        else if (action === 2) reports.push(deliveries.at(-1 - (pick % Math.min(5, deliveries.length)))());
        else reports.at(-1 - (pick % Math.min(5, reports.length)))();
      }
      drain();
      const ids = Array.from({ length: channel()?.sent ?? 0 }, (_, index) => `m${index + 1}`);
      expect([receiver.seen, sender.seen]).toEqual([ids, ids.map((id) => `${id} done`)]);
    }),
    { numRuns: 500 },
  );
});

test.each([
  ['the receiver has lost a message whose outcome the sender has', 'receiver', 1, { number: 1 }],
  ['the sender has lost a message that was executed', 'sender', 3, { number: 3 }],
])('if %s, the channel stops until an operator decides', (_, side, length, received) => {
  for (const resends of [true, false]) {
    const both = pair();
    const { sender, receiver, step, channel, send, begin, drain } = both;
    for (let count = 0; count < 3; count++) {
      send();
      begin()()();
    }
    both[side].cut(length);
    const before = [...receiver.seen];
    send();
    drain();
    expect(channel().stopped).toMatchObject({ received });
    send();
    drain();
    expect(receiver.seen).toEqual(before);
    expect(step({ step: 'resume', resends })).toBe(true);
    drain();
    expect(receiver.seen).toEqual([...before, ...(resends ? ['m4/nonce'] : []), 'm5']);
    expect(sender.seen.slice(-2)).toEqual([resends ? 'm4/nonce done' : 'm4 unknown', 'm5 done']);
  }
});

test('of the messages that a restored sender holds, only those up to the last executed one are in doubt', () => {
  for (const resends of [true, false]) {
    const { sender, receiver, step, channel, send, begin, drain } = pair();
    for (let count = 0; count < 3; count++) send();
    const length = sender.log.length;
    begin(1)()();
    begin(1)()();
    sender.cut(length);
    drain();
    expect(channel().stopped.upTo).toBe(2);
    step({ step: 'resume', resends });
    begin(2)()();
    send();
    drain();
    expect(receiver.seen).toEqual(['m1', 'm2', ...(resends ? ['m1/nonce', 'm2/nonce'] : []), 'm3', 'm4']);
    expect(sender.seen.slice(2)).toEqual(['m3 done', 'm4 done']);
  }
});

test('a pause holds deliveries back until it is ended, and says how many were taken', () => {
  const { receiver, send, begin, drain } = pair();
  const { store, header } = receiver;
  const set = (id, forMs) => pause({ store, header, instanceId: 1 }, { id, gid: 1, forMs });
  send();
  expect([set('one', 100), set('other', 100), set('one', 0)]).toEqual([0, 0, 0]);
  drain();
  expect([receiver.seen, set('other', 0)]).toEqual([[], 0]);
  begin()();
  expect([receiver.seen, set('other', 0)]).toEqual([['m1'], 1]);
});
