/**
 * Bundles the page into one module of packages/operations, which is checked in. So a node needs no build step but `tsc`, and
 * looks for no file at run time, which a user's bundle would lack. With --check, it writes nothing, and fails if that
 * module is outdated.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
const TARGET = join(root, '../operations/src/console/gen/files.ts');

const read = (...path) => readFileSync(join(root, ...path), 'utf8');

const licenceOf = (library) => {
  const { version } = JSON.parse(read('node_modules', library, 'package.json'));
  return `/*! ${library} ${version}\n\n${read('node_modules', library, 'LICENSE').replaceAll('\r', '').trim()}\n*/`;
};

/** The licence of each library that ends up in the file goes in front of it. */
const bundle = (entry) => {
  const { outputFiles, metafile } = buildSync({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2023',
    legalComments: 'none',
    lineLimit: 200,
    metafile: true,
    write: false,
  });
  const libraries = Object.keys(metafile.inputs).flatMap(
    (path) => /.*node_modules\/([^/]+)/.exec(path)?.[1] ?? [],
  );
  return [
    ...[...new Set(libraries)].toSorted((a, b) => a.localeCompare(b)).map(licenceOf),
    outputFiles[0].text,
  ].join('\n');
};

const files = {
  '/console': { type: 'text/html; charset=utf-8', text: read('static/index.html') },
  '/console/icon.svg': { type: 'image/svg+xml', text: read('static/icon.svg') },
  '/console/page.css': { type: 'text/css; charset=utf-8', text: bundle('static/page.css') },
  '/console/page.js': { type: 'text/javascript; charset=utf-8', text: bundle('src/main.tsx') },
};

const text = `// Generated from packages/console by \`pnpm console\`. Do not edit.
export const files: Readonly<Record<string, { readonly type: string; readonly text: string }>> = ${JSON.stringify(files, undefined, 2)};
`;

if (!process.argv.includes('--check')) {
  mkdirSync(dirname(TARGET), { recursive: true });
  writeFileSync(TARGET, text);
} else if (!existsSync(TARGET) || readFileSync(TARGET, 'utf8') !== text) {
  console.error('packages/operations/src/console/gen does not match packages/console. Run: pnpm console');
  process.exitCode = 1;
}
