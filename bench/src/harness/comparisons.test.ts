import { describe, expect, test } from '@jest/globals';
import { Comparisons, ratioLinesOf, type Figures } from './comparisons.ts';
import { compareInTurns } from './turns.ts';
import { exitCodeOf } from './verdicts.ts';

const usual: Figures = { rate: 100, p50Ms: 1, p99Ms: 1, cpuMsPerOp: 1 };
const release = { name: 'release', isVersion: true };

const lines = (row: string, other: { name: string; isVersion?: boolean }, turns: Partial<Figures>[]) => {
  const comparisons = new Comparisons();
  for (const own of turns) comparisons.add(row, other, { own: { ...usual, ...own }, other: usual });
  return comparisons.all.flatMap(ratioLinesOf).filter(({ verdict }) => verdict !== '');
};

const rates = (...values: number[]) => values.map((rate) => ({ rate }));

describe('against another version', () => {
  test.each([
    ['slower within the noise', rates(92, 91, 93, 90, 92), 0],
    ['slower beyond it', rates(80, 85, 88, 82, 120), 1],
    ['slower in some turns only', rates(50, 60, 70, 100, 101), 0],
    ['faster', rates(200, 210, 190), 0],
    ['no call ends', rates(0, 0, 0), 1],
    ['a tail within the noise', [{ p99Ms: 1.2 }, { p99Ms: 1.3 }, { p99Ms: 5 }], 0],
    ['a tail beyond it', [{ p99Ms: 1.5 }, { p99Ms: 1.6 }, { p99Ms: 2 }], 1],
  ])('%s', (_, turns, code) => {
    expect(exitCodeOf(lines('cluster/g1/c1', release, turns), true)).toBe(code);
  });

  test('the ratios to phxpaxos are carried forward from the first release only', () => {
    const turns = [{ rate: 150, p99Ms: 0.5 }];
    expect(lines('cluster/g1/c1', release, turns)).toHaveLength(2);
    expect(lines('cluster/g1/c1', { name: 'd9f09a4', isVersion: true }, turns).slice(2)).toMatchObject([
      { of: 'rate', ratio: expect.closeTo(1.11), target: 'aim >= 1', verdict: 'pass' },
      { of: 'p99', ratio: 1.4, target: 'aim <= 1.2', verdict: 'missed' },
    ]);
  });
});

test.each([
  ['kv/g1/set/c100', 'RedisRaft', { rate: 120 }, 'pass'],
  ['kv/g1/set/c100', 'RedisRaft', { rate: 10 }, 'missed'],
  ['clients/watch/c1', 'etcd', { p50Ms: 1.1 }, 'missed'],
  ['machine/commands/c100', 'propose', { rate: 49 }, 'missed'],
])('%s beside %s at %j: %s, and no failure', (row, name, own, verdict) => {
  expect(lines(row, { name }, [own])).toMatchObject([{ verdict }]);
  expect(exitCodeOf(lines(row, { name }, [own]), true)).toBe(0);
});

describe('turns', () => {
  /** Each start of our side has the next of these rates. */
  const run = async (...starts: number[]) => {
    const order: string[] = [];
    const side = (name: string, rateOf: () => number) => ({
      name,
      isVersion: true,
      start: () => {
        const rate = rateOf();
        const load = () => {
          order.push(name);
          return Promise.resolve({ ...usual, rate });
        };
        return Promise.resolve({ prepare: () => Promise.resolve(load), stop: () => Promise.resolve() });
      },
    });
    const comparisons = new Comparisons();
    const plan = { rounds: 1, turns: 2, quick: false, say: () => {} };
    await compareInTurns(
      plan,
      [{ id: 'row' }],
      [side('a', () => starts.shift()!), side('b', () => 100)],
      comparisons,
    );
    return { order: order.join(''), code: exitCodeOf(comparisons.all.flatMap(ratioLinesOf), true) };
  };

  test('the sides alternate in going first', async () => {
    expect(await run(100)).toEqual({ order: 'abba', code: 0 });
  });

  test('one slow start is no failure, and two are', async () => {
    expect(await run(70, 100)).toEqual({ order: 'abbaabba', code: 0 });
    expect(await run(70, 70)).toEqual({ order: 'abbaabba', code: 1 });
  });
});
