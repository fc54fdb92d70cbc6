/** Measures the free space on a volume, in the same way for all packages (docs/recovery.md, "A disk fills up"). */

import type { ExecuteContext } from '../state-machine.ts';

/** The answer of `statfs`. Older versions of Node.js leave out `frsize`. */
export interface VolumeStats {
  readonly bsize: number;
  readonly frsize?: number;
  readonly blocks: number;
  readonly bavail: number;
  readonly files: number;
  readonly ffree: number;
}

/** The size and free space of a volume. A field is Infinity if the file system does not report it. */
export interface Room {
  readonly totalBytes: number;
  /** The free bytes, not counting the blocks that are reserved for root. */
  readonly freeBytes: number;
  readonly freeInodes: number;
}

/**
 * The fewest free inodes that a node needs. With fewer, a database may fail to open, or the log may fail to create its
 * next file.
 */
export const INODES_MIN = 8;

/**
 * Converts the answer of `statfs` into bytes. The block size is `frsize` where that is reported. `bsize` is only the
 * best size for a transfer, which on virtiofs is 256 times as large.
 */
export const roomOf = ({ bsize, frsize, blocks, bavail, files, ffree }: VolumeStats): Room => {
  const blockBytes = frsize || bsize;
  return {
    totalBytes: blocks === 0 ? Infinity : blocks * blockBytes,
    freeBytes: blocks === 0 ? Infinity : bavail * blockBytes,
    freeInodes: files === 0 ? Infinity : ffree,
  };
};

/** The files in which a machine that comes with Gaios keeps its state. */
export interface StateFiles {
  readonly directory: string;
  /** Tells the machine whether the node's disk is full. While it is, each commit must take as little room as it can. */
  setFull?(isFull: boolean): void;
  /**
   * Executes an operation as a trial and undoes it. Returns the bytes of disk space that it needed, or Infinity if it
   * did not fit. Call this only between two operations.
   *
   * @throws GaiosError if the files are in use, or cannot be read
   */
  bytesToExecute?(value: Uint8Array, context: ExecuteContext): number;
}

/**
 * The key of a machine's method `(groupIdx) => StateFiles`. It uses `Symbol.for`, so that it also works for machines
 * built with another copy of Gaios.
 */
export const STATE_FILES: unique symbol = Symbol.for('gaios.stateFiles');

export const stateFilesOf = (machine: object, groupIdx: number): StateFiles | undefined =>
  (machine as { [STATE_FILES]?: (groupIdx: number) => StateFiles })[STATE_FILES]?.(groupIdx);
