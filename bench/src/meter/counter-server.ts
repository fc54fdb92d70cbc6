/** A module for `gaios serve`, and for `threads`. */

export { Counter } from './machines.ts';

export const expose = [1];
