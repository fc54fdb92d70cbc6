/** The parts of `pnpm worlds` that draw and judge. */

import { describe, expect, test } from '@jest/globals';
import { compare } from '../src/worlds/compare.ts';
import { drawWorld, PROGRAMS_FROM } from '../src/worlds/draw.ts';
import { Journal } from '../src/worlds/journal.ts';

describe('drawing', () => {
  const worlds = Array.from({ length: 300 }, (_, at) => drawWorld(PROGRAMS_FROM + at));
  const workloads = worlds.flatMap(({ callers }) => callers.flatMap((caller) => caller.workloads));

  test('a seed determines its world, which JSON can carry', () => {
    expect(JSON.parse(JSON.stringify(drawWorld(PROGRAMS_FROM + 6)))).toEqual(worlds[6]);
    expect(worlds[7]).not.toEqual(worlds[6]);
  });

  test.each([
    ['a single voter', ({ hosts }) => hosts.length === 1],
    [
      'a far learner',
      ({ hosts, routes }) => hosts.at(-1).role === 'learner' && routes[0].at(-1).delayMs > 80,
    ],
    ['a group on some nodes', ({ groups }) => groups.some(({ members }) => members)],
    ['a link with a rate', ({ routes }) => routes.flat().some(({ bytesPerMs }) => bytesPerMs)],
    ['a slow disk', ({ hosts }) => hosts.some(({ diskMs }) => diskMs > 50)],
    ['a replica that lags', ({ hosts }) => hosts.some(({ slowdown }) => slowdown > 1)],
    ['a quick failover', ({ options }) => options.tuning?.electionTimeoutMs === 250],
    ['slow batches', ({ store }) => store.batchMs > 200],
    ['disks that stall', ({ stall }) => stall?.resetAfterMs > 2_000],
    ['an import at a preferred leader', ({ preferred }) => preferred],
    ['a throttled port', ({ trouble }) => trouble?.kind === 'throttled'],
    ['a wrong MTU', ({ trouble }) => trouble?.kind === 'loses large packets'],
  ])('some worlds have %s', (_, has) => {
    expect(worlds.some(has)).toBe(true);
  });

  test('callers have every action, and some cancel their calls', () => {
    expect(new Set(workloads.map(({ action }) => action)).size).toBe(9);
    for (const trait of ['cancelMs', 'isUrgent', 'hasOnlySignal', 'isLocal', 'isOfOtherMachine', 'wait'])
      expect(workloads.some((workload) => trait in workload)).toBe(true);
  });
});

describe('judging', () => {
  const world = { options: {}, callers: [{ workloads: [{ timeoutMs: 1_000 }] }] };
  const tally = (given) => ({ calls: 10, failures: {}, medianMs: 100, p95Ms: 300, maxMs: 400, ...given });
  const result = (given, more) => ({
    leaders: [1],
    periods: [[tally(given)]],
    catchUpMs: 600,
    brokenOrders: [],
    ...more,
  });
  const failing = { failures: { OVERLOADED: 1 } };

  test.each([
    [result(failing), 'workload 1: 1 of 10 calls fail: {"OVERLOADED":1}'],
    [result({ medianMs: 201 }), 'workload 1: the median call takes 201 ms instead of 100'],
    [result({ p95Ms: 601 }), 'workload 1: the 95th percentile is 601 ms instead of 300'],
    [result({}, { catchUpMs: 2_000 }), 'the last replica catches up in 2000 ms instead of 600'],
    [result({}, { error: 'it hangs' }), 'the world ends early: it hangs'],
  ])('what is worse is reported (%#)', (now, finding) => {
    expect(compare(world, result(), now)).toEqual({ wasServed: true, findings: [finding] });
  });

  test('twice the time is no finding, and nor are a few milliseconds', () => {
    expect(compare(world, result(), result({ medianMs: 200, p95Ms: 600 })).findings).toEqual([]);
    expect(compare(world, result({ medianMs: 1 }), result({ medianMs: 5 })).findings).toEqual([]);
  });

  test.each([failing, { maxMs: 501 }])('a release that had no time to spare sets no standard: %j', (was) => {
    expect(compare(world, result(was), result(failing))).toEqual({ wasServed: false, findings: [] });
  });

  test('one workload without time to spare hides no other, but one that fails does', () => {
    const two = { options: {}, callers: [world.callers[0], world.callers[0]] };
    const resultOf = (...tallies) => result({}, { periods: [tallies.map(tally)] });
    const now = resultOf(failing, failing);
    expect(compare(two, resultOf({ maxMs: 900 }, {}), now).findings).toEqual([
      expect.stringMatching(/^workload 2/),
    ]);
    expect(compare(two, resultOf(failing, {}), now).findings).toEqual([]);
  });

  test('a replica may lag further behind a version that has served more calls', () => {
    expect(compare(world, result(), result({ calls: 15 }, { catchUpMs: 2_000 })).findings).toEqual([]);
  });

  test('times are not compared if the versions begin with different leaders', () => {
    expect(compare(world, result(), result({ medianMs: 900 }, { leaders: [2] })).findings).toEqual([]);
  });

  test('a release that has recovered from trouble sets the standard for the time after it', () => {
    const was = result({}, { periods: [[tally(failing)], [tally()]] });
    const now = result({}, { periods: [[tally(failing)], [tally(failing)]] });
    expect(compare(world, was, now).findings).toEqual([
      expect.stringContaining('long after the trouble began'),
    ]);
  });

  test('an order counts also under overload, but only if the release kept it', () => {
    const [was, now] = [result(failing, { brokenOrders: ['a'] }), result({}, { brokenOrders: ['a', 'b'] })];
    expect(compare(world, was, now).findings).toEqual(['this order is broken for b']);
  });
});

describe('the journal', () => {
  const brokenBy = (writes, order) => {
    const journal = new Journal();
    for (const [caller, smId] of writes) journal.begin(caller, smId);
    for (const id of order) journal.executed(id);
    return journal.brokenOrders;
  };

  test('finds a command that has overtaken another of its caller', () => {
    expect(
      brokenBy(
        [
          ['a', 2],
          ['a', 2],
        ],
        [1, 0],
      ),
    ).toEqual(['a: commands to one machine keep their order']);
    expect(
      brokenBy(
        [
          ['a', 2],
          ['a', 3],
        ],
        [1, 0],
      ),
    ).toEqual(['a: commands to two machines keep their order']);
  });

  test('allows other callers, writes without an order, and replicas that execute later', () => {
    expect(brokenBy([['a', 2], ['b', 2], ['a'], ['a', 2]], [1, 0, 3, 2, 0, 3])).toEqual([]);
  });

  test('finds a write that is executed after a read has missed it', () => {
    const journal = new Journal();
    journal.missed(journal.begin('a'));
    expect(journal.brokenOrders).toEqual([]);
    journal.executed(0);
    expect(journal.brokenOrders).toEqual(['a: a write that a later read has missed is never executed']);
  });
});
