/** The exports that only other packages of Gaios use. Any release may change them. */

export { comparableDirectory, awaitsBootstrap } from './directory/directory-state.ts';
export { isNodeId } from './validate.ts';
export { isForStranger, restOf } from './repeats.ts';
