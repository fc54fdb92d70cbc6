/** Temporary data folders for these tests. */

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { segmentPath } from '../src/folder/files.ts';
import { ValuePointers } from '../src/tables/value-pointers.ts';

export function temporaryFolder(): string {
  return mkdtempSync(join(tmpdir(), 'gaios-storage-'));
}

export function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
}

const fixedNames: readonly string[] = [
  'gaios.db',
  'gaios.db-wal',
  'gaios.journal-0',
  'gaios.journal-1',
  'gaios.marker',
];

/** The names of the store's files in a folder. */
export function fileNames(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => fixedNames.includes(name) || name.startsWith('gaios.segment-'))
    .toSorted();
}

/** Copies the files as they are now, as a killed process would leave them. The store may have them open. */
export function copyFolder(from: string, to: string = temporaryFolder()): string {
  // The identity file would reveal the copy, which is not what these tests are about.
  rmSync(join(to, 'gaios.place'), { force: true });
  for (const name of fileNames(to)) rmSync(join(to, name), { force: true });
  for (const name of fileNames(from)) cpSync(join(from, name), join(to, name));
  return to;
}

/** Flips a bit in the stored value of an instance in a closed folder, and leaves all checksums as they are. */
export function damageValue(folder: string, groupIdx: number, instanceId: number): void {
  const database = new Database(join(folder, 'gaios.db'), { readonly: true });
  const rows = database
    .prepare('SELECT segment, firstInstanceId, places FROM extents WHERE key >> 47 = ?')
    .all(groupIdx) as { segment: number; firstInstanceId: number; places: Uint8Array }[];
  database.close();
  for (const { segment, firstInstanceId, places: stored } of rows) {
    const pointers = new ValuePointers(firstInstanceId, stored);
    const index = pointers.indexFrom(instanceId);
    if (index === pointers.size || pointers.instanceAt(index) !== instanceId) continue;
    const { position, length } = pointers.at(index);
    const path = segmentPath(folder, segment);
    const bytes = readFileSync(path);
    const at = position + (length >> 1);
    bytes.writeUInt8(bytes.readUInt8(at) ^ 0x10, at);
    writeFileSync(path, bytes);
  }
}

/** Changes the database of a closed folder without the store's knowledge. */
export function tamper(folder: string, sql: string): void {
  const database = new Database(join(folder, 'gaios.db'));
  try {
    database.exec(sql);
  } finally {
    database.close();
  }
}
