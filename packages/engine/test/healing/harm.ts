/** Damages files in place, so that a node that has them open sees it. */

import fs from 'node:fs';
import { inCopy } from './cluster.ts';

const BLOCK = 4096;

const overwrite = (path, at, bytes) => {
  const descriptor = fs.openSync(path, 'r+');
  fs.writeSync(descriptor, bytes, 0, bytes.length, at);
  fs.closeSync(descriptor);
};

/** Each gets the place of a byte that matters, and the bit to flip in it. */
export const WAYS = {
  flipped: (path, at, bit = 1) => overwrite(path, at, Buffer.of((fs.readFileSync(path)[at] ?? 0) ^ bit)),
  zeroed: (path, at) => {
    const start = at - (at % BLOCK);
    overwrite(path, start, Buffer.alloc(Math.min(BLOCK, fs.statSync(path).size - start)));
  },
  cut: (path, at) => fs.truncateSync(path, at),
  empty: (path) => fs.truncateSync(path),
  missing: (path) => fs.rmSync(path),
};

/** The place of a text in the pages of a table or an index. */
export const placeIn = (path, name, text) => {
  const bytes = fs.readFileSync(path);
  for (const [page] of inCopy(path, (rowsOf) => rowsOf('SELECT pageno FROM dbstat WHERE name = ?', name))) {
    const at = bytes.subarray((page - 1) * BLOCK, page * BLOCK).indexOf(text);
    if (at >= 0) return (page - 1) * BLOCK + at;
  }
  throw new Error(`${name} has no ${text}`);
};

/** The place of the first byte of a blob. */
export const placeOfBlob = (path, table, column, where = '1') => {
  const [[blob]] = inCopy(path, (rowsOf) => rowsOf(`SELECT ${column} FROM ${table} WHERE ${where}`));
  return placeIn(path, table, blob.subarray(0, 200));
};

/** The place of the last byte of a table's only page, which is the end of its first row. */
export const endOfPage = (path, table) =>
  inCopy(path, (rowsOf) => rowsOf('SELECT rootpage FROM sqlite_schema WHERE name = ?', table))[0][0] * BLOCK -
  1;
