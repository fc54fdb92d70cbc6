/**
 * Segments are the files that hold the log permanently: buffers of the journal, copied unchanged or written here
 * directly, and never changed afterwards. A segment is removed when nothing in it is needed any more, which the index
 * counts (tables/extents.ts). If only little is still needed, that is written again elsewhere (engine/compaction.ts).
 * The index alone says where the values in a segment are, and has their checksums.
 */

import { closeSync, fsyncSync, openSync, readSync, statSync, unlinkSync } from 'node:fs';
import { SyncedFile, exists, segmentPath, segmentsIn, writeFully } from '../folder/files.ts';
import type { Piece } from '../folder/files.ts';
import type { JournalBytes } from './file.ts';
import type { SegmentLocation } from './buffer.ts';
import { FILE_MODE } from '../folder/privacy.ts';

/** Number of files that are kept open. */
const openMax = 32;

export class Segments {
  readonly #folder: string;
  readonly #durable: boolean;
  readonly #fileBytesMax: number | undefined;
  /** Most recently opened last. */
  readonly #descriptors = new Map<number, number>();
  /** The segment to which a flush is appending. */
  #synced: { readonly segment: number; readonly file: SyncedFile } | undefined;

  constructor(folder: string, durable: boolean, fileBytesMax?: number) {
    this.#folder = folder;
    this.#durable = durable;
    this.#fileBytesMax = fileBytesMax;
  }

  /** Creates the file if it is missing, durably including its name. Returns its path. */
  make(segment: number): string {
    const path = segmentPath(this.#folder, segment);
    if (exists(path)) return path;
    // Opened first: if that failed afterwards, the next attempt would find the file and take its name for durable.
    const folder = openSync(this.#folder, 'r');
    try {
      closeSync(openSync(path, 'w', FILE_MODE));
      if (this.#durable) fsyncSync(folder);
    } finally {
      closeSync(folder);
    }
    return path;
  }

  /** Creates the file if it is missing. Syncing the returned file makes durable what was written. */
  begin(segment: number): SyncedFile {
    if (this.#synced?.segment === segment) return this.#synced.file;
    const path = this.make(segment);
    this.#closeSynced();
    this.#synced = { segment, file: new SyncedFile(path) };
    return this.#synced.file;
  }

  /** May overwrite the leftovers of a buffer that was never finished. After `begin`, it opens no file. */
  write(segment: number, position: number, piece: Piece): void {
    writeFully(this.begin(segment).onTheSpot, piece, position, this.#fileBytesMax);
  }

  /**
   * Returns memory of its own. It is shorter than `length` if the file ends before, and undefined if there is no file.
   */
  read(segment: number, position: number, length: number): Uint8Array | undefined {
    if (!this.#descriptors.has(segment) && !exists(segmentPath(this.#folder, segment))) return undefined;
    const descriptor = this.#open(segment);
    const bytes = new Uint8Array(length);
    let done = 0;
    while (done < length) {
      const read = readSync(descriptor, bytes, done, length - done, position + done);
      if (read === 0) return bytes.subarray(0, done);
      done += read;
    }
    return bytes;
  }

  /** Everything from this position on, in files that have something there. */
  tails({ segment: first, position }: SegmentLocation): JournalBytes[] {
    const later = segmentsIn(this.#folder).filter((segment) => segment >= first);
    return later
      .toSorted((a, b) => a - b)
      .map((segment) => {
        const path = segmentPath(this.#folder, segment);
        const from = segment === first ? position : 0;
        const length = Math.max(0, statSync(path).size - from);
        const { buffer } = this.read(segment, from, length) ?? new Uint8Array(0);
        return { path, segment, position: from, bytes: Buffer.from(buffer, 0, length) };
      })
      .filter(({ bytes }) => bytes.length > 0);
  }

  /** Need not be durable: a file that reappears is removed at the next opening. */
  remove(segment: number): void {
    this.#close(segment);
    if (this.#synced?.segment === segment) this.#closeSynced();
    const path = segmentPath(this.#folder, segment);
    if (exists(path)) unlinkSync(path);
  }

  /** For a purge, after which no file may reappear. */
  syncRemovals(): void {
    if (!this.#durable) return;
    const folder = openSync(this.#folder, 'r');
    try {
      fsyncSync(folder);
    } finally {
      closeSync(folder);
    }
  }

  /** Removes what an interrupted flush or removal left behind. */
  removeOthers(known: ReadonlySet<number>): void {
    for (const segment of segmentsIn(this.#folder)) if (!known.has(segment)) this.remove(segment);
  }

  close(): void {
    for (const segment of this.#descriptors.keys()) this.#close(segment);
    this.#closeSynced();
  }

  #open(segment: number): number {
    const known = this.#descriptors.get(segment);
    if (known !== undefined) return known;
    const descriptor = openSync(segmentPath(this.#folder, segment), 'r');
    this.#descriptors.set(segment, descriptor);
    const [oldest] = this.#descriptors.keys();
    if (oldest !== undefined && this.#descriptors.size > openMax) this.#close(oldest);
    return descriptor;
  }

  #closeSynced(): void {
    this.#synced?.file.close();
    this.#synced = undefined;
  }

  #close(segment: number): void {
    const descriptor = this.#descriptors.get(segment);
    if (descriptor === undefined) return;
    this.#descriptors.delete(segment);
    closeSync(descriptor);
  }
}
