/**
 * Keeps the block hashes of the receiver's older checkpoint (the base) that a sender needs next. The hashes come in
 * pages. The sender requests pages ahead, also across files, so that a checkpoint of many files does not cost a round
 * trip for each file.
 */

import { NO_BYTES } from '@gaios/sm-base';
import { BLOCK_BYTES, BLOCK_HASH_BYTES, DIFFERENCE_BYTES_MIN, HASH_PAGE_BLOCKS } from '../base/limits.ts';
import type { ManifestFile } from '../store/manifest.ts';
import type { Position } from './staging.ts';

/** Names a page of hashes of the base by the file and the first block. */
export interface PageName {
  readonly fileIdx: number;
  readonly block: number;
}

interface Page {
  readonly name: PageName;
  /** How many bytes of the file the page covers. */
  readonly bytes: number;
  /** The page's hashes. Undefined until the receiver has answered. */
  hashes: Uint8Array | undefined;
}

const PAGE_BYTES = HASH_PAGE_BLOCKS * BLOCK_BYTES;

/**
 * These two constants limit how many pages are requested ahead, because the receiver opens a file for each page, and
 * reads all the bytes that the page covers.
 */
const AHEAD_PAGES = 64;
const AHEAD_BYTES = 2 * PAGE_BYTES;

/** The first block of the page that covers this offset. */
const pageBlock = (offset: number): number => Math.floor(offset / PAGE_BYTES) * HASH_PAGE_BLOCKS;

/** Returns the offset at which the page that covers `offset` ends. No chunk reaches beyond the end of a page. */
export const pageEnd = (offset: number): number => pageBlock(offset) * BLOCK_BYTES + PAGE_BYTES;

export class HashPages {
  readonly #files: readonly ManifestFile[];
  /** The requested pages, in the order in which they are needed. */
  readonly #pages: Page[] = [];
  #bytes = 0;
  /** The position from which no page has been requested yet. */
  #next: Position;

  /** `files` is empty if the receiver has no base. */
  constructor(files: readonly ManifestFile[], from: Position) {
    this.#files = files;
    this.#next = from;
  }

  get unanswered(): PageName[] {
    return this.#pages.flatMap(({ name, hashes }) => (hashes === undefined ? [name] : []));
  }

  /** Forgets the pages before this position, and returns the further pages that the sender should request now. */
  advance({ fileIdx, offset }: Position): PageName[] {
    const isPast = ({ name }: Page): boolean =>
      name.fileIdx < fileIdx || (name.fileIdx === fileIdx && name.block < pageBlock(offset));
    while (this.#pages[0] !== undefined && isPast(this.#pages[0])) this.#bytes -= this.#pages.shift()!.bytes;
    const names: PageName[] = [];
    while (this.#pages.length < AHEAD_PAGES && this.#bytes < AHEAD_BYTES) {
      const page = this.#nextPage();
      if (page === undefined) break;
      this.#pages.push(page);
      this.#bytes += page.bytes;
      names.push(page.name);
    }
    return names;
  }

  /**
   * Stores the hashes that the receiver has sent for a page. Returns false if the page is not awaited, or was already
   * answered.
   */
  take(name: PageName, hashes: Uint8Array): boolean {
    const page = this.#page(name);
    if (page === undefined || page.hashes !== undefined) return false;
    page.hashes = hashes.slice();
    return true;
  }

  /**
   * The hashes from this position to the end of its page. They are empty if there is nothing to compare, and undefined
   * if they have not arrived yet.
   */
  from({ fileIdx, offset }: Position): Uint8Array | undefined {
    const block = pageBlock(offset);
    const page = this.#page({ fileIdx, block });
    if (page === undefined) return NO_BYTES;
    return page.hashes?.subarray((offset / BLOCK_BYTES - block) * BLOCK_HASH_BYTES);
  }

  #page({ fileIdx, block }: PageName): Page | undefined {
    return this.#pages.find(({ name }) => name.fileIdx === fileIdx && name.block === block);
  }

  #nextPage(): Page | undefined {
    for (;;) {
      const { fileIdx, offset } = this.#next;
      const size = this.#files[fileIdx]?.size;
      if (size === undefined) return undefined;
      if (size >= DIFFERENCE_BYTES_MIN && offset < size) {
        const block = pageBlock(offset);
        this.#next = { fileIdx, offset: pageEnd(offset) };
        const bytes = Math.min(size - block * BLOCK_BYTES, PAGE_BYTES);
        return { name: { fileIdx, block }, bytes, hashes: undefined };
      }
      this.#next = { fileIdx: fileIdx + 1, offset: 0 };
    }
  }
}
