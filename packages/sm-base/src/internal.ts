/** For the other packages of Gaios. Any release may change it. */

export { EXAMINER, examinerOf, type Examiner, type SetAside } from './examiner.ts';
export { PINNED_FILE, pinnedFileOf, type PinnedFile } from './pinned-file.ts';
