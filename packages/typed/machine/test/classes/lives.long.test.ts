/** Starts, and bugs in handlers that stall a replica. */

import { setTimeout as sleep } from 'node:timers/promises';
import { TestCluster } from '@gaios/testkit/cluster';
import { describe, expect, test } from '@jest/globals';
import { kinds, newFolder, SqliteList, start } from '@gaios/test-harness/kinds';

const recurse = () => recurse() + 1;

describe.each(kinds)('%s', (_, List) => {
  const withBug = (isMended) =>
    class extends List {
      risky = this.command((at) => {
        this.bomb.set('', at.nowMs + 100);
        this.half('command');
      });
      bomb = this.timer(() => this.half('timer'));
      half(where) {
        this.push(where);
        this.emit(where);
        this.mail.add(where);
        if (!isMended(where)) recurse();
      }
    };

  test.each(['command', 'timer'])(
    'a %s that runs out of stack shows nothing, until corrected code runs it once',
    async (bug) => {
      const { cluster, code, list, done, failure } = await start(withBug((where) => where !== bug));
      const performed = [];
      const perform = () => cluster.nodes.map((node) => node.perform(List, 'mail', (x) => performed.push(x)));
      perform();
      const after = await done(list.cursor());
      const seen = [];
      const watching = (async () => {
        for await (const { event } of list.watch({ after })) seen.push(event);
      })().catch((error) => error);
      await failure(list.risky({ timeoutMs: 1_000 }));
      await cluster.advance(2_000);
      const stalled = { code: 'GROUP_STALLED', message: expect.stringContaining('call stack') };
      expect(await failure(list.add(1))).toMatchObject({ ...stalled, outcome: 'not-executed' });
      expect(await failure(list.items())).toMatchObject(stalled);
      expect(await done(watching)).toMatchObject(stalled);
      expect([...seen, ...performed]).not.toContain(bug);

      await cluster.close();
      code.Class = withBug(() => true);
      await cluster.startAll();
      perform();
      await cluster.advance(5_000);
      expect(await done(cluster.node(1).machine(List).items())).toEqual(['command', 'timer']);
      expect(performed).toEqual(['command', 'timer']);
    },
  );

  test('an object is refused by a second node, and by a second group', async () => {
    const given = (options) => {
      const machine = new List({ directory: newFolder() });
      return TestCluster.start({ ...options, stateMachines: () => [machine] });
    };
    await expect(given({ voters: 2 })).rejects.toThrow(/was already given to a node/);
    await expect(given({ voters: 1, groupCount: 2 })).rejects.toThrow(/serves group 0/);
  });

  test('a machine that is added to a running group gets its calls, timers and effects', async () => {
    const cluster = await TestCluster.start({ voters: 1 });
    const node = cluster.node(1);
    const performed = [];
    node.perform(List, 'mail', (x) => performed.push(x));
    node.addStateMachine(0, new List({ directory: newFolder() }));
    await cluster.complete(Promise.all([node.machine(List).after(100), node.machine(List).send(1)]));
    await cluster.advance(1_000);
    expect([await cluster.complete(node.machine(List).items()), performed]).toEqual([[{ lateMs: 0 }], [0]]);
    await cluster.close();
  });
});

test('a start that fails closes the databases, so that the next one can open them', async () => {
  class Broken extends SqliteList {
    static smId = 2;
    watch = this.view(() => 1);
  }
  const directory = newFolder();
  const run = (...classes) =>
    TestCluster.start({ voters: 1, stateMachines: () => classes.map((Class) => new Class({ directory })) });
  await expect(run(SqliteList, Broken)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  const cluster = await run(SqliteList);
  expect(await cluster.complete(cluster.node(1).machine(SqliteList).add(1))).toBe(1);
  await cluster.close();
});

test('a StrictSqliteMachine may serve its group again after that was destroyed', async () => {
  const machine = new SqliteList({ directory: newFolder() });
  const cluster = await TestCluster.start({
    voters: 1,
    stateMachines: (group) => (group === 1 ? [machine] : []),
  });
  const node = cluster.node(1);
  for (const item of [1, 2]) {
    await cluster.complete(node.createGroup({ groupIdx: 1, members: [1], kind: '' }));
    expect(await cluster.complete(node.machine(SqliteList, { groupIdx: 1 }).add(item))).toBe(1);
    const destroying = node.destroyGroup(1, { timeoutMs: 600_000 });
    // The folder is removed in real time.
    while ((await Promise.race([destroying, sleep(1, 'waiting')])) === 'waiting') await cluster.advance(10);
  }
  await cluster.close();
});
