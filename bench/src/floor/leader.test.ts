import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Executor } from './executor.ts';
import { follow } from './follower.ts';
import { Leader } from './leader.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** A leader and its followers with two groups. Messages wait until the test delivers them. */
const floorOf = () => {
  const messages: { to: EventEmitter; bytes: Buffer }[] = [];
  const events: string[] = [];
  const executed: Record<string, string[]> = { leader: [], voter: [], deferred: [] };
  const partsOf = (name: string) => {
    const machine = {
      execute: (value: Uint8Array, { groupIdx }: { groupIdx: number }) => {
        const text = Buffer.from(value).toString();
        executed[name].push(`${groupIdx}:${text}`);
        value.fill(0);
        return text;
      },
    };
    return [{ commit: () => void events.push(`${name} syncs`) }, new Executor([machine, machine])] as const;
  };
  const linkTo = (name: string) => {
    const [near, far] = [new EventEmitter(), new EventEmitter()];
    const sender = (to: EventEmitter, event: string) => (bytes: Buffer) => {
      events.push(event);
      messages.push({ to, bytes: Buffer.from(bytes) });
    };
    follow(Object.assign(far, { send: sender(near, `${name} votes`) }), ...partsOf(name));
    return Object.assign(near, { send: sender(far, `sent to ${name}`) });
  };
  const leader = new Leader({ voter: linkTo('voter'), deferred: linkTo('deferred') }, ...partsOf('leader'));
  const deliver = () => {
    for (let next = messages.shift(); next; next = messages.shift()) next.to.emit('message', next.bytes);
  };
  const endTurn = () => jest.advanceTimersByTime(0);
  return { leader, messages, events, executed, deliver, endTurn };
};

test('the calls of a turn share one message, and are answered with their own results after two syncs', async () => {
  const { leader, events, executed, deliver, endTurn } = floorOf();
  const value = Buffer.from('a');
  const large = 'c'.repeat(10_000);
  const calls = [
    leader.propose(1, value),
    leader.propose(0, value.fill('b')),
    leader.propose(1, Buffer.from(large)),
  ];
  endTurn();
  expect(executed['leader']).toEqual([]);
  deliver();
  expect(events).toEqual(['sent to voter', 'leader syncs', 'voter syncs', 'voter votes']);
  expect(await Promise.all(calls)).toEqual([
    { instanceId: 1, batchIndex: 0, result: 'a' },
    { instanceId: 1, batchIndex: 0, result: 'b' },
    { instanceId: 1, batchIndex: 1, result: large },
  ]);
});

test('both followers execute what they know to be chosen, and the deferred voter syncs it once', () => {
  const { leader, events, executed, deliver, endTurn } = floorOf();
  for (const text of ['a', 'b', 'c']) {
    void leader.propose(0, Buffer.from(text));
    endTurn();
    deliver();
  }
  jest.runAllTimers();
  deliver();
  expect(executed).toEqual({
    leader: ['0:a', '0:b', '0:c'],
    voter: ['0:a', '0:b'],
    deferred: ['0:a', '0:b'],
  });
  expect(events.filter((event) => event === 'deferred syncs')).toHaveLength(1);
});

test('a follower refuses a damaged frame', () => {
  const { leader, messages, deliver, endTurn } = floorOf();
  void leader.propose(0, Buffer.from('a'));
  endTurn();
  const { bytes } = messages[0];
  bytes.write('b', bytes.length - 1);
  expect(deliver).toThrow('a frame is damaged');
});
