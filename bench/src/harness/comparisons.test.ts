import { describe, expect, test } from '@jest/globals';
import { Comparisons, ratioLinesOf, type Figures } from './comparisons.ts';
import { compareInTurns, type Side } from './turns.ts';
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
});

test.each([
  ['kv/g1/set/c100', 'RedisRaft', { rate: 120 }, 'pass'],
  ['kv/g1/set/c100', 'RedisRaft', { rate: 10 }, 'missed'],
  ['clients/watch/c1', 'etcd under Node.js', { p50Ms: 1.1 }, 'missed'],
  ['machine/archive/c100', 'no archive', { rate: 44 }, 'missed'],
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

describe('sides', () => {
  const plan = { rounds: 2, turns: 2, quick: false, say: () => {} };
  const thisNode = `Node ${Number.parseInt(process.versions.node)}`;
  let running = 0;

  const side = (name: string, rateOf: (row: string) => number, more: Partial<Side<{ id: string }>> = {}) => ({
    name,
    start: () => {
      running++;
      return Promise.resolve({
        prepare: ({ id }: { id: string }) =>
          Promise.resolve(() => Promise.resolve().then(() => ({ ...usual, rate: rateOf(id) }))),
        stop: () => Promise.resolve(void running--),
      });
    },
    ...more,
  });

  const run = async (...sides: Side<{ id: string }>[]) => {
    const comparisons = new Comparisons();
    await compareInTurns(plan, [{ id: 'a' }, { id: 'b' }], sides, comparisons);
    expect(running).toBe(0);
    const rated = comparisons.all.flatMap(ratioLinesOf).filter(({ of }) => of === 'rate');
    return { rated, failures: Object.fromEntries(comparisons.failures) };
  };

  test('under another Node, Gaios is compared with its own reference, the peer, and this Node', async () => {
    const { rated } = await run(
      side('Gaios', () => 100),
      side('Gaios', () => 80, { node: '99.0.0' }),
      side('propose', () => 200),
      side('propose', () => 400, { node: '99.0.0' }),
      side('peer', () => 10, { isPeer: true }),
    );
    expect(
      rated.filter(({ row }) => row === 'a').map(({ node, against, ratio }) => [node, against, ratio]),
    ).toEqual([
      [undefined, 'propose', 0.5],
      [undefined, 'peer', 10],
      ['99.0.0', 'propose', 0.2],
      ['99.0.0', 'peer', 8],
      ['99.0.0', thisNode, 0.8],
    ]);
  });

  test('each variant is compared with the peers, and all lose their figures if the row fails', async () => {
    let turns = 0;
    const failing = (row: string) => {
      if (row === 'b' && ++turns === 3) throw new Error('money was lost');
      return 50;
    };
    const { rated, failures } = await run(
      side('Gaios', () => 100, { variant: 'memory' }),
      side('Gaios', failing, { variant: 'sqlite' }),
      side('fast', () => 25, { isPeer: true }),
      side('slow', () => 10, { isPeer: true }),
    );
    expect(rated.map(({ row, against, ratio }) => [row, against, ratio])).toEqual([
      ['a/memory', 'fast', 4],
      ['a/memory', 'slow', 10],
      ['a/sqlite', 'fast', 2],
      ['a/sqlite', 'slow', 5],
    ]);
    expect(failures).toEqual({ b: 'Gaios (sqlite): money was lost' });
  });

  test('a row that the peer cannot run has our rate and its spread, and no ratio', async () => {
    const own = [10, 20, 30, 40];
    const { rated } = await run(
      side('Gaios', (row) => (row === 'b' ? own.shift()! : 5)),
      side('peer', () => 10, { isPeer: true, measures: ({ id }) => id === 'a' }),
    );
    expect(rated).toMatchObject([
      { row: 'a', against: 'peer', ratio: 0.5 },
      { row: 'b', against: '', ours: 25, ratio: Number.NaN, quartiles: [17.5, 32.5] },
    ]);
  });

  test('an error in a late turn takes all figures from its row, and the other row goes on', async () => {
    let turns = 0;
    const failing = (row: string) => {
      if (row === 'a' && ++turns === 4) throw new Error('3 calls have failed');
      return 10;
    };
    expect(
      await run(
        side('Gaios', () => 5),
        side('peer', failing),
      ),
    ).toMatchObject({
      rated: [{ row: 'b', ratio: 0.5 }],
      failures: { a: 'peer: 3 calls have failed' },
    });
  });

  test('a side that does not start fails its rows', async () => {
    const broken = side('peer', () => 1, { start: () => Promise.reject(new Error('no leader')) });
    expect(
      await run(
        side('Gaios', () => 5),
        broken,
      ),
    ).toEqual({
      rated: [],
      failures: { a: 'peer: no leader', b: 'peer: no leader' },
    });
  });
});
