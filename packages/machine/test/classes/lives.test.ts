/** Starts, bugs in handlers, checkpoints and new versions of a class. */

import { setTimeout as sleep } from 'node:timers/promises';
import { TestCluster } from '@gaios/testkit/cluster';
import { describe, expect, test } from '@jest/globals';
import { kinds, MemoryList, newFolder, SqliteList, start } from '@gaios/test-harness/kinds';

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
        if (!isMended(where)) throw new Error('a bug');
      }
    };

  test.each(['command', 'timer'])(
    'a %s that throws shows nothing, until corrected code runs it once',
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
      const stalled = { code: 'GROUP_STALLED', message: expect.stringContaining('threw: a bug') };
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
    migrations = ['NO SQL'];
  }
  const directory = newFolder();
  const run = (...classes) =>
    TestCluster.start({ voters: 1, stateMachines: () => classes.map((Class) => new Class({ directory })) });
  await expect(run(SqliteList, Broken)).rejects.toMatchObject({ code: 'MACHINE_SCHEMA_FAILED' });
  const cluster = await run(SqliteList);
  expect(await cluster.complete(cluster.node(1).machine(SqliteList).add(1))).toBe(1);
  await cluster.close();
});

test('a SqliteMachine may serve its group again after that was destroyed', async () => {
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

test('a state that cannot be encoded fails the checkpoint with its path, and the group goes on', async () => {
  class Spoilt extends MemoryList {
    spoil = this.command(() => this.push(new URL('https://example.com')));
  }
  const { leader, list, done, failure } = await start(Spoilt, { node: { tuning: { auditInterval: 2 } } });
  await done(list.spoil());
  const error = await failure(leader.checkpoint(0));
  expect(error).toMatchObject({
    code: 'CHECKPOINT_FAILED',
    message: expect.stringContaining('state.items[0]'),
  });
  for (const count of [2, 3, 4, 5]) expect(await done(list.add(1))).toBe(count);
});

test('migrate carries a checkpoint forward, with its timers, and the old class refuses a newer one', async () => {
  class Second extends MemoryList {
    static version = 2;
    static migrate = ({ items }, from) => ({ items, from });
    from = this.view(() => this.state.from);
  }
  const { cluster, code, leader, list, done } = await start(MemoryList, { voters: 1 });
  await done(Promise.all([list.add(7), list.after(5_000)]));
  await done(leader.checkpoint(0));
  code.Class = Second;
  const node = await cluster.restart(1);
  await cluster.advance(6_000);
  expect(await done(node.machine(Second).from())).toBe(1);
  expect(await done(node.machine(Second).items())).toEqual([7, { lateMs: expect.any(Number) }]);
  const loading = new MemoryList().loadSnapshot(0, new Second().beginSnapshot().bytes);
  await expect(loading).rejects.toThrow(/version 2 of List, and this node runs version 1/);
});
