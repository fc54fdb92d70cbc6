/**
 * The database as of one moment, which is read once while operations go on. It is copy-on-write: before a page that has
 * not been read yet is overwritten in the file, its old content is saved in a temporary file. So no amount of writes
 * changes the instance of a checkpoint, and the write-ahead log stays bounded.
 *
 * Each page keeps its position, so two checkpoints differ only where the database has changed.
 */

import { closeSync, fstatSync, openSync, read, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { GaiosError } from '@gaios/sm-base';

import { PAGE_BYTES } from '../base/settings.ts';
import { offsetOf, writeAll, type DatabaseFile, type Watcher } from '../database/database-file.ts';
import { readFully } from '../database/wal.ts';

const readInPool = promisify(read);

/**
 * Offsets of 4-byte fields in SQLite's header that depend on restarts and on the version of SQLite: the file change
 * counter, the schema cookie, the version-valid-for number, and the SQLite version number. SQLite only compares the first
 * and the third with each other, and all with what an open connection remembers. No connection has a new copy open, so
 * any equal values are valid.
 */
const HISTORY_FIELDS = [24, 40, 92, 96];

export class Pin implements Watcher {
  readonly file: DatabaseFile;
  readonly instanceId: number;
  readonly bytes: number;
  /** The file may have been shorter than the database, whose last pages were in the write-ahead log. */
  readonly #fileBytes: number;
  /** The positions of pages that readers had kept in the write-ahead log, and of those in the temporary file. */
  readonly #inWal: Map<number, number>;
  readonly #saved = new Map<number, number>();
  #temporary: number | undefined;
  #readBytes = 0;
  #ended: { readonly error: unknown } | undefined;

  /** The database must have no open transaction. */
  constructor(file: DatabaseFile, instanceId: number) {
    const { descriptor } = file;
    this.file = file;
    this.instanceId = instanceId;
    this.bytes = file.count('page_count') * PAGE_BYTES;
    this.#inWal = file.watch(this);
    this.#fileBytes = fstatSync(descriptor).size;
  }

  /** The pages in which a copy of the file, made since the pin, may differ from the pinned state. */
  get changedPages(): number[] {
    return [1, ...this.#inWal.keys(), ...this.#saved.keys()].filter((page) => offsetOf(page) < this.bytes);
  }

  beforeMove(pages: readonly number[]): void {
    try {
      for (const page of pages) {
        if (offsetOf(page) < this.#readBytes || offsetOf(page) >= this.bytes || this.#saved.has(page))
          continue;
        const position = this.#saved.size * PAGE_BYTES;
        writeAll((this.#temporary ??= this.#openTemporary()), this.page(page), position, this.#temporaryPath);
        this.#saved.set(page, position);
      }
      this.#inWal.clear();
    } catch (error) {
      // Only the checkpoint fails.
      this.release(error);
    }
  }

  page(number: number, into: Buffer = Buffer.allocUnsafe(PAGE_BYTES)): Buffer {
    this.#check();
    const [saved, inWal] = [this.#saved.get(number), this.#inWal.get(number)];
    if (saved !== undefined) readFully(this.#temporary!, into, saved);
    else if (inWal !== undefined) readFully(this.file.walDescriptor, into, inWal);
    else if (offsetOf(number) < this.#fileBytes) this.file.readPage(number, into);
    else into.fill(0);
    if (number === 1) for (const at of HISTORY_FIELDS) into.writeUInt32BE(1, at);
    return into;
  }

  /** A piece is valid until the next one is requested. */
  async *pieces(sliceBytes: number): AsyncGenerator<Uint8Array> {
    const buffer = Buffer.allocUnsafe(sliceBytes - (sliceBytes % PAGE_BYTES));
    while (this.#readBytes < this.bytes) {
      const position = this.#readBytes;
      const piece = buffer.subarray(0, this.bytes - position);
      const { bytesRead } = await readInPool(this.file.descriptor, piece, 0, piece.length, position);
      this.#check();
      // Whatever was overwritten during the read had been saved before.
      for (let at = 0, page = position / PAGE_BYTES + 1; at < piece.length; at += PAGE_BYTES, page++) {
        if (page === 1 || at + PAGE_BYTES > bytesRead || this.#saved.has(page) || this.#inWal.has(page))
          this.page(page, piece.subarray(at, at + PAGE_BYTES));
      }
      this.#readBytes += piece.length;
      yield piece;
    }
  }

  /** Idempotent. Later reads fail with the error. */
  release(error: unknown = new GaiosError('ABORTED')): void {
    this.#ended ??= { error };
    this.file.watchers.delete(this);
    if (this.#temporary !== undefined) closeSync(this.#temporary);
    this.#temporary = undefined;
  }

  #check(): void {
    this.file.checkOpen();
    if (this.#ended !== undefined) throw this.#ended.error;
  }

  get #temporaryPath(): string {
    return join(dirname(this.file.path), 'copy-on-write');
  }

  #openTemporary(): number {
    const path = this.#temporaryPath;
    const descriptor = openSync(path, 'w+');
    unlinkSync(path);
    return descriptor;
  }
}
