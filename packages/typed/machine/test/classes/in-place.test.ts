import { StrictMachine, unchecked } from '@gaios/machine';
import { reject } from '@gaios/handles/internal';
import { changeInPlace } from '@gaios/machine/internal';
import { expect, test } from '@jest/globals';
import { byHand } from './by-hand.ts';

class Counter extends StrictMachine {
  static readonly smId = 1;
  state = { count: 0 };
  add = this.command(unchecked<{ cannotFail: boolean; ending?: string }>(), ({ cannotFail, ending }) => {
    changeInPlace(this, () => cannotFail);
    this.state.count++;
    if (ending === 'throws') throw new Error('too much');
    return ending === 'rejects' ? reject('TOO_MUCH') : this.state.count;
  });
}

const counterUnder = (revision: number) => {
  const counter = byHand(new Counter());
  counter.upgrade(revision);
  return (cannotFail: boolean, ending?: string) => counter.call('add', { cannotFail, ending });
};

test('handlers in place and on drafts follow each other', () => {
  const add = counterUnder(2);
  expect([add(true), add(false, 'rejects'), add(false), add(true)]).toEqual([1, 'rejected', 2, 3]);
});

test.each(['throws', 'rejects'])('a handler that %s after a change in place stalls the replica', (ending) => {
  const add = counterUnder(2);
  expect(() => add(true, ending)).toThrow('C9');
  expect(() => add(false)).toThrow('C9');
});

test('under revision 1, every handler has drafts', () => {
  const add = counterUnder(1);
  expect([add(true, 'throws'), add(true)]).toEqual(['failed', 1]);
});
