/**
 * Zeroes the unused bytes of a database while operations go on. `secure_delete` zeroes deleted cells and freed pages. But
 * cells that move when a tree is balanced leave copies behind. And a rollback to a savepoint does not restore the free
 * pages that it had used, whose content may later become the unused end of an overflow page.
 *
 * It works on the file alone, which is a sound but older database (database-file.ts). Each page that arrives from the
 * write-ahead log is visited again, and the last few are visited without a pause.
 *
 * SQLite never reads the bytes that are written here. So a crash at any point is harmless, even one that tears a page, as
 * long as the disk leaves the other bytes alone, which SQLite assumes, too (https://sqlite.org/psow.html).
 */

import { fdatasync, fdatasyncSync, fstatSync, fsyncSync } from 'node:fs';
import { promisify } from 'node:util';
import { GaiosError, type Slices } from '@gaios/sm-base';

import { BACKUP_SYNC_BYTES, PAGE_BYTES } from '../base/settings.ts';
import { offsetOf, writeAll, type DatabaseFile, type Watcher } from '../database/database-file.ts';
import { gapsOf, PAGES_MAX, readFreelist, type Gap } from './pages.ts';

export const STEP_PAGES = 128;
const ZEROS = Buffer.alloc(PAGE_BYTES);

export class Zeroing implements Watcher {
  readonly #file: DatabaseFile;
  readonly #page = Buffer.alloc(PAGE_BYTES);
  readonly #other = Buffer.alloc(PAGE_BYTES);
  readonly #changed = new Set<number>();
  /** The b-tree page of each overflow page that was zeroed. SQLite may write its old bytes again, from its cache. */
  readonly #owners = new Map<number, number>();
  #freelist: Uint16Array | undefined;
  #readsInStep = 0;
  #unsyncedPages = 0;

  constructor(file: DatabaseFile) {
    this.#file = file;
  }

  /** `commit` ends any open transaction. Rejects with UNAVAILABLE, STORAGE_DAMAGED and errors of the disk. */
  async run(slices: Slices, commit: () => void): Promise<void> {
    const file = this.#file;
    commit();
    file.watch(this);
    try {
      let pages = Uint32Array.from(this.#free().keys()).subarray(1);
      // If operations change pages as fast as they are visited, they have to wait.
      for (let before = Infinity; pages.length > STEP_PAGES && pages.length < before;) {
        for (const number of pages) {
          this.#visit(number);
          if (this.#readsInStep >= STEP_PAGES) await this.#pause(slices);
        }
        commit();
        file.move();
        [before, pages] = [pages.length, Uint32Array.from(this.#changed)];
        this.#changed.clear();
      }
      this.#free();
      for (const number of pages) this.#visit(number);
      // SQLite would write the old bytes again with the next change of a cached page.
      file.raw.pragma('shrink_memory');
      fdatasyncSync(file.descriptor);
      // SQLite does not sync the log after it has emptied it.
      fsyncSync(file.walDescriptor);
    } finally {
      file.watchers.delete(this);
    }
  }

  beforeMove(pages: readonly number[]): void {
    this.#freelist = undefined;
    for (const number of pages) this.#changed.add(number).add(this.#owners.get(number) ?? number);
  }

  async #pause(slices: Slices): Promise<void> {
    this.#readsInStep = 0;
    await slices.pause();
    this.#file.checkOpen();
    if (this.#unsyncedPages * PAGE_BYTES < BACKUP_SYNC_BYTES) return;
    this.#unsyncedPages = 0;
    await promisify(fdatasync)(this.#file.descriptor);
  }

  /** The freelist of the file as it is now. Throws unless the file is a sound database. */
  #free(): Uint16Array {
    if (this.#freelist !== undefined) return this.#freelist;
    const file = this.#file;
    if (!file.isWhole) throw new GaiosError('UNAVAILABLE', 'another process is reading the database');
    const pageCount = Math.floor(fstatSync(file.descriptor).size / PAGE_BYTES);
    if (pageCount > PAGES_MAX)
      throw new GaiosError(
        'INVALID_ARGUMENT',
        'a database of 128 GiB or more can be purged only with --shrink',
      );
    return (this.#freelist = readFreelist(file, pageCount));
  }

  #visit(number: number): void {
    const unused = this.#free()[number];
    // A transaction that was rolled back may have left pages in the log that the database does not have.
    if (unused === undefined) return;
    const page = this.#read(number, this.#page);
    const gaps: Gap[] =
      unused > 0 ? [[number, PAGE_BYTES - unused, PAGE_BYTES]] : gapsOf(number, page, this.#read);
    for (const [at, from, to] of gaps) {
      if ((at === number ? page : this.#read(at)).compare(ZEROS, from, to, from, to) === 0) continue;
      writeAll(this.#file.descriptor, ZEROS.subarray(from, to), offsetOf(at) + from, this.#file.path);
      this.#unsyncedPages++;
      if (at !== number) this.#owners.set(at, number);
    }
  }

  readonly #read = (number: number, into = this.#other): Buffer => {
    this.#readsInStep++;
    return this.#file.readPage(number, into);
  };
}
