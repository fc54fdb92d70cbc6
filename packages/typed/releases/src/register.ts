/** `gaios/register`: with `node --import gaios/register`, a program or a test can import machines that import `.sql` files. */

import Module, { createRequire, register } from 'node:module';
import { extname } from 'node:path';
import { aliasedFile, resolve } from './import-hooks.ts';
import { readSqlFile } from './sql-files.ts';

interface Loader {
  /** Since Node.js 22.15. */
  readonly registerHooks?: (hooks: object) => void;
  _resolveFilename: (
    specifier: string,
    parent?: { readonly filename?: string | null },
    ...rest: unknown[]
  ) => string;
}

const loader = Module as unknown as Loader;
if (loader.registerHooks === undefined)
  register(`./import-hooks${extname(import.meta.url)}`, import.meta.url);
else loader.registerHooks({ resolve });

// `require` has no other hooks in Node.js 20. The extension is not enumerable, so that `./schema` never means `./schema.sql`.
const loadSql = (module: Module, path: string): void => void (module.exports = readSqlFile(path));
Object.defineProperty(createRequire(import.meta.url).extensions, '.sql', {
  value: loadSql,
  writable: true,
  configurable: true,
});
const next = loader['_resolveFilename'].bind(loader);
loader['_resolveFilename'] = (specifier, parent, ...rest) =>
  next((parent?.filename && aliasedFile(specifier, parent.filename)) || specifier, parent, ...rest);
