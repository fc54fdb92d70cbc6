/** The commands that read a log: `gaios log dump` and `replay`, and a restore to a point in time. */

import { equal, match } from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Catalog, type Product } from '../machines/catalog.ts';
import { drawProducts, MODULE, rowsIn, startCatalog } from '../machines/catalogs.ts';
import type { Served } from '../nodes.ts';
import type { Baseline, Row, Work } from '../row.ts';
import { inFlight, type Scene } from '../scene.ts';

const SIZE = 3_000;
const CALLERS = 50;

const add = ({ node }: Served, products: readonly Product[]): Promise<void> => {
  const catalog = node.machine(Catalog);
  return inFlight(products.length, CALLERS, (at) => catalog.add([products[at]!]));
};

const executing: Baseline = {
  name: 'the node that wrote it',
  prepare: async (scene) => {
    const [served, products] = [await startCatalog(scene, 0), drawProducts(scene, scene.size)];
    return {
      run: () => add(served, products),
      check: async () => equal(await served.node.machine(Catalog).count(), scene.size),
    };
  },
};

/** A stopped node, with a backup from before its commands. */
const writeLog = async (scene: Scene): Promise<void> => {
  const served = await startCatalog(scene, 0);
  await served.node.backup({ to: scene.path('backup') });
  await add(served, drawProducts(scene, scene.size));
  await served.node.close();
};

const ofOutput = (run: () => Promise<string>, check: (output: string) => void): Work => {
  let output = '';
  return { run: async () => (output = await run()), check: () => check(output) };
};

const commandsIn = (dump: string): number => dump.split(' add(').length - 1;

/** The last command of a log with that many megabytes. */
const dumpLast = async (scene: Scene, megabytes: number): Promise<Work> => {
  const served = await startCatalog(scene, 0);
  const note = scene.text(10_000);
  const [last, ...earlier] = drawProducts(scene, 1 + 100 * megabytes);
  await add(
    served,
    earlier.map((each) => ({ ...each, note })),
  );
  await sleep(10);
  const since = new Date().toISOString();
  await sleep(10);
  await add(served, [last!]);
  const run = (): Promise<string> => scene.gaios(['log', 'dump', '--since', since], served.variables);
  return { ...ofOutput(run, (dump) => equal(commandsIn(dump), 1)), items: 1 };
};

const RESTORE = 'checkpoint import backup --log node-1 --as production --node 1=127.0.0.1:7001 --out new';

export const rows: Row[] = [
  {
    id: 'log-dump/folder/command',
    item: 'command',
    size: SIZE,
    prepare: async (scene) => {
      await writeLog(scene);
      return ofOutput(
        () => scene.gaios(['log', 'dump', 'node-1']),
        (dump) => equal(commandsIn(dump), scene.size),
      );
    },
    baselines: [executing],
  },
  {
    id: 'log-dump/since/command',
    item: 'dump',
    size: 7,
    prepare: (scene) => dumpLast(scene, scene.size),
    baselines: [{ name: 'a log of one command', prepare: (scene) => dumpLast(scene, 0) }],
    isBackground: true,
  },
  {
    id: 'log-replay/command',
    item: 'command',
    size: SIZE,
    prepare: async (scene) => {
      await writeLog(scene);
      return ofOutput(
        () => scene.gaios(['log', 'replay', MODULE, 'node-1', '--print', 'await view("count")']),
        (output) => match(output, new RegExp(`^${scene.size}$`, 'm')),
      );
    },
    baselines: [executing],
  },
  {
    id: 'point-in-time/command',
    item: 'command',
    size: SIZE,
    prepare: async (scene) => {
      await writeLog(scene);
      return {
        run: () => scene.gaios([...RESTORE.split(' '), '--module', MODULE]),
        check: () => {
          const paths = readdirSync(scene.path('new'), { recursive: true, encoding: 'utf8' });
          equal(
            rowsIn(
              scene.path(
                'new',
                paths.find((path) => path.endsWith('state.db'))!,
              ),
            ),
            scene.size,
          );
        },
      };
    },
    baselines: [executing],
  },
];
