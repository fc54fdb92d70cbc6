/** Finds the bytes of a database that SQLite does not use (https://sqlite.org/fileformat2.html). */

import { GaiosError } from '@gaios/sm-base';

import { PAGE_BYTES } from '../base/settings.ts';
import type { DatabaseFile } from '../database/database-file.ts';

const FILE_HEADER_BYTES = 100;
const FIRST_TRUNK_AT = 32;
/** The first byte of a b-tree page's header. */
const KINDS = { interiorIndex: 2, interiorTable: 5, leafIndex: 10, leafTable: 13 } as const;
const ALL_KINDS: ReadonlySet<number> = new Set(Object.values(KINDS));
/** How much of a cell's payload stays in its page. */
const LOCAL_BYTES = {
  min: Math.floor(((PAGE_BYTES - 12) * 32) / 255) - 23,
  indexMax: Math.floor(((PAGE_BYTES - 12) * 64) / 255) - 23,
  tableMax: PAGE_BYTES - 35,
};
const OVERFLOW_BYTES = PAGE_BYTES - 4;

/** An overflow page begins with the number of the next one. Below this, the first byte is never that of a b-tree page. */
export const PAGES_MAX: number = KINDS.interiorIndex * 2 ** 24 - 1;

/** Unused bytes of a page. */
export type Gap = readonly [page: number, from: number, to: number];

const damaged = (page: number): GaiosError =>
  new GaiosError('STORAGE_DAMAGED', `page ${page} of the database is damaged`);

/** By the number of a page: how many bytes at its end are unused because it is on the freelist. */
export const readFreelist = (file: DatabaseFile, pageCount: number): Uint16Array => {
  const unused = new Uint16Array(pageCount + 1);
  const note = (number: number, bytes: number): void => {
    if (number < 2 || unused[number] !== 0 || bytes <= 0) throw damaged(number);
    unused[number] = bytes;
  };
  const page = file.readPage(1);
  for (let trunk = page.readUInt32BE(FIRST_TRUNK_AT); trunk !== 0; trunk = page.readUInt32BE(0)) {
    // SQLite never fills the last six entries of a trunk.
    const end = 8 + 4 * file.readPage(trunk, page).readUInt32BE(4);
    note(trunk, PAGE_BYTES - end);
    for (let at = 8; at < end; at += 4) note(page.readUInt32BE(at), PAGE_BYTES);
  }
  return unused;
};

/**
 * For a page that is not on the freelist. A b-tree page has its unallocated region, and the rest of the last overflow
 * page of each cell. Other pages have none. `read` may reuse its buffer.
 */
export const gapsOf = (number: number, page: Buffer, read: (number: number) => Buffer): Gap[] => {
  const header = number === 1 ? FILE_HEADER_BYTES : 0;
  const kind = page.readUInt8(header);
  if (kind < KINDS.interiorIndex) return [];
  const pointers = header + (kind < KINDS.leafIndex ? 12 : 8);
  const [from, to] = [pointers + 2 * page.readUInt16BE(header + 3), page.readUInt16BE(header + 5)];
  if (!ALL_KINDS.has(kind) || from > to || to > PAGE_BYTES) throw damaged(number);
  const gaps: Gap[] = [[number, from, to]];
  for (let pointer = pointers; pointer < from; pointer += 2) {
    const cell = page.readUInt16BE(pointer);
    if (cell < to || cell > PAGE_BYTES - 4) throw damaged(number);
    const overflow = kind === KINDS.interiorTable ? undefined : overflowOf(page, kind, cell);
    if (overflow === undefined) continue;
    let [last, bytes] = overflow;
    for (; bytes > OVERFLOW_BYTES && last > 1; bytes -= OVERFLOW_BYTES) last = read(last).readUInt32BE(0);
    if (last < 2 || read(last).readUInt32BE(0) !== 0) throw damaged(number);
    gaps.push([last, 4 + bytes, PAGE_BYTES]);
  }
  return gaps;
};

const overflowOf = (page: Buffer, kind: number, cell: number): [first: number, bytes: number] | undefined => {
  let at = kind === KINDS.interiorIndex ? cell + 4 : cell;
  let payload = 0;
  do payload = payload * 128 + (page[at]! & 127);
  while (page[at++]! > 127);
  const max = kind === KINDS.leafTable ? LOCAL_BYTES.tableMax : LOCAL_BYTES.indexMax;
  if (payload <= max) return undefined;
  // The row id is a varint of up to nine bytes.
  if (kind === KINDS.leafTable) for (let length = 1; page[at++]! > 127 && length < 9;) length++;
  const fitting = LOCAL_BYTES.min + ((payload - LOCAL_BYTES.min) % OVERFLOW_BYTES);
  const local = fitting <= max ? fitting : LOCAL_BYTES.min;
  return [page.readUInt32BE(at + local), payload - local];
};
