/** For the other packages of Gaios. Any release may change it. */

export { EXAMINER, examinerOf, type Examiner, type SetAside } from './examiner.ts';
export { PINNED_FILE, pinnedFileOf, type PinnedFile } from './pinned-file.ts';
export type { TypedSmId } from './sm-ctx.ts';

/** The key of the method with which `gaios log replay` gives a `FolderStateMachine` another directory. */
export const KEEP_STORE_IN: unique symbol = Symbol.for('gaios.keepStoreIn');
