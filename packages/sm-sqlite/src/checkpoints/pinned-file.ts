/**
 * Keeps the database file unchanged while it is copied, so that the copy has the state of one instance although
 * operations go on. For this, the write-ahead log is moved into the file, and later commits stay in the log. The log
 * grows in the meantime, and is then moved into the file at once, on the event loop. So if the log exceeds a bound, the
 * pin is broken, and the copy has to be made in another way.
 *
 * The file is read through a descriptor that stays open as long as the database. Closing any descriptor of a file drops
 * all POSIX locks that the process holds on it, including those of SQLite.
 */

import { closeSync, openSync, read, statSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { promisify } from 'node:util';
import type Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';

import { BACKUP_SYNC_BYTES, COPIED_AT_ONCE_BYTES, PAGE_BYTES, type Settings } from '../base/settings.ts';
import { writeFully } from './write-fully.ts';

const readInPool = promisify(read);

export interface Pin {
  readonly bytes: number;
  /** The file may have changed since the pin. */
  isBroken: boolean;
}

/** The answer of `PRAGMA wal_checkpoint`. `busy` is 0 if the whole log was moved into the file. */
interface Moved {
  readonly busy: number;
}

export class PinnedFile {
  readonly #raw: Database.Database;
  readonly #path: string;
  readonly #settings: Settings;
  #descriptor: number | undefined;
  #pin: Pin | undefined;
  /** SQLite does not move the write-ahead log into the file by itself. */
  #isStill = false;

  constructor(raw: Database.Database, path: string, settings: Settings) {
    this.#raw = raw;
    this.#path = path;
    this.#settings = settings;
  }

  /**
   * Pins the file, and breaks an earlier pin. Returns undefined if this is impossible now; the later copy will report
   * the reason.
   */
  take(): Pin | undefined {
    if (this.#pin !== undefined) this.release(this.#pin);
    try {
      const [moved] = this.#raw.pragma('wal_checkpoint(TRUNCATE)') as Moved[];
      if (moved?.busy !== 0) return undefined;
      this.#descriptor ??= openSync(this.#path, 'r');
      this.#pin = { bytes: statSync(this.#path).size, isBroken: false };
      this.#movesFrom(0);
      this.#isStill = true;
      return this.#pin;
    } catch {
      return undefined;
    }
  }

  /** Call this before each transaction. A pin may end while a digest reads, when no pragma can be set. */
  committing(): void {
    if (!this.#isStill || this.#pin !== undefined) return;
    this.#movesFrom(this.#settings.walBytesMax);
    this.#isStill = false;
  }

  /** Call this after each commit. */
  committed(): void {
    if (this.#pin === undefined) return;
    const wal = statSync(`${this.#path}-wal`, { throwIfNoEntry: false });
    if (wal === undefined || wal.size > this.#settings.pinnedWalBytesMax) this.release(this.#pin);
  }

  /** Idempotent. */
  release(pin: Pin): void {
    pin.isBroken = true;
    if (this.#pin === pin) this.#pin = undefined;
  }

  /** Copies the file. Returns false if the pin was broken, so that the copy is useless. */
  async copy(pin: Pin, to: FileHandle): Promise<boolean> {
    const buffer = Buffer.allocUnsafe(COPIED_AT_ONCE_BYTES);
    let unsynced = 0;
    for (let at = 0; at < pin.bytes;) {
      if (pin.isBroken || this.#descriptor === undefined) return false;
      const wanted = Math.min(buffer.length, pin.bytes - at);
      const { bytesRead } = await readInPool(this.#descriptor, buffer, 0, wanted, at);
      if (bytesRead === 0) throw new GaiosError('STORAGE_IO', 'the database file has become shorter');
      await writeFully(to, buffer.subarray(0, bytesRead), at);
      at += bytesRead;
      unsynced += bytesRead;
      // Do not write faster than the disk can sync, since the group's log may be on the same disk.
      if (unsynced < BACKUP_SYNC_BYTES) continue;
      await to.datasync();
      unsynced = 0;
    }
    return !pin.isBroken;
  }

  /** Call this after closing the database. */
  close(): void {
    if (this.#pin !== undefined) this.release(this.#pin);
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  /** Sets the size at which SQLite moves the write-ahead log into the file; 0 for never. */
  #movesFrom(walBytes: number): void {
    this.#raw.pragma(`wal_autocheckpoint = ${Math.ceil(walBytes / PAGE_BYTES)}`);
  }
}
