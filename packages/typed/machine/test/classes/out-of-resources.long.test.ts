/** A stack overflow or a failed allocation stalls the replica. An error that only reads like one fails its call. */

import { describe, expect, test } from '@jest/globals';
import { unchecked } from '../../../../node/src/index.ts';
import { byHand } from './by-hand.ts';
import { newFolder } from '@gaios/test-harness/kinds';
import { strictKinds } from '@gaios/test-harness/strict';

const fail = (thrown) => {
  throw thrown;
};
const recurse = () => recurse() + 1;
const thrownBy = (body) => {
  try {
    return body();
  } catch (error) {
    return error;
  }
};

class LimitError extends RangeError {}

const WORDS = [
  'allocation failed',
  'Array buffer allocation failed',
  'Failed to allocate memory',
  'Maximum call stack size exceeded',
  'Invalid regular expression: /a/: Stack overflow',
  'Invalid regular expression: /a/: Regular expression too large',
];

const quoting = {
  'JSON.parse': (text) => JSON.parse(text),
  BigInt: (text) => BigInt(text),
  'a regular expression': (text) => new RegExp(`(${text}`),
  'a regular expression beyond the fixed limit': (text) => new RegExp(text.repeat(4000), 'i').test(''),
  'such an expression with escaped brackets': (text) =>
    new RegExp(`\\([(]€${text}`.repeat(4000), 'i').test('€'),
  'the flags of a regular expression': (text) => new RegExp('', text),
  'a time zone': (text) => new Intl.DateTimeFormat('en', { timeZone: text }),
  'a RangeError': (text) => fail(new RangeError(text)),
  'a RangeError without new': (text) => fail(RangeError(text)),
  'a SyntaxError': (text) => fail(new SyntaxError(text)),
  'a subclass': (text) => fail(new LimitError(text)),
  'a cause': (text) => fail(new Error('refused', { cause: new RangeError(text) })),
  'a name': (text) => fail(Object.assign(new Error(text), { name: 'RangeError' })),
  'a code': (text) => fail(Object.assign(new Error(text), { code: 'ERR_MEMORY_ALLOCATION_FAILED' })),
};

let runs = 0;

/** As Node.js makes it, with a constructor that it has kept from its start. */
const failingBuffer = (Kept) => () =>
  fail(Object.assign(new Kept('Failed to allocate memory'), { code: 'ERR_MEMORY_ALLOCATION_FAILED' }));

/** What Node.js 26 throws if a handler has used up the stack. Earlier versions end the process instead. */
const failingPattern = (Kept) => () =>
  fail(new Kept('Invalid regular expression: /(a|b)*/u: Regular expression too large'));

const real = {
  'a small regular expression at the end of the stack': failingPattern(SyntaxError),
  'the RangeError of a Buffer': failingBuffer(RangeError),
  'the Error of a Buffer': failingBuffer(Error),
  recursion: recurse,
  'too many arguments': () => Math.max(...Array.from({ length: 1e6 }, () => 0)),
  'an allocation': () => new ArrayBuffer(2 ** 52),
  'a regular expression': () => new RegExp('('.repeat(30_000) + ')'.repeat(30_000)).test(''),
  'an overflow as the cause': () => fail(new Error('no tree', { cause: thrownBy(recurse) })),
  'an overflow as the cause of its own words': () => {
    const cause = thrownBy(recurse);
    fail(new RangeError(cause.message, { cause }));
  },
  'an overflow that does not happen again': () => (runs++ % 2 === 0 ? recurse() : 0),
};

describe.each(strictKinds)('%s', (_kind, Numbers) => {
  const withShop = (handler, check) => {
    class Shop extends Numbers {
      order = this.command(unchecked(), (text) => (this.put('orders', 1), handler(text)));
      orders = this.command(() => this.numberOf('orders'));
    }
    const log = byHand(new Shop({ directory: newFolder() }));
    try {
      log.upgrade(1);
      check(log);
    } finally {
      log.machine.close?.();
    }
  };

  test.each(Object.entries(quoting))('no text in %s stalls', (_, handler) =>
    withShop(handler, ({ call }) => {
      const globals = [Error, RangeError, SyntaxError];
      expect(WORDS.map((text) => call('order', text))).toEqual(WORDS.map(() => 'failed'));
      expect(call('orders')).toBe(0);
      expect([Error, RangeError, SyntaxError].every((each, at) => each === globals[at])).toBe(true);
    }),
  );

  test.each(Object.entries(real))('%s is no verdict', (_, handler) =>
    withShop(handler, ({ call }) =>
      expect(thrownBy(() => call('order'))).toMatchObject({ code: 'MACHINE_APPLY_FAILED' }),
    ),
  );
});
