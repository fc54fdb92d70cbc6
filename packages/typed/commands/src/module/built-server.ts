/** Bundles the module of a server for `gaios build`. */

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { bundleServer, SERVER_BANNER, type ServerBundle } from '@gaios/releases/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import { usageError } from '@gaios/cli-base/calls/internal';
import { releaseBeside } from './release.ts';

/** With this ending, Node.js takes the file for an ES module in any folder. */
export const SERVER_SUFFIX = '.mjs';

export interface BuiltServer extends ServerBundle {
  readonly file: string;
}

/** esbuild keeps the `#!` line of the source above the banner. */
const isBuiltServer = (file: string): boolean =>
  readFileSync(file, 'utf8')
    .replace(/^#!.*\n/, '')
    .startsWith(SERVER_BANNER);

/** Writes nothing. The bundle expects its release beside `file`. Rejects with CliError `usage`. */
export const builtServer = async (module: string, file: string): Promise<BuiltServer> => {
  if (!isFile(module)) throw usageError(`${printable(module)} cannot be built: there is no such file`);
  if (isFile(file) && !isBuiltServer(file))
    throw usageError(
      `--out: ${printable(file)} is not a built server, so it is not replaced. Name another file`,
    );
  const out = join(realFolder(dirname(resolve(file))), basename(file));
  try {
    return { ...(await bundleServer(module, { out, release: releaseBeside(out) })), file };
  } catch (error) {
    throw error instanceof GaiosError ? usageError(error.message, error) : error;
  }
};

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** Node.js knows a module by its real path. The folder need not exist yet. */
const realFolder = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(realFolder(dirname(path)), basename(path));
