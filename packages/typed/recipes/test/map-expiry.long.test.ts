/** Counters and expiries of the map. */

import { replicaOf } from '@gaios/machine';
import { MapMachine, ReplicatedMap } from '@gaios/recipes';
import { afterEach, expect, jest, test } from '@jest/globals';
import { start, upTo } from './stage.ts';

const MINUTE_MS = 60_000;
let stage;
afterEach(() => stage.cluster.close());

const begin = async (options = {}) => {
  stage = await start({ stateMachines: () => [new MapMachine()], ...options });
  const { cluster } = stage;
  return {
    ...stage,
    map: new ReplicatedMap(cluster.node(1)),
    soon: Math.floor(cluster.clock.wallMs()) + MINUTE_MS,
  };
};

test('simultaneous increments each get their own count, and the date of the first', async () => {
  const { cluster, run, map, soon } = await begin();
  const hits = await run(Promise.all(upTo(100).map((at) => map.increment('a', { expiresAt: soon + at }))));
  expect(hits).toEqual(upTo(100).map((at) => ({ count: at + 1, version: at + 1, expiresAt: soon })));
  expect(await run(map.increment('a', { by: -101 }))).toMatchObject({ count: -1, expiresAt: soon });
  await cluster.advance(MINUTE_MS);
  expect(await run(map.increment('a'))).toEqual({ count: 1, version: 103 });
  expect(await run(map.increment('a', { ttlMs: 5 }))).toEqual({ count: 2, version: 104 });
});

test('a time to live can be read, kept, renewed and removed', async () => {
  const { cluster, run, map, soon } = await begin();
  for (const key of ['kept', 'renewed', 'lasting']) await run(map.set(key, 1, { ttlMs: MINUTE_MS }));
  await run(map.set('undated', 1, { expiresAt: soon }));
  expect(await run(map.increment('count', { ttlMs: MINUTE_MS }))).toMatchObject({ ttlMs: MINUTE_MS });
  await cluster.advance(40_000);
  await run(map.set('kept', 2, { keepExpiry: true, ttlMs: 10 * MINUTE_MS }));
  for (const { ttlMs } of [await run(map.getExpiry('kept')), await run(map.increment('count'))]) {
    expect(ttlMs).toBeGreaterThan(19_000);
    expect(ttlMs).toBeLessThan(31_000);
  }
  expect(await run(map.setExpiry('renewed', { ttlMs: MINUTE_MS }))).toBe(true);
  expect(await run(map.setExpiry('lasting', { expiresAt: null }))).toBe(true);
  expect(await run(map.setExpiry('missing', { ttlMs: MINUTE_MS }))).toBe(false);
  await run(map.set('undated', 2));
  await cluster.advance(30_000);
  expect((await run(map.range(''))).entries.map(({ key }) => key)).toEqual(['lasting', 'renewed', 'undated']);
  expect(await run(map.getExpiry('lasting'))).toEqual({});
  expect(await run(map.getExpiry('kept'))).toBeUndefined();
});

test('watchers see increments, renewals and the end', async () => {
  const { run, map, soon } = await begin();
  const events = map.watch('', { after: (await run(map.range(''))).cursor });
  await run(map.increment('a', { expiresAt: new Date(soon) }));
  await run(map.setExpiry('a', { expiresAt: soon + 1 }));
  await run(map.compareAndSet('a', 2, 'x', { keepExpiry: true }));
  for (const event of [
    { type: 'set', key: 'a', value: 1, version: 1, expiresAt: soon },
    { type: 'set', key: 'a', value: 1, version: 2, expiresAt: soon + 1 },
    { type: 'set', key: 'a', value: 'x', version: 3, expiresAt: soon + 1 },
    { type: 'expired', key: 'a', version: 4 },
  ])
    expect((await run(events.next(), 2 * MINUTE_MS)).value.event).toEqual(event);
  await events.return();
});

test('after an outage, no call finds a key whose date has passed, although its timer is late', async () => {
  const { cluster, run, map: before, soon } = await begin();
  await run(Promise.all(upTo(3_000).map((at) => before.set(`a${at}`, 7, { expiresAt: soon }))));
  for (const key of 'bcdefghi') await run(before.set(key, 7, { expiresAt: soon + 1 }));
  await run(before.set('lease', 7, { ttlMs: MINUTE_MS }));
  cluster.crash(1);
  await cluster.advance(24 * 60 * MINUTE_MS);
  const map = new ReplicatedMap(await run(cluster.boot(1)));
  expect(
    await run(Promise.all([map.get('b'), map.getExpiry('b'), map.range('', { limit: 1 })])),
  ).toMatchObject([undefined, undefined, { entries: [{ key: 'lease' }], hasMore: false }]);
  const results = Promise.all([
    map.increment('b'),
    map.setExpiry('c', { ttlMs: MINUTE_MS }),
    map.delete('d'),
    map.deletePrefix('e'),
    map.transaction({ conditions: [{ key: 'f', version: 0 }], changes: [] }),
    map.compareAndSet('g', 0, 1),
    map.compareAndSet('h', 0, 1, { keepExpiry: true }),
    map.compareAndSet('i', 0, 1, { ephemeral: true }),
  ]);
  const version = expect.any(Number);
  expect(await run(results)).toEqual([{ count: 1, version }, false, false, 0, [], version, version, version]);
  expect((await run(map.usage())).keys).toBeGreaterThan(10);
  await cluster.advance(2_000);
  expect((await run(map.usage())).keys).toBe(5);
});

test('a node without a quorum hides a key at its date from local reads', async () => {
  const { cluster, run, map, soon } = await begin({ voters: 3 });
  await run(map.set('a', 1, { expiresAt: soon - 55_000 }));
  for (const nodeId of [2, 3]) cluster.crash(nodeId);
  expect(await run(map.get('a', { consistency: 'local' }))).toMatchObject({ value: 1 });
  await cluster.advance(5_000);
  expect(await run(map.get('a', { consistency: 'local' }))).toBeUndefined();
});

test('the first use needs only a quorum, and a node whose clock is ahead hides no key', async () => {
  const { cluster, run, map, soon } = await begin({ voters: 3 });
  await run(map.set('a', 0));
  cluster.crash(3);
  await run(map.set('a', 1, { expiresAt: soon }));
  const ahead = cluster.clock.view({ wallOffsetMs: 60 * MINUTE_MS });
  jest.spyOn(cluster.clock, 'view').mockReturnValueOnce(ahead);
  const node = await run(cluster.boot(3));
  await cluster.advance(2_000);
  expect(node.timing.clock.wallMs()).toBeGreaterThan(soon);
  expect(await run(new ReplicatedMap(node).get('a'))).toMatchObject({ value: 1 });
});

test.each([1, 3])(
  'a date that an agreed time ahead would end early is refused (%d voters)',
  async (voters) => {
    const { cluster, run, failureOf } = await begin({ voters });
    const restartAll = async (wallOffsetMs: number) => {
      for (const nodeId of cluster.nodeIds) await cluster.stop(nodeId);
      const views = cluster.nodeIds.map(() => cluster.clock.view({ wallOffsetMs }));
      const view = jest.spyOn(cluster.clock, 'view');
      for (const each of views) view.mockReturnValueOnce(each);
      await run(Promise.all(cluster.nodeIds.map((nodeId) => cluster.boot(nodeId))));
      await cluster.waitForLeaders();
      for (const node of cluster.nodes) await run(new ReplicatedMap(node).set('plain', 1));
      await cluster.advance(1_000);
      return cluster.nodes.map((node) => new ReplicatedMap(node));
    };
    const inMinutes = (minutes: number) => ({ expiresAt: cluster.clock.wallMs() + minutes * MINUTE_MS });
    const refused = { code: 'CLOCK_AHEAD', outcome: 'not-executed', retryable: true };
    await restartAll(2 * MINUTE_MS);
    const maps = await restartAll(0);
    for (const map of maps) {
      for (const call of [
        map.increment('hits', inMinutes(1)),
        map.set('a', 1, inMinutes(5)),
        map.setExpiry('plain', inMinutes(1)),
      ])
        expect(await failureOf(call)).toMatchObject(refused);
      await run(map.set('long', 1, inMinutes(60)));
      await run(map.set('counted', 1, { ttlMs: 1 }));
      await run(map.set('gone', 1, { expiresAt: new Date(0) }));
      expect((await run(map.range('l'))).entries).toHaveLength(1);
      expect(await failureOf(map.increment('hits', inMinutes(1)))).toMatchObject(refused);
    }
    // The lead shrinks by only a tenth of the time, also while the log is idle.
    await cluster.advance(3 * MINUTE_MS);
    for (const map of maps)
      expect(await failureOf(map.increment('hits', inMinutes(1)))).toMatchObject(refused);
    await cluster.advance(20 * MINUTE_MS);
    for (const [at, map] of maps.entries())
      expect(await run(map.increment('hits', inMinutes(1)))).toMatchObject({ count: at + 1 });
  },
);

test('a view reads the clock only if it meets a date, and then once', async () => {
  const machine = new MapMachine();
  const { run, map, soon } = await begin({ stateMachines: () => [machine] });
  await run(map.set('plain', 1));
  for (const key of 'ab') await run(map.set(key, 1, { expiresAt: soon }));
  const clock = jest.spyOn(replicaOf(machine), 'clock');
  await run(Promise.all([map.get('plain'), map.range('plain')]));
  expect(clock).not.toHaveBeenCalled();
  expect((await run(map.range(''))).entries).toHaveLength(3);
  expect(clock).toHaveBeenCalledTimes(1);
});

test('bad calls get typed errors, and change nothing', async () => {
  const { run, failureOf, map, soon } = await begin();
  const others = ['1', 1.5, NaN, null, undefined, 1n, {}, 2 ** 53];
  for (const [at, value] of others.entries()) await run(map.set(`${at}`, value));
  await run(map.set('high', Number.MAX_SAFE_INTEGER));
  await run(map.set('low', Number.MIN_SAFE_INTEGER));
  await run(map.set('own', 1, { ephemeral: true }));
  await run(map.setLimits({ keysMax: 1 }));
  const before = await run(map.range(''));
  const refused = async (call, code = 'INVALID_ARGUMENT') =>
    expect(await failureOf(call)).toMatchObject({ code, outcome: 'not-executed' });

  for (const at of others.keys()) await refused(map.increment(`${at}`), 'NOT_AN_INTEGER');
  await refused(map.increment('high'), 'COUNTER_OVERFLOW');
  await refused(map.increment('low', { by: -1 }), 'COUNTER_OVERFLOW');
  await refused(map.increment('new'), 'MACHINE_FULL');
  await refused(map.set('new', 1, { expiresAt: soon }), 'MACHINE_FULL');
  for (const options of [5, { by: 0.5 }, { by: '1' }, { ttl: 1 }])
    await refused(map.increment('low', options));
  const dates = [new Date('never'), NaN, Infinity, 9e15, soon / 1_000, MINUTE_MS, '2030-01-01', {}];
  for (const options of [...dates.map((expiresAt) => ({ expiresAt })), { expiresAt: soon, ttlMs: 1 }]) {
    await refused(map.set('low', 1, options));
    await refused(map.increment('low', options));
    await refused(map.setExpiry('low', options));
  }
  await refused(map.setExpiry('low', { expiresAt: undefined }));
  await refused(map.set('low', 1, { ephemeral: true, expiresAt: soon }));
  await refused(map.transaction({ changes: [{ type: 'set', key: 'low', value: 1, expiresAt: soon }] }));
  await refused(map.increment('own'));
  await refused(map.setExpiry('own', { ttlMs: 1 }));
  await refused(map.set('own', 2, { keepExpiry: true }));
  expect(await run(map.range(''))).toEqual(before);
  expect(await run(map.getExpiry('own'))).toEqual({ ephemeral: true });
  expect(await run(map.increment('low'))).toMatchObject({ count: Number.MIN_SAFE_INTEGER + 1 });
});

test('a subclass has the calls while it is the previous class of another', async () => {
  class Own extends MapMachine {}
  class Next extends Own {
    static version = 3;
    static previous = Own;
  }
  const { run, map } = await begin({ stateMachines: () => [new Next()], node: { holdUpgrades: true } });
  await run(map.increment('a', { ttlMs: MINUTE_MS }));
  expect(await run(map.increment('a'))).toMatchObject({ count: 2, ttlMs: MINUTE_MS });
});
