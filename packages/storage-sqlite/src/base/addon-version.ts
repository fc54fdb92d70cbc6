/** On Node.js 20, better-sqlite3 13 crashes the process when it opens a database. pnpm or a lockfile may still choose it. */

// Not `{ createRequire }`: the usual banner of an ES module bundle declares that name, too.
import NodeModule from 'node:module';
import { GaiosError } from '@gaios/sm-base';

/** To be called before a database is opened. @throws GaiosError `STORAGE_NOT_COMPILED` */
export function checkAddonVersion(): void {
  const { node } = process.versions;
  if (Number.parseInt(node) >= 22) return;
  const version = installedVersion();
  if (version === undefined || Number.parseInt(version) < 13) return;
  throw new GaiosError(
    'STORAGE_NOT_COMPILED',
    `better-sqlite3 ${version} does not run on Node.js ${node}. Use Node.js 22 or later, or run \`npm install better-sqlite3@12 --ignore-scripts=false\`. For pnpm and yarn, see docs/installing.md`,
    { facts: { version, node } },
  );
}

function installedVersion(): string | undefined {
  try {
    // A CommonJS bundle has no `import.meta`.
    const here = (import.meta as Partial<ImportMeta>).url ?? __filename;
    return (NodeModule.createRequire(here)('better-sqlite3/package.json') as { version: string }).version;
  } catch {
    // A bundle lacks the package, which opening a database reports.
    return undefined;
  }
}
