/** Checkpoints, backups and restores of a single node, with all the checks that they make. */

import { equal, ok } from 'node:assert/strict';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { catalogsIn, copyAndHash, inParts, ROWS_PER_MB, rowsIn, startCatalog } from '../machines/catalogs.ts';
import { MemoryCatalog, productOf } from '../machines/memory-catalog.ts';
import { startNode, type Served } from '../nodes.ts';
import type { Prepare, Row } from '../row.ts';
import type { Scene } from '../scene.ts';

const filesBelow = (folder: string, name: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith(name))
    .map((path) => join(folder, path));

/** `folder` gets the one checkpoint that the work makes. `prepare` is not timed, and returns the work. */
const databaseRow = (
  id: string,
  size: number,
  folder: string,
  prepare: (scene: Scene, served: Served) => Promise<() => unknown> | (() => unknown),
): Row => ({
  id,
  item: 'MB',
  size,
  prepare: async (scene) => ({
    run: await prepare(scene, await startCatalog(scene, scene.size * ROWS_PER_MB)),
    check: () => equal(rowsIn(filesBelow(scene.path(folder), 'state.db')[0]!), scene.size * ROWS_PER_MB),
  }),
  baselines: [copyAndHash],
  isBackground: true,
});

const backUpGroups =
  (machinesIn: typeof catalogsIn): Prepare =>
  async (scene) => {
    const { node } = await startNode(scene, (dataDir) => ({
      groupCount: scene.size,
      ...machinesIn(dataDir),
    }));
    for (let groupIdx = 0; groupIdx < scene.size; groupIdx++) await node.readBarrier(groupIdx);
    return {
      run: () => node.backup({ to: scene.path('backup') }),
      check: () => equal(filesBelow(scene.path('backup'), 'manifest').length, scene.size),
    };
  };

const inMemory: typeof catalogsIn = () => ({ stateMachines: () => [new MemoryCatalog()] });
const CHECKPOINTS = 'node-1/checkpoints';
const IMPORT = 'checkpoint import backup --as production --node 1=127.0.0.1:7001 --out new';

export const rows: Row[] = [
  databaseRow(
    'checkpoint/sqlite/node',
    4,
    CHECKPOINTS,
    (_, { node }) =>
      () =>
        node.checkpoint(0),
  ),
  databaseRow(
    'checkpoint/sqlite/command',
    40,
    CHECKPOINTS,
    (scene, { variables }) =>
      () =>
        scene.gaios(['checkpoint', 'create'], variables),
  ),
  databaseRow(
    'backup/sqlite/node',
    4,
    'backup',
    (scene, { node }) =>
      () =>
        node.backup({ to: scene.path('backup') }),
  ),
  databaseRow(
    'backup/sqlite/command',
    40,
    'backup',
    (scene, { variables }) =>
      () =>
        scene.gaios(['backup', '--to', 'backup'], variables),
  ),
  databaseRow('restore/sqlite/command', 40, 'new', async (scene, { node }) => {
    await node.backup({ to: scene.path('backup') });
    await node.close();
    return () => scene.gaios(IMPORT.split(' '));
  }),
  {
    id: 'checkpoint/memory/node',
    item: 'object',
    size: 20_000,
    prepare: async (scene) => {
      const { node } = await startNode(scene, inMemory);
      await inParts(scene.size, (part) => node.machine(MemoryCatalog).grow(part));
      let bytes = 0;
      return {
        run: async () => ({ bytes } = await node.checkpoint(0)),
        check: () => ok(bytes > 20 * scene.size),
      };
    },
    baselines: [
      {
        name: 'v8.serialize',
        prepare: (scene) => {
          const products = new Map(Array.from({ length: scene.size }, (_, id) => [id, productOf(id)]));
          return {
            run: () => writeFileSync(scene.path('state'), serialize(products), { flush: true }),
            check: () => ok(statSync(scene.path('state')).size > 20 * scene.size),
          };
        },
      },
    ],
    isBackground: true,
  },
  {
    id: 'backup/groups/node',
    item: 'group',
    size: 5,
    prepare: backUpGroups(catalogsIn),
    baselines: [{ name: 'groups in memory', prepare: backUpGroups(inMemory) }],
    isBackground: true,
  },
];
