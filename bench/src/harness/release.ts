/** Builds a release from the history of this repository, once. The tests of compatibility use it too. */

import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** The commit of Gaios 0.1.0. */
export const FIRST_RELEASE = 'd9f09a4';
/** The commit of Gaios 0.12.0. */
export const LAST_RELEASE = '2e2f8ce8';

const thisCheckout = fileURLToPath(new URL('../../..', import.meta.url));
const run = promisify(execFile);

/**
 * Resolves with the checkout. The release installs itself from its own lockfile. Those up to 0.4.0 compile SQLite, unless
 * pnpm has the result in its store. Types are not checked again.
 */
export const buildRelease = async (commit: string): Promise<string> => {
  const cache = join(thisCheckout, 'node_modules', '.cache');
  const link = join(cache, `release-${commit}-abi-${process.versions.modules}`);
  if (existsSync(link)) return realpathSync(link);
  // Two tests may ask at once. Each builds in a folder of its own, and the first to finish sets the link.
  mkdirSync(cache, { recursive: true });
  const checkout = mkdtempSync(`${link}-`);

  const archive = join(checkout, 'source.tar');
  await run('git', ['archive', '--output', archive, commit], { cwd: thisCheckout }).catch((cause) => {
    throw new Error(`the history lacks ${commit}; in a shallow clone, run git fetch --unshallow`, { cause });
  });
  await run('tar', ['-xf', archive, '-C', checkout]);
  const script = `import { install, runNode, tool } from './scripts/workspace.mjs';
    process.exitCode = (await install()) || (await runNode([tool.tsc, '-b', '--noCheck']));`;
  await run(process.execPath, ['--input-type=module', '--eval', script], { cwd: checkout }).catch((cause) => {
    throw new Error(`${commit} could not be built:\n${cause.stdout}${cause.stderr}`, { cause });
  });
  try {
    symlinkSync(checkout, link);
  } catch (error) {
    if (!existsSync(link)) throw error;
    rmSync(checkout, { recursive: true });
  }
  return realpathSync(link);
};
