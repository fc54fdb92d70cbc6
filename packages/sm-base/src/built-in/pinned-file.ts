/** How a machine that comes with Gaios gives its one file to a checkpoint, without first making a copy of its own. */

export interface PinnedFile {
  /** Its name in the checkpoint. */
  readonly path: string;
  readonly instanceId: number;
  /** Creates the file at this path by sharing its blocks. Resolves with false, and leaves no file, if that is impossible. */
  cloneTo(path: string): Promise<boolean>;
  /** A piece is valid until the next one is requested. */
  readonly pieces: AsyncIterable<Uint8Array>;
}

/** The key of a machine's method `(groupIdx) => PinnedFile | undefined`, which takes the place of `getCheckpointState`. */
export const PINNED_FILE: unique symbol = Symbol.for('gaios.pinnedFile');

export const pinnedFileOf = (machine: object, groupIdx: number): PinnedFile | undefined =>
  (machine as { [PINNED_FILE]?: (groupIdx: number) => PinnedFile | undefined })[PINNED_FILE]?.(groupIdx);
