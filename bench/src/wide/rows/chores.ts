/** What a machine sets going for later: timers, effects, and messages between groups. */

import { deepEqual, equal } from 'node:assert/strict';
import { join } from 'node:path';
import { bare, syncedDatabase } from '../bare.ts';
import { MemoryChores, Post, SqliteChores } from '../machines/small.ts';
import { startNode } from '../nodes.ts';
import type { Row } from '../row.ts';
import { inFlight, listOf, waitUntil, type Scene } from '../scene.ts';

const PER_COMMAND = 100;

const stores = {
  memory: () => ({ stateMachines: () => [new MemoryChores()] }),
  sqlite: (dataDir: string) => ({
    stateMachines: () => [new SqliteChores({ directory: join(dataDir, 'machines') })],
  }),
};

const batchesOf = (scene: Scene): string[][] =>
  listOf(Math.ceil(scene.size / PER_COMMAND), (at) =>
    listOf(Math.min(PER_COMMAND, scene.size - at * PER_COMMAND), () => scene.text(16)),
  );

/** What a program does by hand: it stores each piece of work in a table, and deletes it when it is done. */
const outbox = bare('better-sqlite3', (scene) => {
  const { database, commit } = syncedDatabase(scene, 'CREATE TABLE outbox (key TEXT PRIMARY KEY)');
  const steps = ['INSERT INTO outbox VALUES (?)', 'DELETE FROM outbox WHERE key = ?'].map((sql) =>
    database.prepare(sql),
  );
  const batches = batchesOf(scene);
  return async () => {
    for (const step of steps)
      for (const keys of batches) {
        for (const key of keys) step.run(key);
        await commit();
      }
  };
});

const chores = (id: string, store: keyof typeof stores, member: 'arm' | 'queue', failures = 0): Row => ({
  id,
  item: member === 'arm' ? 'timer' : 'effect',
  // An outbox takes 10,000 entries.
  size: 900,
  isBackground: true,
  prepare: async (scene) => {
    const { node } = await startNode(scene, stores[store]);
    const handle = node.machine<MemoryChores>(1);
    const batches = batchesOf(scene);
    let attempts = 0;
    const perform = (): unknown =>
      node.perform(
        (store === 'memory' ? MemoryChores : SqliteChores) as typeof MemoryChores,
        'mail',
        (_, { attempt }) => {
          attempts++;
          if (attempt <= failures) throw new Error('the receiver is down');
        },
      );
    return {
      run: async () => {
        for (const keys of batches) await handle[member](keys);
        // The performer meets a full outbox, as after an outage.
        if (member === 'queue') perform();
        await waitUntil(async () => (await handle.done()) >= scene.size);
      },
      check: async () =>
        deepEqual(
          [await handle.done(), attempts],
          [scene.size, member === 'arm' ? 0 : scene.size * (1 + failures)],
        ),
    };
  },
  baselines: outbox,
});

const messages: Row = {
  id: 'messages/handle',
  item: 'message',
  size: 300,
  isBackground: true,
  prepare: async (scene) => {
    const { node } = await startNode(scene, () => ({
      groupCount: Post.groups,
      stateMachines: () => [new Post()],
    }));
    const post = node.machine(Post);
    const letters = listOf(scene.size, (): [string, string] => [scene.text(6), scene.text(6)]);
    const total = async (field: keyof Post['state']): Promise<number> =>
      (await node.allGroups(Post).counts()).reduce((sum, { result }) => sum + result![field], 0);
    await total('received');
    return {
      run: async () => {
        await inFlight(scene.size, 200, (at) => post.send(letters[at]!));
        await waitUntil(async () => (await total('confirmed')) >= scene.size);
      },
      check: async () => equal(await total('received'), scene.size),
    };
  },
  baselines: outbox,
};

export const rows: Row[] = [
  chores('timers/memory/handle', 'memory', 'arm'),
  chores('timers/sqlite/handle', 'sqlite', 'arm'),
  chores('effects/memory/node', 'memory', 'queue'),
  chores('effects/sqlite/node', 'sqlite', 'queue'),
  chores('effects/failing/node', 'memory', 'queue', 1),
  messages,
];
