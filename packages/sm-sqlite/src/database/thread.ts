/** Works on a whole database in a separate thread, because this takes seconds for a gigabyte. */

// Not `{ createRequire }`: the usual banner of an ES module bundle declares that name, too.
import NodeModule from 'node:module';
import { Worker } from 'node:worker_threads';
import { GaiosError } from '@gaios/sm-base';
import { checkAddonVersion } from '@gaios/storage-sqlite/internal';

import type { Verdict } from './damage.ts';

/** The thread's program is text, because a bundler would leave a file behind and rewrite a function. */
const programOf = (body: string): string => `
const { parentPort, workerData: { path, sqlite, argument } } = process.getBuiltinModule('node:worker_threads');
const Database = process.getBuiltinModule('node:module').createRequire(sqlite)(sqlite);
let database;
try {
  database = new Database(path, { timeout: 0, fileMustExist: true });
  database.pragma('locking_mode = exclusive');
  database.pragma('temp_store = memory'); // avoids the shared-memory file
  parentPort.postMessage({ verdict: String((() => { ${body} })()) });
} catch (error) {
  parentPort.postMessage({ code: String(error.code), message: String(error.message) });
} finally {
  database?.close();
}`;

/** Returns the file from which the thread loads SQLite. @throws GaiosError `STORAGE_NOT_COMPILED` */
export const findSqlite = (): string => {
  checkAddonVersion();
  try {
    // A CommonJS bundle has no `import.meta`.
    const here = (import.meta as Partial<ImportMeta>).url ?? __filename;
    return NodeModule.createRequire(here).resolve('better-sqlite3');
  } catch (cause) {
    const detail =
      'better-sqlite3 is not installed: bundle with --external:better-sqlite3, and install it beside the bundle';
    throw new GaiosError('STORAGE_NOT_COMPILED', detail, { cause });
  }
};

/** The verdict is `ok`, or the first fault that SQLite finds. A CHECK may have held only at the agreed time of its write. */
export const quickCheck = (path: string): Promise<Verdict> =>
  inThread(
    path,
    "return database.exec('PRAGMA ignore_check_constraints = on').pragma('quick_check(1)', { simple: true });",
  );

/** `body` is the text of a function that sees `database` and `argument`, and returns the verdict. */
export const inThread = (path: string, body: string, argument?: string): Promise<Verdict> =>
  new Promise((resolve, reject) => {
    // The arguments of the process, such as its loaders, are of no use to the thread.
    const worker = new Worker(programOf(body), {
      eval: true,
      workerData: { path, sqlite: findSqlite(), argument },
      execArgv: [],
    });
    let answer: Verdict = {
      code: 'unknown',
      message: 'the thread that reads the database ended without a result',
    };
    worker.on('message', (verdict: Verdict) => {
      answer = verdict;
    });
    worker.once('error', reject);
    // The worker has closed the file only when it exits.
    worker.once('exit', () => resolve(answer));
  });
