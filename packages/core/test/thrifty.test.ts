/** Deferred voters between real replicas. src/proposer/thrifty.test.ts has the step tests. */

import { beforeEach, expect, test } from '@jest/globals';
import { kindsOnWire, Lab, pass } from './support.ts';

let lab: Lab;
const propose = (value: string): void => {
  lab.propose(1, value);
  lab.run();
};

/** Node 1 leads, and node 3 is owed the second value. */
beforeEach(() => {
  lab = new Lab({ tuning: { announceDelayMs: 5 } });
  lab.elect(1);
  pass(lab);
  for (const value of ['a', 'b']) propose(value);
});

test('a voter that asks to learn what it is owed is sent exactly that', () => {
  expect([lab.texts(1), lab.texts(3)]).toEqual([['a', 'b'], []]);
  lab.input(3, (replica) => replica.campaign(false));
  lab.run(({ from, to }) => from.nodeId !== 2 && to !== 2);
  expect(lab.texts(3)).toEqual(['a', 'b']);
  expect(lab.node(3).events.map(({ kind }) => kind)).not.toContain('learned');
});

test('a voter is deferred after another one was down for a while', () => {
  lab.crash(2);
  propose('c');
  lab.restart(2);
  lab.connectAll();
  pass(lab);
  propose('d');
  lab.propose(1, 'e');
  expect(kindsOnWire(lab)).toEqual(['1>2 Accept']);
});

test('a deferred voter learns what was lost on the way to it', () => {
  lab.nowMs += 50;
  lab.tick(1);
  expect(lab.drop(({ to }) => to === 3)).toBe(1);
  pass(lab);
  expect(lab.texts(3)).toEqual(['a', 'b']);
});

test('a new leader finds what the last one owed', () => {
  lab.crash(1);
  for (let round = 0; round < 3; round++) {
    lab.campaign(3);
    pass(lab);
  }
  expect([lab.texts(3), lab.texts(2)]).toEqual([
    ['a', 'b'],
    ['a', 'b'],
  ]);
});
