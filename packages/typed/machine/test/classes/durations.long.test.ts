import { encodeEntry } from '@gaios/machine';
import { describe, expect, jest, test } from '@jest/globals';
import { StateMachine, unchecked } from '../../../../node/src/index.ts';
import { latch, start } from '@gaios/test-harness/kinds';
import { MemoryNumbers, strictKinds } from '@gaios/test-harness/strict';

const leasesOn = (Numbers) =>
  class Leases extends Numbers {
    grant = this.command(unchecked(), ([key, ms]) => this.expire.after(key, ms, key));
    until = this.command(unchecked(), ([key, ms], at) => this.expire.set(key, at.nowMs + ms, key));
    end = this.command(unchecked(), (key) => this.expire.cancel(key));
    expire = this.timer((key) => this.put(key, this.numberOf(key) + 1));
  };

const startLeases = async (Numbers = MemoryNumbers, options = {}) => {
  const run = await start(leasesOn(Numbers), options);
  const expired = () => run.done(run.cluster.nodes[0].machine(1).all());
  const after = async (ms) => (await run.cluster.advance(ms), expired());
  return { ...run, after, expired, entries: () => run.cluster.leaderOf(0).status().groups[0].executedUpTo };
};

describe.each(strictKinds)('%s', (_kind, Numbers) => {
  test('a duration ends once, never early, and can be renewed, replaced and cancelled', async () => {
    const { list: leases, done, after, status, entries } = await startLeases(Numbers);
    await done(leases.grant(['long', 60_000]));
    await after(5_000);
    const keys = ['plain', 'renewed', 'cancelled', 'replaced'];
    await done(
      Promise.all([...keys.map((key) => leases.grant([key, 2_000])), leases.until(['moved', 1_000])]),
    );
    await done(Promise.all([leases.until(['replaced', 4_000]), leases.grant(['moved', 4_000])]));
    expect(await after(1_900)).toEqual({});
    expect(await done(Promise.all([leases.grant(['renewed', 2_000]), leases.end('cancelled')]))).toEqual([
      undefined,
      true,
    ]);
    expect(await after(300)).toEqual({ plain: 1 });
    expect(await after(1_600)).toEqual({ plain: 1 });
    expect(await after(500)).toEqual({ plain: 1, renewed: 1, replaced: 1, moved: 1 });
    expect(await after(60_000)).toMatchObject({ long: 1 });
    const before = entries();
    await after(60_000);
    expect([status().timers, entries()]).toEqual([0, before]);
  });
});

test.each([
  ['all nodes are down', [1, 2, 3]],
  ['the leader has no quorum', 'followers'],
])('a duration stands still while %s, and goes on afterwards', async (_, which) => {
  const { cluster, leader, list: leases, done, after } = await startLeases();
  await done(leases.grant(['lease', 20_000]));
  await after(10_000);
  const down = [1, 2, 3].filter((nodeId) => which !== 'followers' || nodeId !== leader.nodeId);
  for (const nodeId of down) cluster.crash(nodeId);
  await cluster.advance(120_000);
  await done(Promise.all(down.map((nodeId) => cluster.boot(nodeId))));
  await cluster.waitForLeaders();
  expect(await after(7_000)).toEqual({});
  expect(await after(6_000)).toEqual({ lease: 1 });
});

test.each([3_600_000, -3_600_000])(
  'a jump of all wall clocks by %i ms does not move a duration',
  async (jumpMs) => {
    const { cluster, list: leases, done, after } = await startLeases();
    await done(leases.grant(['lease', 20_000]));
    const wallMs = cluster.clock.wallMs.bind(cluster.clock);
    jest.spyOn(cluster.clock, 'wallMs').mockImplementation(() => wallMs() + jumpMs);
    expect(await after(19_000)).toEqual({});
    expect(await after(2_000)).toEqual({ lease: 1 });
  },
);

test('an advance that was measured from an earlier one is void', async () => {
  const { cluster, leader, list: leases, done, after } = await startLeases();
  await done(leases.grant(['lease', 20_000]));
  await after(100);
  const advance = (number) =>
    encodeEntry({ kind: 'advance', version: 1, after: number, byMs: 20_000, startsUpTo: 1 }, cluster.random);
  await done(leader.propose(0, advance(0), { smId: 1 }));
  expect(await after(0)).toEqual({});
  await done(leader.propose(0, advance(1), { smId: 1 }));
  expect(await after(0)).toEqual({ lease: 1 });
});

test('a duration is not stretched by slow commits while others are being set', async () => {
  const { cluster, list: leases, done, expired } = await startLeases(MemoryNumbers, { diskMs: [30, 30] });
  await done(leases.grant(['lease', 5_000]));
  const endMs = cluster.clock.monotonicMs() + 5_500;
  while (cluster.clock.monotonicMs() < endMs) await done(leases.grant(['busy', 60_000]));
  expect(await expired()).toEqual({ lease: 1 });
});

test('a duration stands still while the group has a quorum, but executes nothing', async () => {
  const { opened, open } = latch();
  class Slow extends StateMachine {
    smId = 2;
    execute = () => opened;
  }
  const stateMachines = () => [new (leasesOn(MemoryNumbers))(), new Slow()];
  const { cluster, leader, list: leases, done, after } = await startLeases(MemoryNumbers, { stateMachines });
  await done(leases.grant(['lease', 5_000]));
  void leader.propose(0, Buffer.from('slow'), 2).catch(() => {});
  await cluster.advance(4_500);
  open();
  expect(await after(3_000)).toEqual({});
  expect(await after(1_500)).toEqual({ lease: 1 });
});
