/** Translates errors of SQLite and the file system into the typed errors of the port. */

import { existsSync, statfsSync } from 'node:fs';
import { GaiosError } from '@gaios/sm-base';
import type { ErrorCode, LogRecord } from '@gaios/sm-base';
import { INODES_MIN, roomOf } from '@gaios/sm-base/internal';
import { checkAddonVersion, runsVersion13 } from './addon-version.ts';
import { formatVersion } from './format.ts';
import { isShortage } from './shortage.ts';

/**
 * Damage and a full disk have codes of their own. Every other error from below counts as a failed disk. Errors are
 * recognized by code and not by class, because an addon that is loaded twice in a process throws the class of its first
 * load.
 */
export function toStorageError(error: unknown, facts: Readonly<Record<string, unknown>> = {}): GaiosError {
  if (error instanceof GaiosError) return error;
  if (isOfAddon(error)) return notCompiled(error, facts);
  if (isOfBundledAddon(error)) {
    const detail = 'SQLite is a native addon and cannot be bundled: bundle with --external:better-sqlite3';
    return new GaiosError('STORAGE_NOT_COMPILED', detail, { facts, cause: error });
  }
  const code = codeOf(error);
  const path = propertyOf(error, 'path');
  if (typeof path === 'string' && ['EACCES', 'EPERM', 'EROFS'].includes(code)) {
    const user = `user ${process.geteuid?.()}`;
    const why = code === 'EROFS' ? 'its file system is read-only' : `${user} has no permission`;
    const options = { facts: { ...facts, path, cause: code }, cause: error };
    return new GaiosError('STORAGE_IO', `${path} may not be written: ${why} (${code})`, options);
  }
  const detail = String(propertyOf(error, 'message') ?? error);
  const errorCode = errorCodeOf(code);
  const lack = lackIn(facts['folder'], code);
  const told = lack === undefined ? detail : `${lack}: ${detail}`;
  const all = { ...facts, cause: code, ...(isShortage(error) && { shortage: true }) };
  return new GaiosError(errorCode, `${told} (${code})`, { facts: all, cause: error });
}

/** Throws if the store cannot work in this process. */
export function checkPlatform(): void {
  const { platform } = process;
  // Windows cannot sync a folder (EPERM), so the name of a new file could be lost after it was relied on.
  if (platform === 'win32') throw new GaiosError('STORAGE_UNSUPPORTED', undefined, { facts: { platform } });
  checkAddonVersion();
}

/** The addon could not be loaded, or is missing. Version 12 then lists the places that it tried, and 13 names one. */
function isOfAddon(error: unknown): boolean {
  if (codeOf(error) === 'MODULE_NOT_FOUND')
    return String(propertyOf(error, 'message')).includes('/better-sqlite3/build/');
  return codeOf(error) === 'ERR_DLOPEN_FAILED' || propertyOf(error, 'tries') !== undefined;
}

/** How versions 12 and 13 fail to find their addon from inside a bundle: in an ES module, and in CommonJS. */
function isOfBundledAddon(error: unknown): boolean {
  return /^(__(file|dir)name is not defined|Could not find module root|Cannot find module '.*better_sqlite3\.node')/.test(
    String(propertyOf(error, 'message')),
  );
}

/** Package managers that run install scripts only on request leave version 12 uncompiled, and barely mention it. */
function notCompiled(error: unknown, facts: Readonly<Record<string, unknown>>): GaiosError {
  const way = runsVersion13()
    ? 'run `npm install better-sqlite3@13`, which comes compiled for most systems (docs/reference/installing.md, "If the installation fails")'
    : 'let better-sqlite3 run its install script (npm install-scripts approve, pnpm approve-builds), then run `npm rebuild better-sqlite3 --ignore-scripts=false`. Node.js 22.14 and later need no compiler';
  const detail = `SQLite is not compiled for Node.js ${process.version}: ${way}`;
  return new GaiosError('STORAGE_NOT_COMPILED', detail, { facts, cause: error });
}

/** What the disk lacks, if anything. The original message names neither the folder nor the remedy. */
function lackIn(folder: unknown, code: string): string | undefined {
  const where = typeof folder === 'string' ? ` of ${folder}` : '';
  const mayLackInodes = typeof folder === 'string' && (code === 'ENOSPC' || code === 'SQLITE_CANTOPEN');
  if (mayLackInodes && lacksInodes(folder))
    return `the disk${where} has no free inodes left: delete other files and start the node again`;
  if (errorCodeOf(code) !== 'STORAGE_FULL') return undefined;
  return `the disk${where} is full: free some space and start the node again`;
}

function lacksInodes(folder: string): boolean {
  try {
    return roomOf(statfsSync(folder)).freeInodes < INODES_MIN;
  } catch {
    return false;
  }
}

export function wrongNode(storedNodeId: number, nodeId: number): GaiosError {
  const detail = `the data folder belongs to node ${storedNodeId}, not ${nodeId}`;
  return new GaiosError('STORAGE_WRONG_NODE', detail, { facts: { storedNodeId, nodeId } });
}

/** Throws unless the format is the present one. NaN means that no format could be read; the caller handles that. */
export function checkFormat(format: number): void {
  const facts = { format, formatKnown: formatVersion };
  if (format > formatVersion) throw new GaiosError('STORAGE_NEWER_FORMAT', undefined, { facts });
  if (format > 0 && format < formatVersion)
    throw new GaiosError('STORAGE_OLDER_FORMAT', undefined, { facts });
}

export function damaged(detail: string, facts: Readonly<Record<string, unknown>> = {}): GaiosError {
  return new GaiosError('STORAGE_DAMAGED', detail, { facts });
}

/** A row whose head is intact, so that its lost value can be identified. */
export type ValueDamage = Pick<LogRecord, 'instanceId' | 'ballot' | 'chosen'> & {
  readonly groupIdx: number;
  readonly valueChecksum: number;
};

/** The error for a row of which only the value is damaged. */
export function valueDamaged(detail: string, row: ValueDamage): GaiosError {
  const { groupIdx, instanceId, ballot, chosen, valueChecksum } = row;
  return damaged(detail, { groupIdx, instanceId, part: 'value', ballot, chosen, valueChecksum });
}

export function valueDamageOf({ code, facts }: GaiosError): ValueDamage | undefined {
  return code === 'STORAGE_DAMAGED' && facts['part'] === 'value'
    ? (facts as unknown as ValueDamage)
    : undefined;
}

/**
 * Whether a statement failed without SQLite blaming the database. That may be damage, but it may also be a bug in
 * Gaios, which all replicas would hit at the same instance. So no disk is given up for it.
 */
export function mayBeOurs({ facts }: GaiosError): boolean {
  return errorsOfStatements.test(String(facts['cause']));
}

export function codeOf(error: unknown): string {
  const code = propertyOf(error, 'code');
  return typeof code === 'string' ? code : 'unknown';
}

function propertyOf(error: unknown, name: string): unknown {
  return typeof error === 'object' && error !== null ? Reflect.get(error, name) : undefined;
}

/** The statements are fixed, and were valid for the schema as created. */
const errorsOfStatements = /^SQLITE_(SCHEMA|ERROR|TOOBIG|MISMATCH|CONSTRAINT|RANGE)/;

function errorCodeOf(code: string): ErrorCode {
  if (code === 'SQLITE_FULL' || code === 'ENOSPC' || code === 'EDQUOT') return 'STORAGE_FULL';
  const isDamage = /^SQLITE_(CORRUPT|NOTADB|FORMAT)/.test(code) || errorsOfStatements.test(code);
  return isDamage ? 'STORAGE_DAMAGED' : 'STORAGE_IO';
}

/** Refuses a data folder that this computer cannot have, without opening it. */
export function checkDataDir(dataDir: string): void {
  checkPlatform();
  // A folder that exists under this name may hold data, and stays in use.
  if (!dataDir.startsWith('~') || existsSync(dataDir)) return;
  const problem = 'begins with ~, which only a shell expands: give the full path';
  const facts = { violations: [{ option: 'dataDir', value: dataDir, problem }] };
  throw new GaiosError('INVALID_OPTIONS', `dataDir ${JSON.stringify(dataDir)} ${problem}`, { facts });
}
