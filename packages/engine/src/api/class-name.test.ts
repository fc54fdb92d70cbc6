import { expect, test } from '@jest/globals';
import { STATIC_VERSION } from '@gaios/sm-base/internal';
import { classNameOf } from './machine-results.ts';

class Queue {
  smId = 1;
}

class Named extends Queue {
  static name() {}
}

test.each([
  ['a class', new Queue(), 'Queue'],
  ['an anonymous class', new (class extends Queue {})(), ''],
  ['a class with a static member `name`', new Named(), ''],
  ['an object without a class', { smId: 1 }, ''],
  ["a wrapper of a user's machine", Object.assign(new Queue(), { [STATIC_VERSION]: 1 }), ''],
])('the name of %s', (_, machine, name) => {
  expect(classNameOf(machine)).toBe(name);
});
