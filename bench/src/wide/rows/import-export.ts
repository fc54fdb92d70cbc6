/** Rows on their way into a database and out of it: `gaios import`, `gaios export`, `gaios sql`, and date functions. */

import { equal } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { Catalog, PRODUCTS, type Product } from '../machines/catalog.ts';
import {
  copyAndHash,
  drawProducts,
  plainCatalog,
  ROWS_PER_MB,
  rowsIn,
  startCatalog,
} from '../machines/catalogs.ts';
import type { Baseline, Row } from '../row.ts';
import type { Scene } from '../scene.ts';

const csvOf = (products: readonly Product[]): string =>
  ['id,name,cents,note', ...products.map(lineOf), ''].join('\n');

const lineOf = ({ id, name, cents, note }: Product): string =>
  [id, name, cents, note.includes(',') ? `"${note}"` : note].join();

const shellImport: Baseline = {
  name: 'sqlite3 .import',
  needs: ['sqlite3'],
  prepare: (scene) => {
    writeFileSync(scene.path('rows.csv'), csvOf(drawProducts(scene, scene.size)));
    return {
      run: () =>
        scene.exec(scene.peers.sqlite3!, ['new.db', PRODUCTS, '.import --csv --skip 1 rows.csv products']),
      check: () => equal(rowsIn(scene.path('new.db')), scene.size),
    };
  },
};

const bareInserts: Baseline = {
  name: 'better-sqlite3',
  prepare: (scene) => {
    const [products, database] = [drawProducts(scene, scene.size), plainCatalog(scene, 0)];
    const insert = database.prepare('INSERT INTO products VALUES (:id, :name, :cents, :note)');
    return {
      run: database.transaction(() => products.forEach((each) => insert.run(each))),
      check: () => equal(rowsIn(database.name), scene.size),
    };
  },
};

/** `write` makes the file, and returns the arguments that name it. */
const importRow = (format: string, size: number, write: (scene: Scene) => readonly string[]): Row => ({
  id: `import/${format}/command`,
  item: 'row',
  size,
  prepare: async (scene) => {
    const file = write(scene);
    const { node, variables } = await startCatalog(scene, 0);
    return {
      run: () => scene.gaios(['import', '1', 'add', ...file], variables),
      check: async () => equal(await node.machine(Catalog).count(), scene.size),
    };
  },
  baselines: [shellImport, bareInserts],
});

const textOf =
  (format: (products: readonly Product[]) => string) =>
  (scene: Scene): string[] => {
    writeFileSync(scene.path('rows'), format(drawProducts(scene, scene.size)));
    return ['rows'];
  };

const ALL = 'SELECT id, name, cents FROM products';
const DATED = 'SELECT count(date(name)) FROM products';

export const rows: Row[] = [
  importRow('csv', 50_000, textOf(csvOf)),
  importRow('json', 5_000, textOf(JSON.stringify)),
  importRow('sqlite', 5_000, (scene) => [plainCatalog(scene, scene.size).name, '--table', 'products']),
  {
    id: 'export/sqlite/command',
    item: 'MB',
    size: 4,
    prepare: async (scene) => {
      const { variables } = await startCatalog(scene, scene.size * ROWS_PER_MB);
      return {
        run: () => scene.gaios(['export', '1', '--to', 'export.db'], variables),
        check: () => equal(rowsIn(scene.path('export.db')), scene.size * ROWS_PER_MB),
      };
    },
    baselines: [copyAndHash],
    isBackground: true,
  },
  {
    id: 'sql/command',
    item: 'row',
    size: 5_000,
    prepare: async (scene) => {
      const { variables } = await startCatalog(scene, scene.size);
      let csv = '';
      return {
        run: async () =>
          (csv = await scene.gaios(['sql', '1', ALL, '--csv', '--limit', `${scene.size}`], variables)),
        check: () => equal(csv.trim().split('\n').length, 1 + scene.size),
      };
    },
    baselines: [
      {
        name: 'sqlite3',
        needs: ['sqlite3'],
        prepare: (scene) => {
          const { name } = plainCatalog(scene, scene.size);
          let csv = '';
          return {
            run: async () => (csv = await scene.exec(scene.peers.sqlite3!, ['-csv', name, ALL])),
            check: () => equal(csv.trim().split('\n').length, scene.size),
          };
        },
      },
      {
        name: 'better-sqlite3',
        prepare: (scene) => {
          const select = plainCatalog(scene, scene.size).prepare(ALL);
          let count = 0;
          return { run: () => (count = select.all().length), check: () => equal(count, scene.size) };
        },
      },
    ],
    isBackground: true,
  },
  {
    id: 'sql-date/handle',
    item: 'row',
    size: 10_000,
    prepare: async (scene) => {
      const catalog = (await startCatalog(scene, scene.size)).node.machine(Catalog);
      let count: unknown;
      return { run: async () => (count = await catalog.dated()), check: () => equal(count, scene.size) };
    },
    baselines: [
      {
        name: 'better-sqlite3',
        prepare: (scene) => {
          const select = plainCatalog(scene, scene.size).prepare(DATED).pluck();
          let count: unknown;
          return { run: () => (count = select.get()), check: () => equal(count, scene.size) };
        },
      },
    ],
  },
];
