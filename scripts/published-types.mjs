/**
 * Checks that the types of each published package compile for a strict user, without `skipLibCheck`, who has installed
 * only that package and `@types/node`. Each entry is imported in a folder outside of this workspace, which contains
 * only the dependencies of the package. A type from a development dependency is missing there. Needs a build.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { manifestOf, publishedExports, publishedFolders, root, runNode, tool } from './workspace.mjs';

const compilerOptions = {
  strict: true,
  module: 'nodenext',
  target: 'es2022',
  types: ['node'],
  lib: ['es2022'],
  noEmit: true,
  // Resolve imports of linked packages from the place of the link, so that the rest of this workspace is out of sight.
  preserveSymlinks: true,
};

/** Finds a dependency as Node does: beside the package, or in a folder above. */
const find = (name, from) => {
  for (let folder = from; folder !== dirname(folder); folder = dirname(folder)) {
    const found = join(folder, 'node_modules', name);
    if (existsSync(found)) return realpathSync(found);
  }
  throw new Error(`${name} is not installed for ${from}`);
};

/** A package with all its direct and indirect dependencies, by name. */
const closure = (folder, found = new Map()) => {
  const { name, dependencies = {} } = manifestOf(folder);
  if (found.has(name)) return found;
  found.set(name, folder);
  for (const dependency of Object.keys(dependencies)) closure(find(dependency, folder), found);
  return found;
};

/** Links everything except for node_modules, which has the development dependencies. */
const link = (from, to) => {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from))
    if (entry !== 'node_modules') symlinkSync(join(from, entry), join(to, entry));
};

const check = async (folder) => {
  const manifest = manifestOf(folder);
  const { name } = manifest;
  const scratch = mkdtempSync(join(tmpdir(), 'gaios-types-'));
  try {
    const installed = new Map([...closure(folder), ...closure(find('@types/node', root))]);
    for (const [dependency, from] of installed) link(from, join(scratch, 'node_modules', dependency));
    // The types of Drizzle itself need `skipLibCheck`. No declaration that users get imports the entry for the connection.
    const entries = Object.keys(publishedExports(manifest))
      .filter((entry) => entry !== './drizzle' && entry !== './connection/internal')
      .map((entry) => join(name, entry).replaceAll('\\', '/'));
    const lines = entries.map((entry, index) => `export * as entry${index} from '${entry}';\n`);
    writeFileSync(join(scratch, 'package.json'), '{ "type": "module" }\n');
    writeFileSync(join(scratch, 'index.ts'), lines.join(''));
    writeFileSync(join(scratch, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['index.ts'] }));
    console.log(`${name}: ${entries.length === 1 ? 'one entry' : `${entries.length} entries`}`);
    return await runNode([tool.tsc, '-p', scratch]);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
};

for (const folder of publishedFolders()) if ((await check(folder)) !== 0) process.exitCode = 1;
