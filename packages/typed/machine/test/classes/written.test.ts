/** The hash of one entry, by which a restart checks what no round has confirmed. */

import { replicaOf } from '@gaios/machine';
import { expect, test } from '@jest/globals';
import { reject, StrictMachine } from '../../../../node/src/index.ts';
import { byHand } from './by-hand.ts';

const hashOf = (handler) => {
  class Shop extends StrictMachine {
    static smId = 1;
    state = {
      a: 0,
      b: 0,
      list: [1, 2, 3],
      users: new Map([1, 2].map((id) => [id, { cents: 0 }])),
      at: new Date(0),
    };
    order = this.command(() => handler(this.state));
  }
  const log = byHand(new Shop());
  log.upgrade();
  let last;
  replicaOf(log.machine).outcomes.witness = { executed: ({ hash }) => (last = hash), drop: () => {} };
  log.call('order');
  return last;
};

test('differs with each change of the state, although the replies are equal', () => {
  const hashes = [
    () => {},
    (state) => (state.a = 1),
    (state) => (state.a = 2),
    (state) => (state.b = 1),
    (state) => delete state.a,
    (state) => delete state.b,
    (state) => (state.a = { deep: [{ text: 'x' }] }),
    (state) => (state.a = { deep: [{ text: 'y' }] }),
    (state) => state.list.push(4),
    (state) => state.list.pop(),
    (state) => state.list.shift(),
    (state) => state.users.get(1).cents++,
    (state) => state.users.get(2).cents++,
    (state) => state.users.delete(1),
    (state) => state.users.clear(),
    (state) => state.at.setTime(1),
  ].map((change) => hashOf((state) => void change(state)));
  expect(new Set(hashes).size).toBe(hashes.length);
});

test('leaves out reads, the order of writes, and what was undone', () => {
  const plain = hashOf((state) => void ((state.a = 1), (state.b = 2)));
  expect(hashOf((state) => void ((state.b = 2), (state.a = 5), (state.a = state.list[0] + +state.at)))).toBe(
    plain,
  );
  expect(hashOf((state) => (state.a++, reject('NO')))).toBe(hashOf(() => reject('NO')));
});
