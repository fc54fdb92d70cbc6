/** Works on a whole database in a separate thread, because this takes seconds for a gigabyte. */

// Not `{ createRequire }`: the usual banner of an ES module bundle declares that name, too.
import NodeModule from 'node:module';
import { Worker } from 'node:worker_threads';
import { GaiosError } from '@gaios/sm-base';
import { checkAddonVersion } from '@gaios/storage-sqlite/internal';

import type { Verdict } from './damage.ts';

/** The thread's program is text, because a bundler would leave a file behind and rewrite a function. */
const programOf = (opening: string, body: string): string => `
const { parentPort, workerData: { path, sqlite, argument, aborted } } = process.getBuiltinModule('node:worker_threads');
const Database = process.getBuiltinModule('node:module').createRequire(sqlite)(sqlite);
const { prepare } = Database.prototype;
Database.prototype.prepare = function (sql) {
  if (Atomics.load(aborted, 0) !== 0) throw new Error('aborted');
  return prepare.call(this, sql);
};
const connections = [];
const connect = (options) => connections[connections.push(new Database(path, { fileMustExist: true, ...options })) - 1];
const open = () => { ${opening} };
try {
  const database = open();
  parentPort.postMessage({ verdict: String((() => { ${body} })()) });
} catch (error) {
  parentPort.postMessage({ code: String(error.code ?? 'unknown'), message: String(error.message) });
} finally {
  for (const connection of connections) connection.close();
}`;

/** The exclusive lock avoids the shared-memory file. */
const OPEN_ALONE = `
  return connect({ timeout: 0 }).exec('PRAGMA locking_mode = exclusive; PRAGMA temp_store = memory');`;

/**
 * SQLite creates an empty write-ahead log and its index even for a reader, and only a writer would remove them. An open
 * connection does not need their names.
 */
const OPEN_TO_READ = `
  const { rmSync, statSync } = process.getBuiltinModule('node:fs');
  try {
    return connect({ readonly: true }).exec('PRAGMA temp_store = memory; PRAGMA cell_size_check = on; BEGIN; SELECT 1 FROM sqlite_schema');
  } finally {
    if (!statSync(path + '-wal', { throwIfNoEntry: false })?.size)
      for (const suffix of ['-wal', '-shm']) rmSync(path + suffix, { force: true });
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

/** `body` is the text of a function that sees `database` and `argument`, and returns the verdict. */
export const inThread = (path: string, body: string, argument?: string): Promise<Verdict> =>
  run(programOf(OPEN_ALONE, body), path, argument);

/** The same for a file that nobody writes, and that others may read meanwhile. `open()` gives a further connection. */
export const readInThread = (
  path: string,
  body: string,
  argument?: string,
  signal?: AbortSignal,
): Promise<Verdict> => run(programOf(OPEN_TO_READ, body), path, argument, signal);

const run = (program: string, path: string, argument?: string, signal?: AbortSignal): Promise<Verdict> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const aborted = new Int32Array(new SharedArrayBuffer(4));
    // The arguments of the process, such as its loaders, are of no use to the thread.
    const worker = new Worker(program, {
      eval: true,
      workerData: { path, sqlite: findSqlite(), argument, aborted },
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
    // The thread ends before its next statement. `terminate` would crash the process if it met the thread in the addon.
    const abort = (): void => {
      Atomics.store(aborted, 0, 1);
      reject(signal?.reason as Error);
    };
    signal?.addEventListener('abort', abort);
    // The worker has closed the file only when it exits.
    worker.once('exit', () => {
      signal?.removeEventListener('abort', abort);
      resolve(answer);
    });
  });
