/** Checkpoints, backups and restores of a single node, with all the checks that they make. */

import { equal, ok } from 'node:assert/strict';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { serialize } from 'node:v8';
import { SnapshotStateMachine, type Snapshot } from 'gaios';
import { catalogsIn, copyAndHash, inParts, ROWS_PER_MB, rowsIn, startCatalog } from '../machines/catalogs.ts';
import { MemoryCatalog, productOf } from '../machines/memory-catalog.ts';
import { startNode, type Served } from '../nodes.ts';
import type { Prepare, Row } from '../row.ts';
import { inFlight, type Scene } from '../scene.ts';

const filesBelow = (folder: string, name: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith(name))
    .map((path) => join(folder, path));

/** `folder` gets the one checkpoint that the work makes. `prepare` is not timed, and returns the work. */
const databaseRow = (
  id: string,
  size: number,
  folder: string,
  prepare: (scene: Scene, start: () => Promise<Served>) => Promise<() => unknown>,
): Row => ({
  id,
  item: 'MB',
  size,
  prepare: async (scene) => ({
    run: await prepare(scene, () => startCatalog(scene, scene.size * ROWS_PER_MB)),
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
const AS_NEW = '--as production --node 1=127.0.0.1:7001 --out new';

class Stateless extends SnapshotStateMachine<number> {
  readonly smId = 1;

  execute(): number {
    return 1;
  }

  beginSnapshot(): Snapshot {
    return { bytes: Readable.from([]), abort: () => {} };
  }

  loadSnapshot(): void {}
}

/** The size is the number of clients whose request ids the group remembers. */
const backUpClients =
  (hasIds: boolean): Prepare =>
  async (scene) => {
    const { node } = await startNode(scene, () => ({ stateMachines: () => [new Stateless()] }));
    await inFlight(scene.size, 500, () => {
      const requestId = { clientId: scene.text(24), number: 1 };
      return node.propose(0, Uint8Array.of(1), 1, hasIds ? { requestId } : {});
    });
    return {
      run: () => node.backup({ to: scene.path('backup') }),
      check: () => equal(filesBelow(scene.path('backup'), 'manifest').length, 1),
    };
  };

export const rows: Row[] = [
  databaseRow('checkpoint/sqlite/node', 4, CHECKPOINTS, async (_, start) => {
    const { node } = await start();
    return () => node.checkpoint(0);
  }),
  databaseRow('checkpoint/sqlite/command', 40, CHECKPOINTS, async (scene, start) => {
    const { variables } = await start();
    return () => scene.gaios(['checkpoint', 'create'], variables);
  }),
  databaseRow('backup/sqlite/node', 4, 'backup', async (scene, start) => {
    const { node } = await start();
    return () => node.backup({ to: scene.path('backup') });
  }),
  databaseRow('backup/sqlite/command', 40, 'backup', async (scene, start) => {
    const { variables } = await start();
    return () => scene.gaios(['backup', '--to', 'backup'], variables);
  }),
  databaseRow('restore/sqlite/command', 40, 'new', async (scene, start) => {
    const kept = await scene.kept('backup', async (folder) => {
      const { node } = await start();
      await node.backup({ to: join(folder, 'backup') });
      await node.close();
    });
    return () => scene.gaios(['checkpoint', 'import', join(kept, 'backup'), ...AS_NEW.split(' ')]);
  }),
  {
    id: 'backup/request-ids/node',
    item: 'client',
    size: 1_000,
    prepare: backUpClients(true),
    baselines: [{ name: 'without request ids', prepare: backUpClients(false) }],
    isBackground: true,
  },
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
