/** A version without `migrate` gives its new fields their initial values. */

import { replicaOf } from '@gaios/machine';
import { expect, test } from '@jest/globals';
import { StrictMachine } from '../../../../node/src/index.ts';
import { byHand } from './by-hand.ts';
import { range } from '@gaios/test-harness/kinds';

const wide = (count) => Object.fromEntries(range(count).map((i) => [`c${i}`, 1]));
const deep = (depth, leaf) => range(depth).reduce((inner) => ({ inner }), leaf);

/** `change` is a command of the old version. */
const upgraded = (old, next, revision, change = (_state) => {}) => {
  class Old extends StrictMachine {
    static smId = 1;
    state = old;
    change = this.command(() => {
      change(this.state);
    });
  }
  class Next extends Old {
    static version = 2;
    static previous = Old;
    state = next;
  }
  const log = byHand(new Next());
  log.upgrade(1);
  expect(log.call('change')).toBeUndefined();
  log.upgrade(revision);
  return log.machine;
};

test.each([
  ['four levels down', deep(3, { a: 1 }), deep(3, { a: 1, b: 2 })],
  ['fifty levels down', deep(50, { a: 1 }), deep(50, { a: 1, b: { c: [] } })],
  ['beside 65 others', { rates: wide(65) }, { rates: wide(66) }],
  ['beside 64 others', { rates: wide(64) }, { rates: wide(65) }],
  ['within one of 65', { all: { ...wide(64), one: {} } }, { all: { ...wide(64), one: { a: 1 } } }],
  ['whose path is that of a key with a dot', { 'a.b': 1, a: {} }, { 'a.b': 1, a: { b: 1 } }],
])('a new field %s is added under revision 2, and missed under revision 1', (_, old, next) => {
  expect(upgraded(old, next, 2).state).toEqual(next);
  expect(upgraded(old, next, 1).state).toEqual(old);
});

test('what handlers have set, replaced or deleted stays so', () => {
  const old = deep(4, { set: 1, deleted: 1, replaced: {} });
  const next = deep(4, { set: 2, deleted: 2, replaced: { a: 2 }, early: 2, added: 2 });
  const change = (state) => (state.inner.inner.inner.inner = { set: 5, replaced: null, early: 5 });
  expect(upgraded(old, next, 2, change).state).toEqual(
    deep(4, { set: 5, replaced: null, early: 5, added: 2 }),
  );
});

test.each([1, 2])(
  'under revision %i, a replica where a view has frozen the state migrates as others do',
  (revision) => {
    class Old extends StrictMachine {
      static smId = 1;
      state = { settings: { a: 1 } };
    }
    class Filled extends Old {
      static version = 2;
      static previous = Old;
      state = { settings: { a: 1, b: 2 } };
    }
    class Drawn extends Filled {
      static version = 2;
      static previous = Old;
      static migrate(old) {
        old.settings.b = Math.random();
        return old;
      }
    }
    for (const Next of [Filled, Drawn]) {
      const [frozen, plain] = [Object.freeze, Object].map((view) => {
        const log = byHand(new Next());
        log.upgrade(revision);
        view(replicaOf(log.machine).versions.all[0].machine.state.settings);
        log.upgrade(revision);
        return log.machine.state;
      });
      expect(plain.settings.b).toBeGreaterThan(0);
      expect(frozen).toEqual(plain);
    }
  },
);

const ring = (more) => {
  const head = { ...more };
  head.next = { head };
  return { head };
};

test('a state may have a cycle', () => {
  const { head } = upgraded(ring({}), ring({ size: 0 }), 2).state;
  expect([head.size, head.next.head === head]).toEqual([0, true]);
});

test.each([1, 2])('under revision %i, the log records the fields that Gaios 0.3.0 recorded', (revision) => {
  const state = { rates: wide(65), ...deep(3, { a: 1 }) };
  expect(replicaOf(upgraded(state, state, revision)).history(0)[1].fields).toEqual([
    'state (object)',
    'state.inner (object)',
    'state.inner.inner (object)',
    'state.inner.inner.inner (object)',
    'state.rates (object)',
  ]);
});
