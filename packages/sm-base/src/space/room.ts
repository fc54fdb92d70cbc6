/** The room on a volume, as all packages measure it (docs/recovery.md, "A disk fills up"). */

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

/** A number is Infinity if the file system does not report it. */
export interface Room {
  readonly totalBytes: number;
  /** Without the blocks that are reserved for root. */
  readonly freeBytes: number;
  readonly freeInodes: number;
}

/** With fewer free inodes, a database may fail to open, or the log to get its next file. */
export const INODES_MIN = 8;

/** Blocks are counted in `frsize`. `bsize` is the best size for a transfer, which on virtiofs is 256 times as large. */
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
  /** Says whether the node is full. Meanwhile, each commit must take as little room as it can. */
  setFull?(isFull: boolean): void;
  /**
   * Executes an operation and undoes it. Returns the room that it has needed, or Infinity if it did not fit. Call it
   * between two operations. @throws GaiosError if the files are in use, or cannot be read
   */
  bytesToExecute?(value: Uint8Array, context: ExecuteContext): number;
}

/** The key of a machine's method `(groupIdx) => StateFiles`. Registered, for machines of another copy of Gaios. */
export const STATE_FILES: unique symbol = Symbol.for('gaios.stateFiles');

export const stateFilesOf = (machine: object, groupIdx: number): StateFiles | undefined =>
  (machine as { [STATE_FILES]?: (groupIdx: number) => StateFiles })[STATE_FILES]?.(groupIdx);
