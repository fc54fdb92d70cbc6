/** Works on a whole database in a separate thread, because this takes seconds for a gigabyte. */

// Not `{ createRequire }`: the usual banner of an ES module bundle declares that name, too.
import NodeModule from 'node:module';
import { clearTimeout, setTimeout } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { GaiosError } from '@gaios/sm-base';
import { checkAddonVersion } from '@gaios/storage-sqlite/internal';

import type { Verdict } from './damage.ts';

/** A thread takes about 50 ms to start, and a backup examines one database after the other. So one thread waits this long for more. */
const IDLE_MS = 1_000;

/** The thread's program and its jobs are text, because a bundler would leave a file behind and rewrite a function. */
const PROGRAM = `
const { parentPort, workerData: { sqlite, aborted } } = process.getBuiltinModule('node:worker_threads');
const Database = process.getBuiltinModule('node:module').createRequire(sqlite)(sqlite);
const { prepare } = Database.prototype;
Database.prototype.prepare = function (sql) {
  if (Atomics.load(aborted, 0) !== 0) throw new Error('aborted');
  return prepare.call(this, sql);
};
parentPort.on('message', (job) => {
  if (job === undefined) return parentPort.close();
  parentPort.postMessage(new Function('Database', 'path', 'argument', job.text)(Database, job.path, job.argument));
});`;

/** It returns only after it has closed the file. */
const jobOf = (opening: string, body: string): string => `
const connections = [];
const connect = (options) => connections[connections.push(new Database(path, { fileMustExist: true, ...options })) - 1];
const open = () => { ${opening} };
try {
  const database = open();
  return { verdict: String((() => { ${body} })()) };
} catch (error) {
  return { code: String(error.code ?? 'unknown'), message: String(error.message) };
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
  run(jobOf(OPEN_ALONE, body), path, argument);

/** The same for a file that nobody writes, and that others may read meanwhile. `open()` gives a further connection. */
export const readInThread = (
  path: string,
  body: string,
  argument?: string,
  signal?: AbortSignal,
): Promise<Verdict> => run(jobOf(OPEN_TO_READ, body), path, argument, signal);

interface Thread {
  readonly worker: Worker;
  /** Once it is set, the thread's job fails at its next statement. */
  readonly aborted: Int32Array;
}

let idle: (Thread & { readonly timer: NodeJS.Timeout }) | undefined;

const takeThread = (): Thread => {
  const thread = idle;
  idle = undefined;
  clearTimeout(thread?.timer);
  thread?.worker.ref();
  if (thread !== undefined) return thread;
  const aborted = new Int32Array(new SharedArrayBuffer(4));
  // The arguments of the process, such as its loaders, are of no use to the thread.
  const worker = new Worker(PROGRAM, {
    eval: true,
    workerData: { sqlite: findSqlite(), aborted },
    execArgv: [],
  });
  return { worker, aborted };
};

/** `terminate` would crash the process if it met the thread in the addon. */
const end = ({ worker }: Thread): void => worker.postMessage(undefined, []);

const giveBack = (thread: Thread): void => {
  if (idle !== undefined || Atomics.load(thread.aborted, 0) !== 0) return end(thread);
  thread.worker.unref();
  idle = { ...thread, timer: setTimeout(() => end(takeThread()), IDLE_MS).unref() };
};

const run = (text: string, path: string, argument?: string, signal?: AbortSignal): Promise<Verdict> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const thread = takeThread();
    const { worker, aborted } = thread;
    const abort = (): void => {
      Atomics.store(aborted, 0, 1);
      reject(signal?.reason as Error);
    };
    const settle = (verdict: Verdict): void => {
      signal?.removeEventListener('abort', abort);
      worker.off('message', answered).off('error', reject).off('exit', exited);
      resolve(verdict);
    };
    const answered = (verdict: Verdict): void => {
      settle(verdict);
      giveBack(thread);
    };
    const exited = (): void =>
      settle({ code: 'unknown', message: 'the thread that reads the database ended without a result' });
    signal?.addEventListener('abort', abort);
    worker.on('message', answered).on('error', reject).on('exit', exited);
    worker.postMessage({ text, path, argument }, []);
  });
