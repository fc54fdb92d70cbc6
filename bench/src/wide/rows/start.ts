/** A process that imports an entry of the installed package and ends, beside an empty one. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeFolder } from '../../harness/work-dir.ts';
import { installGaios, THIS_CHECKOUT } from '../../start/install.ts';
import type { Prepare, Row } from '../row.ts';

/** Shared by all samples of the process, since assembling the package takes longer than they do. */
let project: string | undefined;

/** `code` declares a function named `found`. */
const starts =
  (code: string): Prepare =>
  (scene) => {
    if (project === undefined) installGaios(THIS_CHECKOUT, (project = makeFolder(tmpdir())));
    const program = join(project, 'program.mjs');
    writeFileSync(program, `${code}\nprocess.stdout.write(typeof found);\n`);
    let printed = '';
    return {
      run: async () => {
        for (let at = 0; at < scene.size; at++)
          printed += await scene.exec(process.execPath, [program], { NODE_COMPILE_CACHE: undefined });
      },
      check: () => assert.equal(printed, 'function'.repeat(scene.size)),
    };
  };

const rowOf = (variant: string, entry: string, name: string): Row => ({
  id: `start/${variant}/process`,
  item: 'start',
  size: 1,
  prepare: starts(`import { ${name} as found } from '${entry}';`),
  baselines: [{ name: 'empty Node.js', prepare: starts('const found = () => {};') }],
});

export const rows: Row[] = [
  rowOf('engine', 'gaios/engine', 'Node'),
  rowOf('gaios', 'gaios', 'Node'),
  rowOf('client', 'gaios/client', 'connect'),
];
