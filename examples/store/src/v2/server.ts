/** The module for `gaios serve` and `gaios dev`: the shards run on threads, and clients may call them. */

import type { SmId } from 'gaios/engine';
import type { Shard } from './store.ts';

export const SHARD: SmId<Shard> = 1;
export const threads = { module: new URL('./store.js', import.meta.url) };
export const expose = [SHARD];
