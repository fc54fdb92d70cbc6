import { beforeEach, describe, expect, test } from '@jest/globals';
import { Background } from './background.ts';
import type { Step, Work } from './background.ts';

let made: string[];
let answers: ((error: Error | null) => void)[];
let failures: unknown[];
let background: Background;

const fileOf = (number: number): Step => ({ onThread: -number, onTheSpot: number });

function* work(): Work {
  made.push('one');
  yield fileOf(7);
  made.push('two');
  yield undefined;
  made.push('three');
  yield fileOf(8);
  made.push('four');
}

const begin = (isDurable: boolean): void => {
  const calls = {
    now: (descriptor: number) => void made.push(`sync ${descriptor}`),
    later: (_: number, done: (error: Error | null) => void) => void answers.push(done),
    nowMs: () => 0,
  };
  background = new Background(calls, isDurable, (error) => failures.push(error));
  background.begin(work());
};

beforeEach(() => {
  [made, answers, failures] = [[], [], []];
  begin(true);
});

const state = (): boolean[] => [background.isBusy, background.isReady];

test('continues by itself after a sync, and after a pause when told to', () => {
  background.step();
  expect([made, state()]).toEqual([['one'], [true, false]]);
  answers[0]?.(null);
  expect([made, state()]).toEqual([
    ['one', 'two'],
    [true, true],
  ]);
  background.step();
  answers[1]?.(null);
  expect([made, state()]).toEqual([
    ['one', 'two', 'three', 'four'],
    [false, false],
  ]);
});

test('can be finished on the spot; the next work waits for the sync that was left, and ignores its answer', () => {
  background.step();
  background.finish();
  const all = ['one', 'sync 7', 'two', 'three', 'sync 8', 'four'];
  expect([made, state()]).toEqual([all, [false, false]]);
  background.begin(work());
  background.hurry(() => {});
  expect([made, state()]).toEqual([all, [true, false]]);
  answers[0]?.(new Error('of a sync that nobody waits for'));
  expect([made, failures, answers.length]).toEqual([[...all, 'one'], [], 2]);
});

test('without syncs, each step runs when told to', () => {
  begin(false);
  background.step();
  expect([made, state(), answers]).toEqual([['one'], [true, true], []]);
  background.finish();
  expect(made).toEqual(['one', 'two', 'three', 'four']);
});

describe('a failure', () => {
  test('of a sync ends the work and is reported', () => {
    background.step();
    answers[0]?.(new Error('the disk'));
    expect([made, failures, state()]).toEqual([['one'], [new Error('the disk')], [false, false]]);
  });

  test('of the work is reported, or thrown at the caller that waits', () => {
    const broken = function* (): Work {
      yield fileOf(7);
      throw new Error('broken');
    };
    background.begin(broken());
    background.step();
    answers[0]?.(null);
    expect([failures, state()]).toEqual([[new Error('broken')], [false, false]]);
    background.begin(broken());
    expect(() => background.finish()).toThrow('broken');
    expect(state()).toEqual([false, false]);
  });
});
