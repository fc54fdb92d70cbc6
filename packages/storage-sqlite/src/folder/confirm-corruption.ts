/**
 * When SQLite cannot read a database, it reports corruption: the system's error (EIO) never reaches the caller. But a
 * failing disk says nothing about its contents, and damage costs the node its votes (quarantine.ts). So a report of
 * corruption is believed only if the files can be read and the report repeats.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { GaiosError } from '@gaios/sm-base';
import { codeOf } from '../base/errors.ts';
import { exists } from './files.ts';

const pieceBytes = 2 ** 20;

/** `checkReadable` throws the system's error if a file cannot be read. */
export function confirmCorruption<T>(checkReadable: () => void, attempt: () => T): T {
  try {
    return attempt();
  } catch (error) {
    if (!isCalledCorrupt(error)) throw error;
    checkReadable();
    return attempt();
  }
}

/**
 * For failures of operations that cannot be repeated. `check` examines the whole database instead, and returns `ok` or
 * the first fault. Returns the error to report.
 */
export function reconsider(error: unknown, checkReadable: () => void, check: () => unknown): unknown {
  if (!isCalledCorrupt(error)) return error;
  try {
    checkReadable();
    if (check() !== 'ok') return error;
  } catch (second) {
    return second;
  }
  return new GaiosError('STORAGE_IO', 'the index was temporarily unreadable: start the node again', {
    cause: error,
  });
}

/** Reads existing files. Not while SQLite has them open: closing any other descriptor of a file drops its locks. */
export function checkFiles(paths: readonly string[]): void {
  for (const path of paths.filter(exists)) {
    const descriptor = openSync(path, 'r');
    try {
      checkDescriptor(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }
}

/** Reads the whole file. Throws the system's error if that fails. */
export function checkDescriptor(descriptor: number): void {
  const bytes = Buffer.allocUnsafe(pieceBytes);
  for (let at = 0, read = 1; read > 0; at += read) read = readSync(descriptor, bytes, 0, bytes.length, at);
}

/** SQLite's own error, or one of ours that it caused. */
function isCalledCorrupt(error: unknown): boolean {
  const cause: unknown = error instanceof Error ? error.cause : undefined;
  return [error, cause].some((each) => codeOf(each).startsWith('SQLITE_CORRUPT'));
}
