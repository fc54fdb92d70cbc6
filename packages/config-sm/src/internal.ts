/** What the other packages of Gaios need of this one. Any release may change it. */

export { assign, type Demand, type Site } from './placement/assignment.ts';
export { comparableDirectory, isUnfounded } from './directory-state.ts';
export { isNodeId } from './validate.ts';
export { isForStranger, restOf } from './repeats.ts';
