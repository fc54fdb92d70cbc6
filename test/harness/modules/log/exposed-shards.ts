/** A module for `gaios serve`, whose clients may call the machine `Shards`. */

export { Shards } from './shards.ts';

export const expose = [1];
