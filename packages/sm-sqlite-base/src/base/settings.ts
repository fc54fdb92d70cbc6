/** The options of a SQLite state machine, with their defaults and reasons, and fixed sizes. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { GaiosError } from '@gaios/sm-base';

interface SettingRow {
  readonly default: number;
  readonly min: number;
  readonly max: number;
  readonly reason: string;
}

/** The numeric options. */
export const settingRows = {
  walBytesMax: {
    default: 4 * 2 ** 20,
    min: 64 * 1024,
    max: 2 ** 30,
    reason:
      'when the write-ahead log exceeds this size, the next commit moves it into the database and syncs both on the event loop; a larger value makes this rarer, but longer',
  },
  cacheBytes: {
    default: 8 * 2 ** 20,
    min: 64 * 1024,
    max: 64 * 2 ** 30,
    reason:
      'the page cache of each group; unless it is set, the caches of more than 32 databases share 256 MiB',
  },
  backupSliceBytes: {
    default: 256 * 1024,
    min: 4096,
    max: 64 * 2 ** 20,
    reason: 'how much of the database a checkpoint reads at once',
  },
  pinnedWalBytesMax: {
    default: 16 * 2 ** 20,
    min: 64 * 1024,
    max: 2 ** 30,
    reason:
      'how far the write-ahead log may grow while a checkpoint or a purge reads the database file; it is then moved into the file, which blocks the event loop',
  },
  readerWalBytesMax: {
    default: 512 * 2 ** 20,
    min: 64 * 1024,
    max: 64 * 2 ** 30,
    reason:
      'how far the write-ahead log may grow while views run in readers; beyond it they are stopped and begin again, so it must hold what commands write during the longest view',
  },
  statementsMax: {
    default: 256,
    min: 1,
    max: 65_536,
    reason:
      'the number of compiled statements kept per group; without a limit, SQL with literal values would fill the memory',
  },
} as const satisfies Readonly<Record<string, SettingRow>>;

export type SettingName = keyof typeof settingRows;

export interface SqliteMachineOptions extends Partial<Readonly<Record<SettingName, number | undefined>>> {
  /**
   * The folder for the databases, with a subfolder for each group and state machine. Created if it does not exist.
   * Nodes must not share it.
   */
  readonly directory: string;
  /** Return each INTEGER as a bigint. Default false: only those from 2^53 on are bigints. */
  readonly safeIntegers?: boolean | undefined;
  /** The maximum size of each group's database in bytes. Beyond it, the disk counts as full. Default: no limit. */
  readonly databaseBytesMax?: number | undefined;
}

export interface Settings extends Readonly<Record<SettingName, number>> {
  readonly directory: string;
  readonly safeIntegers: boolean;
  readonly databaseBytesMax: number | undefined;
  /** `cacheBytes` was not set, so the cache is smaller if the process has many databases. */
  readonly sharesCache?: boolean;
}

/** The same size as a block in transfers of checkpoints, so that one changed page is one changed block. */
export const PAGE_BYTES = 4096;

/** A batch of a strict machine waits this long for its commit, so that later batches can share it. */
export const COMMIT_DELAY_MS = 100;
/** While further batches come, the wait is extended up to this time. */
export const COMMIT_DELAY_MS_MAX = 1_000;

/** The wait ends earlier when the statements since the last commit take as much memory as the page cache, within these limits. */
export const REDO_BYTES = { min: 2 ** 20, max: 8 * 2 ** 20 };
/** What an item of the redo log takes, besides its text or blob. A statement has three, and one or two for each parameter. */
export const REDO_BYTES_PER_ITEM = 24;

/** A copy is synced after this many bytes, so that no other sync has to wait for much. */
export const BACKUP_SYNC_BYTES = 8 * 2 ** 20;

/** How long readers may go on once the write-ahead log has reached `readerWalBytesMax`, ms. */
export const READER_GRACE_MS = 1_000;

/** @throws GaiosError `INVALID_OPTIONS` with every violation */
export const toSettings = (options: Partial<SqliteMachineOptions> = {}): Settings => {
  const violations: string[] = [];
  const { directory = '', databaseBytesMax } = options;
  if (typeof directory !== 'string' || directory === '') violations.push('directory: must be a path');
  // A folder that exists under this name may hold data, and stays in use.
  else if (directory.startsWith('~') && !existsSync(directory))
    violations.push('directory: begins with ~, which only a shell expands: give the full path');
  if (databaseBytesMax !== undefined && !(databaseBytesMax >= PAGE_BYTES))
    violations.push(`databaseBytesMax: ${databaseBytesMax} is less than the page size, ${PAGE_BYTES}`);
  const numbers = Object.entries(settingRows).map(([name, row]) => {
    const value = options[name as SettingName] ?? row.default;
    if (!Number.isSafeInteger(value) || value < row.min || value > row.max)
      violations.push(`${name}: ${value} is not an integer from ${row.min} to ${row.max}`);
    return [name, value];
  });
  if (violations.length > 0) {
    throw new GaiosError('INVALID_OPTIONS', violations.join('; '), { facts: { violations } });
  }
  return {
    ...(Object.fromEntries(numbers) as Record<SettingName, number>),
    // Resolved now, because databases are opened later, and the process may change its working directory.
    directory: resolve(directory),
    safeIntegers: options.safeIntegers ?? false,
    databaseBytesMax,
    sharesCache: options.cacheBytes === undefined,
  };
};
