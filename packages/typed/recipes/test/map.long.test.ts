import { MapMachine, ReplicatedMap } from '@gaios/recipes';
import { describe, expect, test } from '@jest/globals';
import { start, upTo } from './stage.ts';

const startMap = async (options?: Parameters<typeof start>[0]) => {
  const stage = await start(options);
  const map = new ReplicatedMap(stage.cluster.node(1));
  const contents = async () =>
    Object.fromEntries((await stage.run(map.range(''))).entries.map(({ key, value }) => [key, value]));
  return { ...stage, map, contents };
};

test('a transaction makes all its changes or none', async () => {
  const { run, failureOf, map, contents } = await startMap();
  const version = await run(map.set('from', 5));
  const changes = [
    { type: 'delete', key: 'from' },
    { type: 'delete', key: 'never' },
    { type: 'set', key: 'to', value: 5 },
  ];
  const move = (...conditions) => run(map.transaction({ conditions, changes }));
  expect(await move({ key: 'from', version }, { key: 'to', version: 1 })).toBeUndefined();
  await run(map.setLimits({ keysMax: 2 }));
  const tooMany = map.transaction({ changes: ['a', 'b'].map((key) => ({ type: 'set', key, value: 1 })) });
  expect((await failureOf(tooMany)).facts).toEqual({ limit: 'keysMax', max: 2 });
  expect(await contents()).toEqual({ from: 5 });
  expect(await move({ key: 'from', version }, { key: 'to', version: 0 })).toEqual([
    version + 1,
    0,
    version + 2,
  ]);
  expect(await contents()).toEqual({ to: 5 });
  expect((await failureOf(map.transaction({ condition: [], changes }))).message).toMatch(
    'condition: is unknown',
  );
  expect((await failureOf(map.transaction({ conditions: [{ key: 'to' }], changes }))).message).toMatch(
    'conditions.0.version',
  );
});

test('a prefix is deleted whole, however many keys it has', async () => {
  const { run, failureOf, map, contents } = await startMap();
  await run(Promise.all(['a', 'b', 'c'].map((key) => map.set(key, 0))));
  for (const part of upTo(3))
    await run(
      map.transaction({
        changes: upTo(700).map((each) => ({ type: 'set', key: `b/${each}/${part}`, value: 0, ttlMs: 9_000 })),
      }),
    );
  expect((await failureOf(map.deletePrefix())).code).toBe('INVALID_ARGUMENT');
  expect(await run(map.deletePrefix('b/'))).toBe(2_100);
  expect([await contents(), await run(map.usage())]).toMatchObject([
    { a: 0, b: 0, c: 0 },
    { keys: 3, bytes: 6 },
  ]);
});

test('a map that is above its limits can shrink', async () => {
  const { run, failureOf, map } = await startMap();
  await run(map.set('k', 'x'.repeat(100)));
  await run(map.setLimits({ bytesMax: 10, keysMax: undefined }));
  await run(map.set('k', 'x'.repeat(50)));
  expect((await failureOf(map.set('k', 'x'.repeat(51)))).facts.limit).toBe('bytesMax');
  expect((await run(map.usage())).limits.keysMax).toBe(200_000);
});

test('values are kept encoded, and come back as plain values', async () => {
  const machine = new MapMachine();
  const { run, map } = await startMap({ stateMachines: () => [machine] });
  const events = map.watch('');
  await run(map.set('k', [[0], Buffer.of(255)]));
  expect(machine.state.entries.get('k').value).toBe('\x82\x81\x00\x41\xff');
  for (const { value } of [await run(map.get('k')), (await run(events.next())).value.event])
    expect([value[0], Buffer.isBuffer(value[1]), [...value[1]]]).toEqual([[0], false, [255]]);
});

test('a watcher is not compacted by other prefixes', async () => {
  class Forgetful extends MapMachine {
    forget = this.command(() => this.setLimits({ eventsMax: 2 }));
  }
  const { cluster, run, map } = await startMap({ stateMachines: () => [new Forgetful()] });
  await run(cluster.node(1).machine(Forgetful).forget());
  const events = new ReplicatedMap(await cluster.connect()).watch('flags/');
  await cluster.advance(100);
  for (const key of ['flags/a', 'other', 'other', 'other', 'flags/b']) await run(map.set(key, 1));
  expect([await run(events.next()), await run(events.next())].map(({ value }) => value.event.key)).toEqual([
    'flags/a',
    'flags/b',
  ]);
});

test('a time to live stands still during an outage', async () => {
  const { cluster, run, map, contents } = await startMap({ voters: 3 });
  await run(map.set('k', 1, { ttlMs: 5_000 }));
  cluster.partition([[1], [2], [3]]);
  await cluster.advance(20_000);
  cluster.heal();
  expect(await contents()).toEqual({ k: 1 });
  await cluster.advance(5_500);
  expect(await contents()).toEqual({});
});

describe('an ephemeral key', () => {
  const ephemeral = { ephemeral: true, ttlMs: 1_000 };

  test('lives until its client closes, with one renewal for all', async () => {
    const { cluster, run, commands, contents } = await startMap();
    const client = await cluster.connect();
    const own = new ReplicatedMap(client);
    await run(Promise.all(upTo(1_100).map((each) => own.set(`${each % 1_050}`, each, ephemeral))));
    expect(await run(own.compareAndSet('0', 0, 'again', ephemeral))).toBeUndefined();
    commands.length = 0;
    await cluster.advance(3_000);
    expect([(await run(own.usage())).keys, new Set(commands), commands.length < 12]).toEqual([
      1_050,
      new Set(['renewLease']),
      true,
    ]);
    await run(client.close());
    await cluster.advance(200);
    expect(await contents()).toEqual({});
  });

  test('expires while its client is cut off, and comes back unless it was changed', async () => {
    const { cluster, run, map, contents, cutOff, reconnect } = await startMap();
    const own = new ReplicatedMap(await cluster.connect());
    const value = { port: 80 };
    for (const key of ['kept', 'taken over', 'deleted', 'deleted by another', 'prefix/a'])
      await run(own.set(key, value, ephemeral));
    value.port = 0;
    await run(map.delete('deleted by another'));
    await cluster.advance(500);
    await run(Promise.all([own.delete('deleted'), own.deletePrefix('prefix/')]));
    const events = map.watch('kept');
    cutOff('client');
    expect((await run(events.next(), 1_200)).value.event.type).toBe('expired');
    await run(map.set('taken over', 'by another'));
    reconnect('client');
    await cluster.advance(3_000);
    expect(await contents()).toEqual({ kept: { port: 80 }, 'taken over': 'by another' });
  });

  test('stays for good once it is set in the ordinary way, and its client then renews nothing', async () => {
    const { cluster, run, commands, contents } = await startMap();
    const own = new ReplicatedMap(await cluster.connect());
    await run(Promise.all([own.set('k', 1, ephemeral), own.set('k', 2)]));
    await cluster.advance(500);
    commands.length = 0;
    await cluster.advance(3_000);
    expect([await contents(), commands]).toEqual([{ k: 2 }, []]);
  });
});
