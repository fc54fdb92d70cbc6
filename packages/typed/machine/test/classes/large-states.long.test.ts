/** Checkpoints, hashes and loads of states that take more than one slice. */

import { createHash } from 'node:crypto';
import { encodeEntry } from '@gaios/machine';
import { describe, expect, test } from '@jest/globals';
import { encodeValue, unchecked } from '../../../../node/src/index.ts';
import { Machine, SqliteMachine } from '../../../../node/src/migrate.ts';
import { MemoryList, memoryListOn, newFolder, range, sqliteListOn, start } from '@gaios/test-harness/kinds';

/** These take their entries without a node. */
const [OldList, SqliteList] = [memoryListOn(Machine), sqliteListOn(SqliteMachine)];

const ITEMS = 20_000;

/** Each pause of its work takes `pauseMs` of virtual time more. */
const largeOn = (List, timing = { clock: undefined, pauseMs: 0, pauses: 0 }) => {
  const slowed = (slices) =>
    slices && {
      hold: () => slices.hold(),
      pause: () => {
        const paused = slices.pause();
        if (paused !== undefined) timing.pauses++;
        return paused?.then(() => new Promise((resolve) => timing.clock.setTimer(timing.pauseMs, resolve)));
      },
    };
  class Large extends List {
    fill = this.command(unchecked(), (count) => void range(count).map((item) => this.push(item)));
    arm = this.command(unchecked(), (count) => {
      for (const id of range(count)) this.alarm.set(`${id}`, 1e15 + (id % 7), id);
    });
    count = this.view(() => this.all().length);
  }
  if (List === MemoryList) {
    Large.prototype.beginSnapshot = function (groupIdx, slices) {
      // The group waits until the bytes are read, as it does for a class that cannot freeze its state.
      const release = slices.hold();
      const snapshot = List.prototype.beginSnapshot.call(this, groupIdx, slowed(slices));
      const held = async function* () {
        try {
          for await (const piece of snapshot.bytes) yield piece;
        } finally {
          release();
        }
      };
      return { bytes: held(), abort: () => (release(), snapshot.abort()) };
    };
    Large.prototype.loadSnapshot = function (groupIdx, pieces, slices) {
      return List.prototype.loadSnapshot.call(this, groupIdx, pieces, slowed(slices));
    };
  }
  return Large;
};

const filled = async (List, tuning = {}, options = {}) => {
  const timing = { clock: undefined, pauseMs: 0, pauses: 0 };
  const Large = largeOn(List, timing);
  const stage = await start(Large, { node: { tuning: { executeSliceCount: 2, ...tuning } }, ...options });
  timing.clock = stage.cluster.clock;
  await stage.done(stage.list.fill(ITEMS));
  await stage.cluster.advance(100);
  const events = [];
  for (const node of stage.cluster.nodes)
    for (const name of [
      'stalled',
      'leaderChange',
      'checkpointFailed',
      'checkpointDivergence',
      'auditDivergence',
    ])
      node.on(name, (facts) => events.push({ name, ...facts }));
  return { ...stage, Large, timing, events };
};

describe('a checkpoint', () => {
  test('makes its group wait, is no stall, and lets other groups go on', async () => {
    const { cluster, leader, list, done, Large, timing, events, warnings } = await filled(
      MemoryList,
      { executeSilenceMs: 400 },
      { groupCount: 2 },
    );
    timing.pauseMs = 200;
    const checkpoint = leader.checkpoint(0);
    await cluster.advance(50);
    const ended = [];
    const calls = [
      list.add(-1).then(() => ended.push('same group')),
      leader
        .machine(Large, { groupIdx: 1 })
        .add(1)
        .then(() => ended.push('other group')),
    ];
    await cluster.advance(1_500);
    expect(ended).toEqual(['other group']);
    await done(Promise.all([checkpoint, ...calls]));
    await cluster.advance(500);
    expect([events, warnings(/checkpoint/)]).toEqual([[], []]);
    timing.pauses = timing.pauseMs = 0;
    const restarted = await cluster.restart(leader.nodeId);
    expect(await done(restarted.machine(Large).items())).toEqual([...range(ITEMS), -1]);
    expect(timing.pauses).toBeGreaterThan(1);
  });

  test('that takes half a minute causes no election', async () => {
    const { cluster, leader, list, done, timing, events } = await filled(MemoryList);
    const patient = { timeoutMs: 60_000 };
    timing.pauseMs = 1_500;
    const sinceMs = cluster.clock.monotonicMs();
    const checkpoint = leader.checkpoint(0, patient);
    await cluster.advance(50);
    expect(await done(list.add(1, patient))).toBe(ITEMS + 1);
    await done(checkpoint);
    expect(cluster.clock.monotonicMs() - sinceMs).toBeGreaterThan(25_000);
    expect(events).toEqual([]);
  });

  test('waits neither for the rate of writing nor for other groups while its group waits', async () => {
    const tuning = { checkpointWriteBytes: 1_000 };
    const { cluster, leader, list, done, Large } = await filled(MemoryList, tuning, {
      groupCount: 2,
      voters: 1,
    });
    await done(leader.machine(Large, { groupIdx: 1 }).fill(ITEMS));
    await done(list.keep('x'.repeat(900_000)));
    leader.checkpoint(1, { timeoutMs: 60_000 }).catch(() => {});
    await cluster.advance(100);
    leader.checkpoint(0).catch(() => {});
    await cluster.advance(100);
    expect(await done(list.add(1, { timeoutMs: 1_000 }))).toBe(ITEMS + 2);
  });

  test('is given up if the disk does not answer, and the group goes on', async () => {
    const { cluster, leader, list, done, events } = await filled(
      MemoryList,
      { executeSilenceMs: 500 },
      { voters: 1 },
    );
    Object.assign(cluster.volume(1).options, { clock: cluster.clock, delayMs: () => 5_000 });
    const failure = leader.checkpoint(0, { timeoutMs: 60_000 }).catch((error) => error);
    await cluster.advance(50);
    expect(await done(list.add(1, { timeoutMs: 2_000 }))).toBe(ITEMS + 1);
    Object.assign(cluster.volume(1).options, { delayMs: () => 0 });
    expect((await done(failure)).message).toContain('no progress for 0.5 s');
    expect(events.map(({ name }) => name)).toEqual(['checkpointFailed']);
    await done(leader.checkpoint(0));
  });

  test('does not keep a node from closing', async () => {
    const { cluster, done, timing } = await filled(MemoryList, {}, { voters: 1 });
    // This process has no session, whose end would wait for the group.
    const leader = await cluster.restart(1);
    await done(leader.readBarrier(0));
    // The whole checkpoint would take 20 s.
    timing.pauseMs = 2_000;
    const checkpoint = leader.checkpoint(0, { timeoutMs: 60_000 }).catch((error) => error);
    await cluster.advance(50);
    const sinceMs = cluster.clock.monotonicMs();
    await cluster.stop(1);
    expect(cluster.clock.monotonicMs() - sinceMs).toBeLessThan(5_000);
    expect(await done(checkpoint)).toBeInstanceOf(Error);
  });
});

const counting = () => {
  const slices = { steps: 0, hold: () => () => {}, pause: () => Promise.resolve(void slices.steps++) };
  return slices;
};

const run = (machine, ...commands) => {
  for (const [index, [name, value]] of commands.entries()) {
    const entry = { kind: 'command', name, argument: encodeValue(value), session: '', number: 0, floor: 0 };
    const bytes = encodeEntry(entry, { nextInteger: () => index });
    machine.execute(bytes, { groupIdx: 0, instanceId: index + 1, batchIndex: 0, nowMs: 1_000 });
  }
  return machine;
};

const immediate = { clock: { setTimer: (_, callback) => callback() } };

test('timers, events and effects in large numbers are written and read in steps', async () => {
  const Large = largeOn(OldList, immediate);
  const events = range(400).map((item) => ['add', item]);
  const machine = run(new Large(), ['limit', { eventsMax: 300 }], ...events, ['arm', 5_000], ['send', 5_000]);
  const [writing, reading, loaded] = [counting(), counting(), new Large()];
  await loaded.loadSnapshot(0, machine.beginSnapshot(0, writing).bytes, reading);
  expect(Math.min(writing.steps, reading.steps)).toBeGreaterThan(30);
  // A further event drops the oldest, which must be found under its number.
  for (const each of [machine, loaded]) run(each, ['add', 0]);
  expect(await loaded.stateHash(0, counting())).toEqual(machine.stateHash(0));
});

describe('the hash of a database', () => {
  const filledDatabase = () =>
    run(new (largeOn(SqliteList, immediate))({ directory: newFolder() }), ['fill', 5_000]);

  test('is the one that 0.2.0 computes', async () => {
    class Mixed extends SqliteList {
      migrations = [
        `CREATE TABLE t (a, b); WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1000)
         INSERT INTO t SELECT i, 'é😀' FROM n UNION ALL SELECT 0.5, x'6869' FROM n UNION ALL SELECT NULL, '' FROM n`,
      ];
    }
    const machine = new Mixed({ directory: newFolder() });
    const rows = [
      range(1_000)
        .map((i) => `i${i + 1};t6:é😀`)
        .join(''),
      'd0.5;b2:hi'.repeat(1_000),
      'nt0:'.repeat(1_000),
    ];
    const expected = createHash('sha256')
      .update(`t21:CREATE TABLE t (a, b)${rows.join('')}`)
      .digest();
    const slices = counting();
    expect([machine.stateHash(0), await machine.stateHash(0, slices), slices.steps]).toEqual([
      expected,
      expected,
      2,
    ]);
    machine.close();
  });

  test('may be under way while a checkpoint is copied and released', async () => {
    const machine = filledDatabase();
    const expected = machine.stateHash(0);
    machine.pinCheckpointState(0, 1);
    const copy = async () => {
      machine.lockCheckpointState(0, 1);
      await machine.getCheckpointState(0);
      machine.unlockCheckpointState(0);
    };
    // The second copy takes its pin during the hash.
    expect(await machine.stateHash(0, { pause: copy })).toEqual(expected);
    machine.close();
  });

  test('a copy that begins during the hash has what is only in the write-ahead log', async () => {
    const machine = filledDatabase();
    let copy;
    const pause = async () => void (copy ??= await machine.getCheckpointState(0));
    const expected = await machine.stateHash(0, { pause });
    const other = new machine.constructor({ directory: newFolder() });
    await other.loadCheckpointState(0, copy.directory, copy.files, copy.instanceId);
    expect(other.stateHash(0)).toEqual(expected);
    other.close();
    machine.close();
  });

  test('fails if the database is closed meanwhile, and leaves nothing open if it is aborted', async () => {
    const machine = filledDatabase();
    const aborted = new Error('aborted');
    const abort = () => {
      throw aborted;
    };
    expect(() => machine.stateHash(0, { pause: abort })).toThrow(aborted);
    machine.lockCheckpointState(0, 9);
    const hash = machine.stateHash(0, counting());
    machine.close();
    await expect(hash).rejects.toMatchObject({ code: 'STORAGE_CLOSED' });
  });
});
