/** `gaios export` has each key once, also while its slot moves. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';
import type { SlotRow } from '@gaios/engine/internal';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { moduleOf, newFolder } from '@gaios/test-harness/log-folders';
import { Orders } from '@gaios/test-harness/modules/log/orders';
import { keysIn, Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { until } from '@gaios/test-harness/sockets';
import { SlotOwners } from '../../src/export/slot-owners.ts';

jest.setTimeout(120_000);

const ORDERS = 2;
const KEYS = keysIn(0, 120);
const MODULE = ['--module', moduleOf('orders')];
let live: LiveNodes;
/** Called for each import and drop. */
let onMove: (move: string, nowMs: number) => void = () => {};

class ObservedOrders extends Orders {
  override apply(database, value, context) {
    if (context.move !== undefined) onMove(context.move, context.nowMs);
    return super.apply(database, value, context);
  }
}

class ObservedShards extends Shards {
  override execute(value, context) {
    if (context.move !== undefined) onMove(context.move, context.nowMs);
    return super.execute(value, context);
  }
}

beforeAll(async () => {
  const directory = newFolder();
  const stateMachines = () => [new ObservedShards(), new ObservedOrders({ directory })];
  live = await LiveNodes.start({ ids: [1], options: () => ({ stateMachines, timeoutMs: 60_000 }) });
});
afterAll(() => live.close());

const settled = () =>
  until('all moves have ended', () => live.all[0].status().groups.every(({ movingSlots }) => !movingSlots));

/** Exports all groups. Resolves with the keys of all files together. */
const exported = async (smId: number, ...flags: string[]) => {
  const to = join(newFolder(), 'export');
  const { code, err } = await live.run(['export', smId, '--all-groups', '--to', to, ...flags]);
  if (code !== 0) return { err, isWritten: existsSync(to) };
  return readdirSync(to)
    .flatMap((name): string[] => {
      const path = join(to, name);
      if (name.endsWith('.json')) return JSON.parse(readFileSync(path, 'utf8')).lists.$map.map(([key]) => key);
      const database = new Database(path);
      const ids = database.prepare('SELECT id FROM orders').pluck().all() as string[];
      database.close();
      return ids;
    })
    .toSorted();
};

test('a state in memory, at the times of a move', async () => {
  const [node] = live.all;
  const keys = KEYS.slice(0, 20);
  await Promise.all(keys.map((key) => node.stateMachine(SHARDS, { key }).propose(valueOf(key, 1))));
  const times = { import: [], drop: [] };
  onMove = (move, nowMs) => times[move].push(nowMs);
  await node.moveSlot(SHARDS, 0, 1, { pauseMs: 60_000 });
  await settled();
  for (const atMs of [times.import[10], times.import.at(-1), times.drop[0] - 1, times.drop[0]]) {
    const flags = ['--at', new Date(atMs).toISOString(), '--module', moduleOf('shards')];
    expect(await exported(SHARDS, ...flags)).toEqual(keys);
  }
});

test('a database, from backups that were made during the copy and during the drop', async () => {
  const [node] = live.all;
  const backUp = async () => {
    const to = join(newFolder(), 'backup');
    await node.backup({ to });
    return to;
  };
  const backUpAt = async (wanted: string) => {
    await new Promise<void>((resolve) => (onMove = (move) => move === wanted && resolve()));
    return backUp();
  };
  await node.stateMachine(ORDERS, { key: KEYS[0] }).propose(Buffer.from(JSON.stringify(KEYS)));
  const before = await backUp();
  const [copying] = await Promise.all([backUpAt('import'), node.moveSlot(ORDERS, 0, 1, { pauseMs: 60_000 })]);
  const dropping = await backUpAt('drop');
  await settled();
  const after = await backUp();

  for (const from of [before, after]) expect(await exported(ORDERS, '--from', from)).toEqual(KEYS);
  for (const from of [copying, dropping]) {
    expect(await exported(ORDERS, '--from', from, ...MODULE)).toEqual(KEYS);
    expect(await exported(ORDERS, '--from', from)).toEqual({
      err: expect.stringMatching(/a second copy of slot 0.*--module/),
      isWritten: false,
    });
  }
  // The tools that show a whole group serve only typed machines, whose keys never move.
  for (const command of [['sql', ORDERS, 'SELECT * FROM orders'], ['machine', 'show', SHARDS]])
    expect(await live.run([...command, '--all-groups'])).toMatchObject({ code: 1, out: '' });
});

const ownersOf = (...rows: (Partial<SlotRow> | undefined)[]) => {
  const tableOf = (groupIdx: number) => {
    const row = rows[groupIdx];
    return new Map(row && [[1, new Map([[0, { epoch: 0, firstGroup: 0, ...row } as SlotRow]])]]);
  };
  const owners = new SlotOwners((groupIdx) => Promise.resolve(tableOf(groupIdx)));
  return { owners, foreignIn: (groupIdx: number) => owners.foreignIn(groupIdx, 1, tableOf(groupIdx)) };
};

test('a whole copy counts only once its source has released the slot', async () => {
  const copy = { state: 'arriving', peer: 0, isCopied: true } as const;
  expect(await ownersOf(undefined, copy).foreignIn(1)).toEqual([0]);
  expect(await ownersOf({ state: 'leaving', peer: 1 }, copy).foreignIn(1)).toEqual([0]);
  expect(await ownersOf({ state: 'dropping', peer: 1, epoch: 1 }, copy).foreignIn(1)).toEqual([]);
});

test.each([
  ['groups 1 and 0 each own slot 0', undefined, { state: 'owned', peer: 1, epoch: 1 }],
  ['no group owns slot 0', { state: 'gone', peer: 1, epoch: 1 }, undefined],
] as const)('groups of different moments are refused: %s', async (text, ...rows) => {
  const { owners, foreignIn } = ownersOf(...rows);
  for (const groupIdx of [0, 1]) await foreignIn(groupIdx);
  await expect(owners.checkWhole(1)).rejects.toThrow(text);
});
