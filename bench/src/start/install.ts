/** Gaios as users get it: the one package that `scripts/assemble.mjs` makes of a built checkout. */

import { execFileSync } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const THIS_CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));
/** The command `gaios`, within a project. */
export const INSTALLED_COMMAND = 'node_modules/gaios/dist/bin.js';

export const installGaios = (checkout: string, project: string): void => {
  const gaios = join(project, 'node_modules/gaios');
  cpSync(join(checkout, 'package.json'), join(gaios, 'package.json'));
  symlinkSync(join(checkout, 'node_modules'), join(gaios, 'node_modules'));
  // Nothing here needs the declarations, which later versions can leave out.
  const script =
    "import('./scripts/assemble.mjs').then((its) => (its.assembleCode ?? its.assemble)(process.argv[1]))";
  execFileSync(process.execPath, ['-e', script, join(gaios, 'dist')], { cwd: checkout });
};
