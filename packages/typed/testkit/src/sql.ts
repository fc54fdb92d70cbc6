/** Imports of `.sql` files in Vitest and Jest. They load modules themselves, so `gaios/register` does not reach them. */

import { readSqlFile } from '@gaios/releases/internal';

/** A plugin for Vitest that imports `.sql` files as the build does: `plugins: [sqlFiles()]`. */
export const sqlFiles = (): { name: string; load(id: string): string | undefined } => ({
  name: 'gaios-sql-files',
  load: (id) => (/\.sql$/i.test(id) ? `export default ${JSON.stringify(readSqlFile(id))}` : undefined),
});

/** Jest calls this if its configuration has `transform: { '\\.sql$': 'gaios/testkit/sql' }`. */
export const createTransformer = (): { process(source: string, path: string): { code: string } } => ({
  process: (_, path) => ({ code: `module.exports = ${JSON.stringify(readSqlFile(path))}` }),
});
