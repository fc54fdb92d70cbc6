/** Commands wait while each turn of the event loop brings more, and never for a timer. */

import { expect, test } from '@jest/globals';
import { Linger, LINGER_TURNS_MAX } from '../../src/machines/commands/linger.ts';

/** The turn at whose end two machines are flushed, if so many commands arrive in each. */
const turnsWith = (arrivals: readonly number[], turnMs = 0): number[] => {
  const deferred: (() => void)[] = [];
  const flushedIn: number[] = [];
  let turn = 0;
  const linger = new Linger({ defer: (each) => void deferred.push(each), monotonicMs: () => turn * turnMs });
  for (let machine = 0; machine < 2; machine++) linger.hold(() => void flushedIn.push(turn));
  while (deferred.length > 0) {
    for (let count = arrivals[turn++] ?? 0; count > 0; count--) linger.arrived();
    for (const each of deferred.splice(0)) each();
  }
  return flushedIn;
};

test.each([
  ['a command that comes alone waits for one turn', [1, 5], 0, 1],
  ['several wait for a turn that brings no more', [2, 1, 0, 5], 0, 3],
  ['a steady stream does not hold them for long', Array(20).fill(3), 0, LINGER_TURNS_MAX],
  ['a busy node adds no turn', [9, 9], 10, 1],
])('%s', (_, arrivals, turnMs, turn) => {
  expect(turnsWith(arrivals, turnMs)).toEqual([turn, turn]);
});
