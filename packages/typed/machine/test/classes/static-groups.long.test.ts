import { describe, expect, test } from '@jest/globals';
import { groupOfKey, unchecked } from '../../../../node/src/index.ts';
import { range, start } from '@gaios/test-harness/kinds';
import { deploy, MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';

const countsOn = (Numbers, groups) =>
  class Counts extends Numbers {
    static groups = groups;
    add = this.command(unchecked(), (key) => {
      this.put(key, this.numberOf(key) + 1);
      return this.numberOf(key);
    });
    recurse = this.command(() => {
      const deeper = () => deeper() + 1;
      return deeper();
    });
  };

const keyIn = (groupIdx, groups) =>
  range(100)
    .map(String)
    .find((key) => groupOfKey(key, groups) === groupIdx);

const startCounts = async (Class) => {
  const run = await start(Class, { groupCount: 4, clients: {} }, { groupIdx: 0 });
  const add = (key, where = {}) =>
    run.failure(
      run.cluster
        .node(1)
        .machine(1, { key, ...where })
        .add(key),
    );
  return {
    ...run,
    add,
    statusOf: (groupIdx) => run.cluster.leaderOf(groupIdx).status().groups[groupIdx].machines[0],
  };
};

describe.each(strictKinds)('a %s with static groups', (_kind, Numbers) => {
  const Counts = countsOn(Numbers, 2);

  test('takes a key from nodes and clients, with or without the class, and needs one', async () => {
    const { cluster, leader, done, add } = await startCounts(Counts);
    const client = await cluster.connect();
    const key = keyIn(1, 2);
    for (const [caller, named] of [
      [leader, Counts],
      [leader, 1],
      [client, Counts],
      [client, 1],
    ]) {
      await done(caller.machine(named, { key }).add(key));
      for (const where of [undefined, {}, { key: undefined }])
        expect(() => caller.machine(named, where)).toThrow(
          'is spread over 2 groups, so its handle needs { key }',
        );
    }
    expect(await done(leader.machine(Counts, { groupIdx: 1 }).all())).toEqual({ [key]: 4 });
    expect(await add(key, { groups: 3 })).toMatchObject({
      code: 'GROUP_COUNT_DIFFERS',
      facts: { registered: 2 },
    });
  });

  test('refuses every key once the number is raised, also in groups that had no data', async () => {
    const run = await startCounts(Counts);
    expect(await run.add(keyIn(1, 2))).toBe(1);
    await deploy(run, countsOn(Numbers, 4));
    for (const groupIdx of range(4))
      expect(await run.add(keyIn(groupIdx, 4))).toMatchObject({
        outcome: 'not-executed',
        message: expect.stringContaining('Write `static groups = 2` again'),
      });
    await deploy(run, Counts);
    expect(await run.add(keyIn(1, 2))).toBe(2);
  });
});

test('a group serves its first call while group 0 is stalled', async () => {
  const { cluster, leader, add } = await startCounts(countsOn(MemoryNumbers, 2));
  leader
    .machine(1, { groupIdx: 0 })
    .recurse()
    .catch(() => {});
  await cluster.advance(3_000);
  expect(await add(keyIn(0, 2))).toMatchObject({ code: 'GROUP_STALLED' });
  const client = await cluster.connect();
  expect(await cluster.complete(client.machine(1, { key: keyIn(1, 2) }).add('a'))).toBe(1);
});

test('a number that is invalid, beyond the cluster, or not that of the previous version is refused', async () => {
  for (const groups of [0, 1.5, '8', null])
    expect(() => new (countsOn(MemoryNumbers, groups))()).toThrow('groups must be an integer');
  const { add } = await startCounts(countsOn(MemoryNumbers, 8));
  expect(await add(keyIn(1, 8))).toMatchObject({
    code: 'UNKNOWN_GROUP',
    message: expect.stringContaining('groupCount'),
  });
  for (const groups of [4, undefined]) {
    const Next = Object.assign(countsOn(MemoryNumbers, groups), {
      version: 2,
      previous: countsOn(MemoryNumbers, 2),
    });
    await expect(start(Next)).rejects.toThrow('needs `static groups = 2`');
  }
});

describe('a version that adds static groups', () => {
  const Old = countsOn(MemoryNumbers, undefined);
  const withGroups = (groups) =>
    Object.assign(countsOn(MemoryNumbers, groups), { version: 2, previous: Old });
  const key = keyIn(1, 2);

  test('takes effect only with the number that handles have named', async () => {
    const run = await startCounts(Old);
    expect(await run.add(key, { groups: 2 })).toBe(1);
    await deploy(run, withGroups(4));
    expect(run.statusOf(1)).toMatchObject({
      version: 1,
      upgrade: { error: expect.stringContaining('`static groups = 2`') },
    });
    for (const groupIdx of range(4))
      expect(await run.add(keyIn(groupIdx, 4))).toMatchObject({ code: 'GROUP_COUNT_DIFFERS' });
    await deploy(run, withGroups(2));
    expect([await run.add(key), run.statusOf(1).version]).toEqual([2, 2]);
  });

  test('is refused if the machine was called without keys', async () => {
    const run = await startCounts(Old);
    await run.done(run.list.add(key));
    await deploy(run, withGroups(2));
    expect(await run.add(key)).toMatchObject({
      code: 'GROUP_COUNT_DIFFERS',
      message: expect.stringContaining('without a key'),
    });
    expect(run.statusOf(0).version).toBe(1);
  });
});
