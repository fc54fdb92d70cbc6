/** Packs the installed Gaios again. It is on no registry, and a project needs a copy that also a Docker build can reach. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar/fs';
import { usageError } from '../failure.ts';

/** Where this folder is in the one package (scripts/assemble.mjs). */
const IN_PACKAGE = 'dist/packages/cli-base/dist/init/';

/** Returns an archive as `npm pack` makes it. @throws CliError usage */
export const packOwnPackage = async (): Promise<Uint8Array> => {
  const here = fileURLToPath(new URL('.', import.meta.url));
  if (!here.endsWith(`/${IN_PACKAGE}`))
    throw usageError(
      'this command is not running from the package `gaios`, so it cannot copy that package: pass a git URL or an archive with --gaios',
    );
  const root = here.slice(0, -IN_PACKAGE.length);
  // The scripts build the repository, and npm would ask whether it may run them.
  const {
    scripts: _scripts,
    devDependencies: _development,
    tools: _tools,
    ...manifest
  } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Record<string, unknown>;
  const sources = ['README.md', 'LICENSE', 'NOTICE', ...(manifest['files'] as string[])]
    .filter((name) => existsSync(join(root, name)))
    .map((name) => ({
      type: statSync(join(root, name)).isDirectory() ? ('directory' as const) : ('file' as const),
      source: join(root, name),
      target: `package/${name}`,
    }));
  const content = `${JSON.stringify(manifest, undefined, 2)}\n`;
  return gzipSync(
    await buffer(packTar([{ type: 'content', content, target: 'package/package.json' }, ...sources])),
  );
};
