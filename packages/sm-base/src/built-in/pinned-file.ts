/** Lets a built-in state machine give its single file to a checkpoint, without first making a copy of that file. */

export interface PinnedFile {
  /** The name of the file in the checkpoint. */
  readonly path: string;
  readonly instanceId: number;
  /**
   * Clones the file to this path by sharing its blocks (a reflink). Resolves with false, and leaves no file, if that is
   * impossible.
   */
  cloneTo(path: string): Promise<boolean>;
  /** The contents of the file. Each piece is valid only until the next piece is requested. */
  readonly pieces: AsyncIterable<Uint8Array>;
}

/** The key of a machine's method `(groupIdx) => PinnedFile | undefined`, which takes the place of `getCheckpointState`. */
export const PINNED_FILE: unique symbol = Symbol.for('gaios.pinnedFile');

export const pinnedFileOf = (machine: object, groupIdx: number): PinnedFile | undefined =>
  (machine as { [PINNED_FILE]?: (groupIdx: number) => PinnedFile | undefined })[PINNED_FILE]?.(groupIdx);
