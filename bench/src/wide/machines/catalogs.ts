/** Nodes with a catalog, and the same data without Gaios. */

import { equal } from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, createReadStream, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import Database from 'better-sqlite3';
import type { NodeOptions } from 'gaios';
import { startNode, type Served } from '../nodes.ts';
import type { Baseline } from '../row.ts';
import type { Scene } from '../scene.ts';
import { Catalog, FILL, PRODUCTS, type Product } from './catalog.ts';

export const MODULE = fileURLToPath(new URL('catalog.js', import.meta.url));
export const ROWS_PER_MB = 6_500;
const FILL_ROWS = 5_000;

export const catalogsIn = (dataDir: string): Pick<NodeOptions, 'stateMachines'> => ({
  stateMachines: () => [new Catalog({ directory: join(dataDir, 'machines') })],
});

/** Calls `fill` with the parts of that many rows. */
export const inParts = async (
  rows: number,
  fill: (part: { from: number; count: number }) => unknown,
): Promise<void> => {
  for (let from = 0; from < rows; from += FILL_ROWS)
    await fill({ from, count: Math.min(FILL_ROWS, rows - from) });
};

export const startCatalog = async (scene: Scene, rows: number): Promise<Served> => {
  const served = await startNode(scene, catalogsIn);
  const [catalog, seed] = [served.node.machine(Catalog), scene.below(2 ** 31)];
  await inParts(rows, (part) => catalog.grow({ seed, ...part }));
  return served;
};

/** The same rows in a plain database, the file `plain.db`. */
export const plainCatalog = (scene: Scene, rows: number): Database.Database => {
  const database = new Database(scene.path('plain.db')).exec(PRODUCTS);
  scene.defer(() => database.close());
  database.prepare(FILL).run({ seed: BigInt(scene.below(2 ** 31)), from: 0n, count: BigInt(rows) });
  return database;
};

export const rowsIn = (path: string): unknown => {
  const database = new Database(path, { fileMustExist: true });
  try {
    return database.prepare('SELECT count(*) FROM products').pluck().get();
  } finally {
    database.close();
  }
};

/** One note in ten needs quotes in CSV. */
export const drawProducts = (scene: Scene, count: number): Product[] =>
  Array.from({ length: count }, (_, id) => ({
    id,
    name: scene.text(6 + scene.below(16)),
    cents: scene.below(100_000),
    note: scene.text(8) + (scene.below(10) === 0 ? ', ' : ' ') + scene.text(8),
  }));

/** The size is in MB. The copy is not synced. */
export const copyAndHash: Baseline = {
  name: 'cp and SHA-256',
  prepare: async (scene) => {
    const source = await scene.kept('source', (folder) => {
      const megabyte = randomBytes(1e6);
      for (let count = 0; count < scene.size; count++) appendFileSync(join(folder, 'file'), megabyte);
    });
    return {
      run: async () => {
        await scene.exec('cp', [join(source, 'file'), 'copy']);
        const hash = createHash('sha256');
        for await (const piece of createReadStream(scene.path('copy'), { highWaterMark: 2 ** 20 }))
          hash.update(piece as Buffer);
        hash.digest();
      },
      check: () => equal(statSync(scene.path('copy')).size, scene.size * 1e6),
    };
  },
};
