/**
 * Worlds in which a release is worse than the one before. They show that `pnpm worlds` finds such faults, and that these stay mended. A
 * change of `draw.ts` gives each seed another world: find new seeds with `pnpm worlds --version 0.8.0 --against 0.7.0 --runs 500`.
 */

import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { buildRelease, COMMITS } from '../../test/compatibility/release.ts';
import { compare } from '../src/worlds/compare.ts';
import { drawWorld } from '../src/worlds/draw.ts';
import { playWorld } from '../src/worlds/search.ts';
import { thisCheckout, Version } from '../src/worlds/version.ts';

const current = new Version({ name: 'this checkout', checkout: thisCheckout });
let good;
let faulty;
let later;

beforeAll(async () => {
  const releaseOf = async (name, commit) =>
    new Version({ name, commit, checkout: await buildRelease(commit) });
  good = await releaseOf('0.7.0', COMMITS['0.7.0']);
  faulty = await releaseOf('0.8.0', COMMITS['0.8.0']);
  later = await releaseOf('0.9.0', COMMITS['0.9.0']);
}, 900_000);

afterAll(() => {
  for (const version of [current, good, faulty, later]) version?.close();
});

const reportOf = async (version, seed) =>
  (await playWorld({ version, releases: [good], flags: '--against 0.7.0' }, seed)).report;

/** Lets the trouble begin later, and each workload by a different part of that time. */
const shifted = (seed, shiftMs) => {
  const world = drawWorld(seed);
  world.seed += shiftMs;
  if (world.trouble !== undefined) world.trouble.atMs += shiftMs;
  for (const workload of world.callers.flatMap(({ workloads }) => workloads))
    workload.fromMs += Math.floor((shiftMs * (workload.count % 7)) / 7);
  return world;
};

describe.each([
  ['a store with slow batches', 1040, /calls fail: {"OVERLOADED"/],
  ['commands to two machines beside a slow loader', 1061, /commands to two machines keep their order/],
  ['urgent calls on a long route', 1426, /the median call takes/],
  ['large values on a long route', 1104, /the 95th percentile is/],
  ['forwarded commands on a long route', 2010, /the 95th percentile is/],
  ['a bootstrap with a far voter on a slow disk', 3413, /the world ends early/],
  ['a leader behind a throttled port', 1027, /long after the trouble began: .* calls fail/],
  ['a throttled leader with small values', 1132, /long after the trouble began: .* calls fail/],
  ['a leader that loses large packets', 1082, /long after the trouble began: .* calls fail/],
])('%s', (_, seed, finding) => {
  test('0.8.0 is reported, with the command that replays the world', async () => {
    const report = await reportOf(faulty, seed);
    expect(report).toMatch(finding);
    expect(report).toContain(`replay: pnpm worlds --against 0.7.0 --seed ${seed}`);
  }, 300_000);

  test('this checkout is not reported', async () => {
    expect(await reportOf(current, seed)).toBeUndefined();
  }, 300_000);
});

describe('a burst of forwarded values on a narrow link', () => {
  test('0.8.0 is reported', async () => {
    expect(await reportOf(faulty, 2226)).toMatch(/calls fail: {"OVERLOADED"/);
  }, 300_000);

  // On 0.7.0, the median of the live query beside the burst ranges from 140 to 740 ms with the shift, and this checkout has about 300.
  test.each([290, 470])(
    'this checkout is not reported (shift %d)',
    async (shiftMs) => {
      const world = shifted(2226, shiftMs);
      expect(compare(world, await good.play(world), await current.play(world))).toEqual({
        wasServed: true,
        findings: [],
      });
    },
    300_000,
  );

  test('the burst does not wait for one large repeat of its proposals', async () => {
    const burstOn = async (version) => (await version.play(drawWorld(2226))).periods[0][1];
    const [before, now] = [await burstOn(good), await burstOn(current)];
    expect(now.failures).toEqual({});
    expect(now.medianMs).toBeLessThan(1.5 * before.medianMs);
  }, 300_000);
});

test.each([
  ['loses large packets', [4163, 2299, 3246, 3396]],
  ['throttled', [3239, 40_135]],
])('the seeds of the tests below still draw the trouble "%s"', (kind, seeds) => {
  expect(seeds.map((seed) => drawWorld(seed).trouble?.kind)).toEqual(seeds.map(() => kind));
});

test('the seeds of the imports below still draw a leader that imports', () => {
  const { preferred, callers } = drawWorld(81_057);
  const importing = { action: 'node.propose', pace: 'loops' };
  expect([callers[0].nodeId, callers[0].workloads[0]]).toMatchObject([preferred, importing]);
  expect(drawWorld(20_035).callers[0].workloads[0]).toMatchObject(importing);
});

// The late period of this world has only one round of commands, whose time depends on how it meets the other burst. As
// drawn, it meets that burst badly, so the next test compares this world with the release after a shift.
test('a leader whose links get stuck one after the other does not wait for a hand-over', async () => {
  const [, late] = (await current.play(drawWorld(4163))).periods;
  expect(late.map(({ failures }) => failures)).toEqual([{}, {}, {}]);
}, 300_000);

test.each([470, 530])(
  'the voters probe again if the leader first named its rate from before its links got stuck (shift %d)',
  async (shiftMs) => {
    const world = shifted(4163, shiftMs);
    expect(compare(world, await good.play(world), await current.play(world))).toEqual({
      wasServed: true,
      findings: [],
    });
  },
  300_000,
);

test('a client leaves a former leader whose values do not reach the new one', async () => {
  expect(await reportOf(current, 2299)).toBeUndefined();
}, 300_000);

test.each([
  ['a throttled node that has lost the lead does not ask for it again at once', 3239],
  ['a link counts as stuck although the transport keeps replacing its connection', 3246],
  ['a leader gives up although its own links hide half of the voters from it', 3396],
])(
  '%s',
  async (_, seed) => {
    const { results } = await playWorld({ version: current, releases: [], flags: '' }, seed);
    const [, late] = results.get(current).periods;
    expect(late.flatMap(({ failures }) => Object.keys(failures))).toEqual([]);
    expect(Math.max(...late.map(({ medianMs }) => medianMs))).toBeLessThan(1_000);
  },
  300_000,
);

test.each([
  ['an ordinary priority', {}],
  ['the highest priority', { preferred: 1 }],
])(
  'a throttled leader with %s gives up although its own program causes half of the load',
  async (_, priorities) => {
    const failuresOf = async (version) => {
      const { periods } = await version.play({ ...drawWorld(40_135), ...priorities });
      return periods.flat().map((it) => it.failures);
    };
    const [now, before] = [await failuresOf(current), await failuresOf(later)];
    // How many calls time out before it gives up depends on each byte on that link.
    expect(now.map(Object.keys)).toEqual(before.map(Object.keys));
    for (const [at, { TIMEOUT = 0 }] of now.entries())
      expect(TIMEOUT).toBeLessThanOrEqual(2 * (before[at].TIMEOUT ?? 0));
  },
  300_000,
);

test('a throttled leader with the highest priority gives up, too, once its own calls fail', async () => {
  const world = drawWorld(40_135);
  const preferred = world.trouble.nodeId;
  // So few calls never wait in the admission queue, which would be another reason to give up.
  const few = { action: 'node.propose', pace: 'loops', count: 6, everyMs: 2_000, timeoutMs: 2_000 };
  const workloads = [{ ...world.callers[0].workloads[0], ...few }];
  const callers = [preferred, 2].map((nodeId) => ({ nodeId, workloads }));
  const { periods } = await current.play({ ...world, durationMs: 60_000, preferred, callers });
  const [early, late] = periods.map((period) => period.map(({ failures }) => failures));
  expect(early[0]).not.toEqual({});
  expect(late).toEqual([{}, {}]);
}, 300_000);

test('a leader with the highest priority stays during its import, while other callers take a fifth of the link', async () => {
  const { periods } = await current.play(drawWorld(81_057));
  expect(periods[0].map(({ failures }) => failures)).toEqual([{}, {}, {}]);
}, 300_000);

test.each([
  ['a cancellation, stalling disks and a lost connection', 20_527, 'SESSION_EXPIRED'],
  ['views of another machine beside a cancellation', 20_010, 'TIMEOUT'],
  ['an import at the leader', 20_056, 'NO_QUORUM'],
  ['an import at the leader beside a larger one at a follower', 20_221, 'TIMEOUT'],
  ['slow queries with a few quick ones', 23_652, 'OVERLOADED'],
])(
  'against 0.8.0, calls fail on 0.9.0, and not on this checkout: %s',
  async (_, seed, code) => {
    const against = { releases: [faulty], flags: '' };
    const before = await playWorld({ version: later, ...against }, seed);
    expect(before.report).toBeDefined();
    expect(JSON.stringify(before.results.get(later).periods)).toContain(code);
    const { results } = await playWorld({ version: current, ...against }, seed);
    const {
      periods: [tallies],
      brokenOrders,
    } = results.get(current);
    expect([...tallies.flatMap(({ failures }) => Object.keys(failures)), ...brokenOrders]).toEqual([]);
  },
  300_000,
);

test.each([
  [8, 5_000, 3_000],
  [14, 5_000, 10_000],
  [40, 30_000, 5_000],
])(
  'an import of the leader in %d loops costs no call there (%d ms) or at a follower (%d ms) its result',
  async (count, atLeaderMs, atFollowerMs) => {
    const world = drawWorld(20_035);
    const [bulk, atLeader, atFollower] = world.callers.flatMap(({ workloads }) => workloads);
    bulk.count = count;
    atLeader.timeoutMs = atLeaderMs;
    atFollower.timeoutMs = atFollowerMs;
    const { periods } = await current.play({ ...world, callers: world.callers.slice(0, 2) });
    expect(periods[0].map(({ failures }) => failures)).toEqual([{}, {}, {}]);
  },
  300_000,
);
