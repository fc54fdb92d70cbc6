/** Looks for damage in a database that is in use. It examines a copy, so operations go on, and SQLite keeps its locks. */

import { read } from 'node:fs';
import { access, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { codeOf, firstCodeOf, isSignOfDamage, messageOf } from '../base/errors.ts';
import { checkRoom } from '../base/room.ts';
import type { DatabaseFile } from '../database/database-file.ts';
import { CHECKPOINT_FILE } from '../database/folder.ts';
import { copyDatabase } from './copying.ts';
import { examineDatabase, type ExamineOptions } from './examine.ts';
import type { Pin } from './pin.ts';

const readInPool = promisify(read);
const PIECE_BYTES = 2 ** 20;
/** The offset of the write version in a database's header. If that byte is above 2, SQLite only reads the file. */
const WRITE_VERSION_AT = 18;

/**
 * Copies a database that is in use, and examines the copy with `examineDatabase`. The copy is made in `directory`,
 * which is removed afterwards.
 */
export const examineOpenDatabase = async (
  file: DatabaseFile,
  newPin: () => Pin,
  directory: string,
  options: ExamineOptions,
): Promise<string | undefined> => {
  const pin = await pinUnlessDamaged(file, newPin);
  if (typeof pin === 'string') return pin;
  try {
    await checkRoom(file.path, pin.bytes, 'examining the database');
    await copyDatabase(pin, directory, PIECE_BYTES);
    pin.release();
    return await examineDatabase(join(directory, CHECKPOINT_FILE), options);
  } finally {
    pin.release();
    await rm(directory, { recursive: true, force: true });
  }
};

/** SQLite also reports corruption if a read fails. So that counts only if the file can be read, and the report repeats. */
const pinUnlessDamaged = async (file: DatabaseFile, newPin: () => Pin): Promise<Pin | string> => {
  for (let attempt = 1; ; attempt++) {
    try {
      for (const path of [file.path, `${file.path}-wal`]) await access(path);
      return newPin();
    } catch (error) {
      file.checkOpen();
      if (codeOf(error) === 'ENOENT') return 'the file or its write-ahead log is missing';
      // These two usually mean that the process lacks a permission or a descriptor.
      if (/^SQLITE_(READONLY|CANTOPEN)/.test(firstCodeOf(error))) {
        if (file.readPage(1).readUInt8(WRITE_VERSION_AT) > 2) return 'the header of the file is not valid';
        throw error;
      }
      if (!isSignOfDamage(error)) throw error;
      if (attempt === 2) return messageOf(error);
    }
    await readToEnd(file);
  }
};

const readToEnd = async (file: DatabaseFile): Promise<void> => {
  const piece = Buffer.allocUnsafe(PIECE_BYTES);
  for (let at = 0, count = 1; count > 0; at += count)
    count = (await readInPool(file.descriptor, piece, 0, piece.length, at)).bytesRead;
};
