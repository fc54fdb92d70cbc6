/** Keys that move between groups. */

import { deepEqual, equal } from 'node:assert/strict';
import { join } from 'node:path';
import { encodeRows, GROUPS, MOVING, Moving, ROWS, Rows } from '../../growth/server.ts';
import { bare, syncedDatabase, syncedLog } from '../bare.ts';
import { callRows } from '../calls.ts';
import { throughEach } from '../interfaces.ts';
import { clientOf, startNode, type Served } from '../nodes.ts';
import type { Row } from '../row.ts';
import { inFlight, listOf, type Scene } from '../scene.ts';

const start = (scene: Scene): Promise<Served> =>
  startNode(scene, (dataDir) => ({
    groupCount: GROUPS,
    stateMachines: () => [new Rows({ directory: join(dataDir, 'machines') }), new Moving()],
    clients: { expose: [MOVING] },
  }));

const otherGroupOf = (slot: number): number => (slot + 1) % GROUPS;

/** One slot with many rows. */
const move = throughEach({ node: 2_000, command: 2_000 }, (via) => ({
  id: 'slots/move',
  item: 'row',
  isBackground: true,
  prepare: async (scene) => {
    const { node, variables } = await start(scene);
    const slot = scene.below(256 * GROUPS);
    const handle = node.stateMachine(ROWS, { slot });
    // After a first move, an operation is told its slot, so that the rows can have any keys.
    await node.moveSlot(ROWS, slot, otherGroupOf(slot));
    for (let done = 0; done < scene.size; done += 2_000)
      await handle.propose(
        encodeRows(listOf(Math.min(2_000, scene.size - done), () => [scene.text(16), 1, scene.text(100)])),
      );
    const to = otherGroupOf(slot + 1);
    return {
      run: () =>
        via === 'node'
          ? node.moveSlot(ROWS, slot, to)
          : scene.gaios(`slots move ${slot} --to ${to} --machine ${ROWS}`.split(' '), variables),
      check: async () => {
        equal((await node.locateSlot(ROWS, slot)).groupIdx, to);
        deepEqual({ ...((await handle.read(slot)) as object) }, { rows: scene.size, writes: scene.size });
      },
    };
  },
  baselines: bare('better-sqlite3', async (scene) => {
    const table = (name: string): string =>
      `CREATE TABLE ${name} (key TEXT PRIMARY KEY, text TEXT) WITHOUT ROWID`;
    const { database, commit } = syncedDatabase(scene, `${table('old')}; ${table('new')}`);
    const [fill, copy] = ['old', 'new'].map((name) => database.prepare(`INSERT INTO ${name} VALUES (?, ?)`));
    listOf(scene.size, () => fill!.run(scene.text(16), scene.text(100)));
    await commit();
    return () => {
      for (const row of database.prepare('SELECT * FROM old').raw().all()) copy!.run(row);
      database.exec('DELETE FROM old');
      return commit();
    };
  }),
}));

/** Many empty slots, four at a time, as `spreadSlots` moves them. */
const spread: Row = {
  id: 'slots/many/node',
  item: 'slot',
  size: 10,
  isBackground: true,
  prepare: async (scene) => {
    const { node } = await start(scene);
    const placeOf = async (slot: number): Promise<number> => (await node.locateSlot(ROWS, slot)).groupIdx;
    return {
      run: () => inFlight(scene.size, 4, (slot) => node.moveSlot(ROWS, slot, otherGroupOf(slot))),
      check: async () =>
        deepEqual(await Promise.all(listOf(scene.size, placeOf)), listOf(scene.size, otherGroupOf)),
    };
  },
  baselines: bare('synced file', (scene) => {
    const append = syncedLog(scene);
    return () => inFlight(scene.size, 4, append);
  }),
};

/** Calls with keys, when each group has taken part in a move. */
const routed = callRows({
  id: 'slots/call',
  sizes: { handle: 600, client: 400 },
  member: 'propose',
  argumentOf: (scene) => scene.text(16),
  open: async (scene, via) => {
    const { node, address } = await start(scene);
    await inFlight(GROUPS, 1, (slot) => node.moveSlot(MOVING, slot, otherGroupOf(slot)));
    const caller = via === 'handle' ? node : await clientOf(scene, address);
    return {
      call: (_, key) =>
        caller.stateMachine(MOVING, { key: key as string }).propose(Buffer.from(key as string)),
      check: (results) => deepEqual(new Set(results), new Set([16])),
    };
  },
  bare: { name: 'synced file', open: syncedLog },
});

export const rows: Row[] = [...move, spread, ...routed];
