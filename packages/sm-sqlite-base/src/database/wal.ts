/** Reads which pages a write-ahead log has (https://sqlite.org/fileformat2.html#walformat). */

import { fstatSync, readSync } from 'node:fs';
import { GaiosError } from '@gaios/sm-base';

import { PAGE_BYTES } from '../base/settings.ts';

export const HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
export const FRAME_BYTES: number = FRAME_HEADER_BYTES + PAGE_BYTES;

/**
 * By the number of a page: where its last content is among these frames. Without `to`, the result may also have pages
 * of frames that were rolled back or are outdated.
 */
export const pagesInWal = (
  descriptor: number,
  from = 0,
  to = Math.floor((fstatSync(descriptor).size - HEADER_BYTES) / FRAME_BYTES),
): Map<number, number> => {
  const pages = new Map<number, number>();
  const number = Buffer.alloc(4);
  for (let frame = from; frame < to; frame++) {
    const position = HEADER_BYTES + frame * FRAME_BYTES;
    pages.set(readFully(descriptor, number, position).readUInt32BE(), position + FRAME_HEADER_BYTES);
  }
  pages.delete(0);
  return pages;
};

export const readFully = (descriptor: number, into: Buffer, position: number): Buffer => {
  for (let done = 0; done < into.length;) {
    const count = readSync(descriptor, into, done, into.length - done, position + done);
    if (count === 0) throw new GaiosError('STORAGE_IO', 'a file of the database has become shorter');
    done += count;
  }
  return into;
};
