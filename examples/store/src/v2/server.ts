/** The module for `gaios serve` and `gaios dev`: the shards run on threads, and clients may call them. */

import { extname } from 'node:path';
import { SHARD } from '../calls.ts';

export { renameWhileMaster as start } from '../renames.ts';
export const threads = { module: new URL(`./store${extname(import.meta.url)}`, import.meta.url) };
export const expose = [SHARD];
