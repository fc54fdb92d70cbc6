/**
 * better-sqlite3 13 needs Node-API 10, which came with Node.js 22.14. On an older one, it crashes the process when it opens a
 * database. npm chooses it for every Node.js 22, and pnpm or a lockfile also for Node.js 20.
 */

// Not `{ createRequire }`: the usual banner of an ES module bundle declares that name, too.
import NodeModule from 'node:module';
import { GaiosError } from '@gaios/sm-base';

export const runsVersion13 = (): boolean => Number(process.versions.napi) >= 10;

/** To be called before a database is opened. @throws GaiosError `STORAGE_NOT_COMPILED` */
export function checkAddonVersion(): void {
  const { node } = process.versions;
  if (runsVersion13()) return;
  const version = installedVersion();
  if (version === undefined || Number.parseInt(version) < 13) return;
  throw new GaiosError(
    'STORAGE_NOT_COMPILED',
    `better-sqlite3 ${version} does not run on Node.js ${node}. Install Node.js 22.14, or 24 or later. To keep this Node.js, run \`npm install better-sqlite3@12 --ignore-scripts=false\`. For pnpm and yarn, see docs/reference/installing.md, "Node.js 20"`,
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
