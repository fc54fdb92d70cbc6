import { basename, dirname } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { growthOf } from '../cluster/memory-row.ts';
import { Comparisons } from '../harness/comparisons.ts';
import { clusterBlocks } from '../cluster/rows.ts';
import { headline, parsePlan } from '../harness/plan.ts';
import { leftOut } from '../harness/programs.ts';
import { parseCsv } from '../kv/redis-benchmark.ts';
import { LAST_RELEASE } from '../harness/release.ts';
import { digits, toJson, toMarkdown, toText, type Report } from './report.ts';
import { Samples } from '../harness/samples.ts';
import { median } from '../harness/statistics.ts';
import { cpuMsOf, writtenBytesOf } from '../harness/usage.ts';

const report: Report = {
  machine: {
    cpu: 'a CPU',
    cores: 2,
    memoryGiB: 24,
    kernel: 'Linux 6',
    node: 'v20',
    fileSystem: 'ext4',
    date: '2026-11-21T00:00:00Z',
  },
  floors: [{ name: 'append', rate: 4900, p50Ms: 0.2 }],
  lines: [
    {
      row: 'cluster/g1/c1',
      target: '<= 2.4',
      measured: 2.2,
      unit: 'x p50',
      floor: '0.200 ms',
      rate: 2100,
      p50Ms: 0.44,
      p99Ms: 12,
      cpuMsPerOp: 0.24,
      writtenPerOp: 12_288,
      verdict: 'pass',
      notes: ['round 1: leadership changed'],
    },
  ],
  ratios: [
    {
      row: 'kv/g1/set/c1',
      against: 'RedisRaft',
      of: 'rate',
      ours: 1000,
      theirs: 2000,
      ratio: 0.5,
      quartiles: [0.4, 0.6],
      target: 'aim >= 0.8',
      verdict: 'missed',
      notes: [],
    },
  ],
  loopCostNs: { 100: 240 },
  remarks: [],
};

describe('report', () => {
  test('as a table', () => {
    expect(toText(report).split('\n').slice(4)).toEqual([
      'row           against    of    ours     theirs   ratio  quartiles     target      verdict',
      '------------  ---------  ----  -------  -------  -----  ------------  ----------  -------',
      'kv/g1/set/c1  RedisRaft  rate  1000 /s  2000 /s  0.50   0.40 to 0.60  aim >= 0.8  missed',
      '',
      'row            target  measured    verdict  baseline  rate /s  p50 ms  p99 ms  CPU s per 1,000  B written per op',
      '-------------  ------  ----------  -------  --------  -------  ------  ------  ---------------  ----------------',
      'cluster/g1/c1  <= 2.4  2.20 x p50  pass     0.200 ms  2100     0.440   12.0    0.24             12288',
      '',
      "A client's loop itself takes 240 ns of a call, with 100 clients.",
      'cluster/g1/c1: round 1: leadership changed',
    ]);
  });

  test('as markdown: every line of a table has its edges', () => {
    const rows = toMarkdown(report)
      .split('\n')
      .filter((line) => line.includes('|'));
    expect(rows).toHaveLength(9);
    for (const row of rows) expect(row).toMatch(/^\|.*\|$/);
  });

  test('as markdown: a comparison is one line in words, with our figures first, and without its aim', () => {
    const rate = { ...report.ratios[0], row: 'jobs/w4', against: 'BullMQ', ours: 1234, theirs: 2468 };
    const ratios = [
      rate,
      { ...rate, of: 'p50', ours: 0.123, theirs: 45.6 },
      { ...rate, node: '24.1.0' },
    ] as const;
    expect(
      toMarkdown({ ...report, floors: [], lines: [], ratios })
        .split('\n')
        .slice(0, 4),
    ).toEqual([
      '| work            | Node | against | a second      | ratio (quartiles)   | p50 ms    |',
      '| --------------- | ---- | ------- | ------------- | ------------------- | --------- |',
      '| jobs, 4 workers | 20   | BullMQ  | 1,200 / 2,500 | 0.50 (0.40 to 0.60) | 0.12 / 46 |',
      '| jobs, 4 workers | 24   | BullMQ  | 1,200 / 2,500 | 0.50 (0.40 to 0.60) |           |',
    ]);
  });

  test('as markdown: only a run with another Node names Nodes, and a published measure has a table of its own', () => {
    const lines = [{ ...report.lines[0], row: 'master/kill', measured: 1_612 }];
    const text = toMarkdown({ ...report, floors: [], lines });
    expect(text).toMatch(/^\| work +\| against /);
    expect(text).toMatch(/^\| `kill -9` .* \| 1,600 \|$/m);
    expect(text).not.toContain('verdict');
  });

  test('as JSON', () => {
    expect(JSON.parse(toJson(report, new Samples(), new Comparisons()))).toMatchObject({
      machine: { cores: 2 },
      samples: [],
    });
  });

  test.each([
    [Number.NaN, ''],
    [0, '0.00'],
    [0.0061234, '0.0061'],
    [1.234, '1.23'],
    [12.34, '12.3'],
    [12_345.6, '12346'],
  ])('%d is written %s', (value, text) => {
    expect(digits(value)).toBe(text);
  });
});

describe('median', () => {
  test.each([
    [[3, 1, 2], 2],
    [[4, 1, 2, 3], 2.5],
    [[Number.NaN, 7], 7],
    [[], Number.NaN],
  ])('of %j', (values, expected) => {
    expect(median(values)).toBe(expected);
  });
});

describe('the output of other programs', () => {
  test('redis-benchmark', () => {
    const output =
      '"test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p95_latency_ms","p99_latency_ms","max_latency_ms"\n' +
      '"SET","34158.22","2.800","0.900","2.503","3.900","5.007","9.100"\n';
    expect(parseCsv(output)).toEqual({ rate: 34_158.22, p50Ms: 2.503, p99Ms: 5.007 });
  });

  test('redis-benchmark without a result', () => {
    expect(() => parseCsv('Could not connect')).toThrow(/Could not connect/);
  });

  test('/proc, with a name that has spaces and parentheses', () => {
    const stat = '12 (a) b) c) S 1 1 1 0 -1 4194560 10 20 30 40 150 50 7 3 20 0 11 0 100';
    expect(cpuMsOf(stat, 'self')).toBe(2000);
    expect(cpuMsOf(stat, 'children')).toBe(100);
    expect(writtenBytesOf('rchar: 1\nwrite_bytes: 4096\ncancelled_write_bytes: 9\n')).toBe(4096);
  });

  test('/proc, where it does not exist', () => {
    expect(cpuMsOf('', 'self')).toBeNaN();
    expect(writtenBytesOf('')).toBeNaN();
  });
});

test('memory grows by the worst process, last minute against the second', () => {
  const flat = [9, 9, 5, 5, 7, 7, 5, 5];
  const growing = [1, 1, 5, 5, 7, 7, 6, 6];
  expect(growthOf([flat, growing], 2)).toBe(1.2);
});

describe('the command line', () => {
  test('by default: the published rows against the last release, and the bounds, within ten minutes', () => {
    const plan = parsePlan([]);
    expect(plan).toMatchObject({ against: LAST_RELEASE, rounds: 1, wantsMemory: false, named: false });
    expect(plan.limitMs).toBeLessThan(600_000);
    const rows = [
      'cluster/g100/c100',
      'kv/g16/get/c100',
      'master/kill',
      'parts/lateness',
      'checkpoint/restart',
    ];
    expect([...rows, 'cluster/g1/c10', 'clients/set/c100'].filter(plan.wants)).toEqual(rows);
  });

  test('a named suite has all its rows and no limit; in turns it has the published ones', () => {
    expect(parsePlan(['kv'])).toMatchObject({ against: undefined, limitMs: undefined, rounds: 3 });
    const rows = ['kv/g1/set/c1', 'kv/g16/set/c1'];
    expect(rows.map(parsePlan(['kv']).wants)).toEqual([true, true]);
    expect(rows.map(parsePlan(['kv', '--against', 'd9f09a4']).wants)).toEqual([true, false]);
  });

  test('cluster runs in turns, unless it has nothing to be compared with', () => {
    const runs = [[], ['--alone'], ['--alone', '--against', 'd9f09a4']];
    expect(runs.map((args) => parsePlan(['cluster', ...args]).isInTurns('cluster'))).toEqual([
      true,
      false,
      true,
    ]);
  });

  test('rows of cluster share a cluster only if they have the same nodes and machine', () => {
    const kinds = ['c100', 'c100/SMCtx', 'c100/requestId', 'c10/1MiB', 'c100/executeBatch', 'c100/5nodes'];
    expect(
      clusterBlocks(parsePlan(kinds.flatMap((kind) => ['--only', `cluster/g1/${kind}$`]))),
    ).toMatchObject([
      [
        { voters: 3, hasExecuteBatch: false },
        { carries: 'SMCtx' },
        { carries: 'requestId' },
        { valueBytes: 2 ** 20 },
      ],
      [{ voters: 3, hasExecuteBatch: true }],
      [{ voters: 5, hasExecuteBatch: false }],
    ]);
  });

  test('the names of rows select their suite', () => {
    const plan = parsePlan(['--only', 'cluster/g1/c1$']);
    expect(plan.suites).toEqual(['cluster']);
    expect(['cluster/g1/c1', 'cluster/g1/c10'].map(plan.wants)).toEqual([true, false]);
  });

  test('headline has a step for each table, the engine first, and three rounds of three seconds', () => {
    const { steps, rounds, turns, turnMs, measureMs } = parsePlan(['headline']);
    const rows = [...headline.flat(), 'cluster/g20/c100', 'machine/idle/cpu'];
    expect(steps.map(({ wants }) => rows.filter(wants))).toEqual(headline);
    expect(steps[0]?.suite).toBe('cluster');
    expect([rounds, turns * turnMs, measureMs]).toEqual([3, 3_000, 3_000]);
  });

  test('a row of headline that is measured again has three rounds, too', () => {
    expect(parsePlan(['headline', '--only', 'shop/list/c1']).rounds).toBe(3);
    expect(parsePlan(['--only', 'shop/list/c1']).rounds).toBe(1);
  });

  test('headline has the engine with 1 and 20 groups, which the node with the callers leads', () => {
    const rows = clusterBlocks(parsePlan(['headline'])).flat();
    expect(rows.map(({ groups, clients, leader }) => [groups, clients, leader])).toEqual([
      [1, 1, 1],
      [1, 100, 1],
      [1, 1000, 1],
      [20, 100, 1],
    ]);
  });

  test('beside headline, a named suite is measured whole, and only once', () => {
    const { steps } = parsePlan(['headline', 'bank']);
    const counts = ['bank/one/memory', 'bank/read/memory', 'shop/list/c1'].map(
      (row) => steps.filter(({ suite, wants }) => row.startsWith(suite) && wants(row)).length,
    );
    expect(counts).toEqual([1, 1, 1]);
  });

  test('--seconds is the time of each side in a round', () => {
    const { turns, turnMs, measureMs } = parsePlan(['jobs', '--seconds', '6']);
    expect([turns * turnMs, measureMs]).toEqual([6_000, 6_000]);
  });

  test('a peer runs only if it is named, and the report says how to name it', () => {
    const variables = { BENCH_ETCD: basename(process.execPath), PATH: dirname(process.execPath) };
    const plan = parsePlan(['clients'], variables);
    expect(plan.peers).toEqual({ etcd: process.execPath });
    expect(leftOut(plan, 'etcd', ['etcd', 'h2load'])).toEqual([
      'etcd was not measured. Pass --h2load PROGRAM, or set BENCH_H2LOAD.',
    ]);
    for (const args of [[], ['jobs'], ['clients', '--alone'], ['clients', '--etcd', '']])
      expect(parsePlan(args, variables).peers).toEqual({});
    expect(() => parsePlan(['clients'], { BENCH_ETCD: 'nowhere' })).toThrow(
      'BENCH_ETCD nowhere: there is no',
    );
  });

  test('memory runs only when it is named', () => {
    expect(parsePlan(['cluster', '--only', 'memory']).wantsMemory).toBe(true);
    expect(parsePlan(['cluster']).wantsMemory).toBe(false);
  });

  test.each([
    [['nonsense'], /nonsense/],
    [['--rounds', '0'], /--rounds 0/],
    [['--groups', '1,x'], /--groups x/],
    [['--against', 'nowhere'], /neither the hash of a commit nor a built checkout/],
    [['--redisraft', 'nowhere.so'], /no such file/],
    [['jobs', '--bullmq', 'nowhere'], /install bullmq and ioredis in that folder/],
    [['--node', 'nowhere'], /no bin\/node/],
    [['--what'], /--what/],
  ])('%j is refused', (args, problem) => {
    expect(() => parsePlan(args)).toThrow(problem);
  });
});
