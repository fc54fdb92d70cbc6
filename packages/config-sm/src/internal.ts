/** For the other packages of Gaios. Any release may change it. */

export { comparableDirectory, isUnfounded } from './directory-state.ts';
export { isForStranger, restOf } from './repeats.ts';
