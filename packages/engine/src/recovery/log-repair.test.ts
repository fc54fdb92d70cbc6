import { describe, expect, test } from '@jest/globals';
import { GaiosError, type LogRecord, type LogStorage } from '@gaios/sm-base';
import type { RowMessage } from '@gaios/core';
import { VirtualClock } from '@gaios/testkit';
import { LogRepair } from './log-repair.ts';
import { Telemetry } from '../api/telemetry.ts';

const BALLOT = 2 * 65_536 + 1;

const speaker = (nodeId: number) => ({ nodeId, storageId: `${nodeId}`, boot: 1 });

/** Sets up a log of 5 instances in which instance 3 is damaged. Peers 2 and 3 are up. */
const setUp = (minChosen = 1, availableUpTo = 5) => {
  const clock = new VirtualClock();
  const sent: { to: number; message: RowMessage }[] = [];
  const told: unknown[][] = [];
  const damaged = new Set([3]);
  /** The instances whose damage goes beyond the value, so that peers cannot repair them. */
  const lost = new Set<number>();
  const row = (instanceId: number): LogRecord => ({
    instanceId,
    ballot: BALLOT,
    chosen: true,
    value: Uint8Array.of(instanceId),
  });
  const storage = {
    read: ({ from, to }: { from: number; to: number }) => {
      const ids = [1, 2, 3, 4, 5].filter((id) => id >= from && id <= to);
      const bad = ids.find((id) => damaged.has(id) || lost.has(id));
      if (bad === undefined) return Promise.resolve(ids.map(row));
      const repairable = !lost.has(bad);
      return Promise.reject(
        new GaiosError('STORAGE_DAMAGED', undefined, {
          facts: { instanceId: bad, repairable, ballot: BALLOT },
        }),
      );
    },
    repair: (_: number, offered: readonly { instanceId: number; value: Uint8Array }[]) => {
      const fitting = offered.filter(
        ({ instanceId, value }) => value[0] === instanceId && damaged.delete(instanceId),
      );
      return Promise.resolve(fitting.map(({ instanceId }) => instanceId));
    },
  } as unknown as LogStorage;
  const telemetry = new Telemetry(
    {
      listenerCount: () => 1,
      emit: (...all: unknown[]) => told.push(all),
    },
    clock,
  );
  const group = {
    groupIdx: 0,
    bootstrap: { life: 0 },
    view: { historyId: 7, minChosen },
    executor: { availableUpTo },
    members: [1, 2, 3].map(speaker),
    stop: (error: GaiosError) => told.push(['lost', error.message]),
  };
  const sender = { rows: (to: number, message: RowMessage) => sent.push({ to, message }) };
  const listener = { rowsGone: () => told.push(['gone']) };
  const up = new Set([2, 3]);
  const liveness = { isUp: (nodeId: number) => up.has(nodeId) };
  const shared = { self: speaker(1), storage, clock, telemetry, liveness, sender, listener };
  const repairs = new LogRepair(group, shared, () => told.push(['delayed']));
  const answer = (from: number, minKept: number, ids: readonly number[], gid = 7): void => {
    const entries = ids.map((instanceId) => ({ instanceId, value: Uint8Array.of(instanceId) }));
    repairs.receive(speaker(from), {
      kind: 'Rows',
      groupIdx: 0,
      life: 0,
      gid,
      from: 3,
      minChosen: minKept,
      entries,
    });
  };
  return { clock, sent, told, repairs, answer, lost, up };
};

const range = { from: 1, to: 5, bytesMax: 1e6 };

describe('a damaged value', () => {
  test('ends a read before it, is requested from a peer, and can be read once it is repaired', async () => {
    const { clock, sent, repairs, answer } = setUp();
    expect(await repairs.read(range)).toHaveLength(2);
    const rest = repairs.read({ ...range, from: 3 });
    await clock.advance(1);
    expect(sent).toEqual([
      {
        to: 2,
        message: { kind: 'AskForRows', groupIdx: 0, life: 0, gid: 7, from: 3, to: 5, ballot: BALLOT },
      },
    ]);
    answer(2, 1, [3, 4, 5]);
    expect(await clock.complete(rest, 10)).toHaveLength(3);
  });

  test('is requested from the next peer if one is silent, lacks it, or belongs to another bootstrap', async () => {
    const { clock, sent, told, repairs, answer } = setUp();
    const read = repairs.read({ ...range, from: 3 });
    await clock.advance(2_001);
    expect(sent.map(({ to }) => to)).toEqual([2, 3]);
    answer(2, 1, [3]); // too late
    answer(3, 1, [3], 8); // another bootstrap
    await clock.advance(1);
    expect(told).toEqual([]);
    answer(3, 1, []);
    await clock.advance(1);
    expect(told.map(([name]) => name)).toEqual(['logDamaged', 'delayed']);
    await clock.advance(1_000);
    expect(sent.map(({ to }) => to)).toEqual([2, 3, 2]);
    answer(2, 1, [3]);
    expect(await clock.complete(read, 10)).toHaveLength(3);
  });

  test('that is found at the start is requested from each peer as it connects, and only once', async () => {
    const { clock, sent, told, repairs, answer, up } = setUp();
    up.clear();
    const read = repairs.read({ ...range, from: 3 });
    await clock.advance(5);
    up.add(3);
    repairs.peerUp();
    repairs.peerUp();
    expect(sent.map(({ to }) => to)).toEqual([3]);
    // The only peer so far has deleted the instance, which is not yet a reason to fetch a checkpoint.
    answer(3, 4, []);
    await clock.advance(5);
    expect(told).toEqual([]);
    up.add(2);
    repairs.peerUp();
    answer(2, 1, [3]);
    expect(await clock.complete(read, 10)).toHaveLength(3);
  });

  test('that is found at the start is reported after a second without help', async () => {
    const { clock, told, repairs, up } = setUp();
    up.clear();
    await repairs.serve({ ...range, from: 3 });
    await clock.advance(600);
    // Simulate that a peer connects which is not a member of the group.
    repairs.peerUp();
    await clock.advance(399);
    expect(told).toEqual([]);
    await clock.advance(2);
    expect(told.map(([name]) => name)).toEqual(['logDamaged', 'delayed']);
  });

  test.each([
    ['all peers', 4],
    ['one peer while the other one lacks it too', 1],
  ])('that was deleted by %s needs a checkpoint, and this is reported', async (_whom, keptFrom) => {
    const { clock, told, repairs, answer } = setUp();
    const read = repairs.read({ ...range, from: 3 });
    await clock.advance(1);
    answer(2, keptFrom, []);
    await clock.advance(1);
    answer(3, 5, []);
    await clock.advance(1);
    expect(told).toMatchObject([['logDamaged', { instanceId: 3, why: 'truncated' }], ['delayed'], ['gone']]);
    expect([2, 3, 4].filter((id) => repairs.isGone(id))).toEqual([3]);
    expect(repairs.lostUpTo).toBe(3);
    expect(repairs.line).toContain('only a checkpoint can replace it');
    await expect(clock.complete(read, 6_000)).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
    repairs.stop();
  });
});

test('peers receive the values that are not damaged', async () => {
  const { clock, sent, repairs } = setUp();
  const ask = (from: number, gid = 7): void =>
    repairs.receive(speaker(2), { kind: 'AskForRows', groupIdx: 0, life: 0, gid, from, to: 9, ballot: 0 });
  for (const from of [4, 1, 6]) ask(from);
  ask(1, 8);
  await clock.advance(1);
  const given = sent.flatMap(({ message }) =>
    message.kind === 'Rows' ? [[message.from, ...message.entries.map(({ instanceId }) => instanceId)]] : [],
  );
  expect(given).toEqual(expect.arrayContaining([[1, 1, 2], [4, 4, 5], [6]]));
  repairs.stop();
});

test('peers receive a value that is only accepted here if its ballot is at least the one in the request', async () => {
  const { clock, sent, repairs } = setUp(1, 2);
  const ask = async (from: number, ballot: number): Promise<unknown> => {
    repairs.receive(speaker(2), { kind: 'AskForRows', groupIdx: 0, life: 0, gid: 7, from, to: 9, ballot });
    await clock.advance(1);
    const { message } = sent.pop() ?? {};
    return message?.kind === 'Rows' && message.entries.map(({ instanceId }) => instanceId);
  };
  expect(await ask(4, BALLOT)).toEqual([4]);
  expect(await ask(4, BALLOT - 65_536)).toEqual([4]);
  expect(await ask(4, BALLOT + 1)).toEqual([]);
  // A request without a ballot gets nothing, since it cannot show that the accepted value is the chosen one.
  expect(await ask(4, 0)).toEqual([]);
  expect(await ask(6, BALLOT)).toEqual([]);
  expect(await ask(1, BALLOT + 1)).toEqual([1, 2]);
  repairs.stop();
});

test.each([
  ['a local reader', (repairs: LogRepair) => repairs.read({ from: 1, to: 5, bytesMax: 100 })],
  ['a learning peer', (repairs: LogRepair) => repairs.serve({ from: 2, to: 2, bytesMax: 100 })],
])('damage that may have been a vote, found by %s, ends the use of the disk', async (_who, meet) => {
  const { clock, sent, told, repairs, lost } = setUp();
  lost.add(2);
  const met = meet(repairs);
  await expect(clock.complete(met, 10)).rejects.toMatchObject({
    code: 'STORAGE_DAMAGED',
    facts: { instanceId: 2, repairable: false },
  });
  expect(told).toEqual([['lost', expect.stringContaining('this disk counts as lost')]]);
  expect(sent).toEqual([]);
  repairs.stop();
});
