/** For the other packages of Gaios. Any release may change it. */

export { PINNED_FILE, pinnedFileOf, type PinnedFile } from './pinned-file.ts';
