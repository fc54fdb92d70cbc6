/** What the other packages of Gaios need of this one. Any release may change it. */

export { comparableDirectory, awaitsBootstrap } from './directory/directory-state.ts';
export { isNodeId } from './validate.ts';
export { isForStranger, restOf } from './repeats.ts';
