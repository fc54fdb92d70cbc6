/** The module for `gaios serve` and `gaios dev`: the shards run on threads, and clients may call them. */

import { SHARD } from '../calls.ts';

export { renameWhileMaster as start } from '../renames.ts';
export const threads = { module: new URL('./store.js', import.meta.url) };
export const expose = [SHARD];
