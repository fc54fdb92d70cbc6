/** The options and results of the calls that move slots (docs/reference/slots.md). */

import type { CallOptions, SlotConflict } from '@gaios/engine/internal';

export interface MoveOptions extends CallOptions {
  /** How long the writes to a slot may wait for its copy, ms. After that, the slot stays where it was. Default 5000. */
  readonly pauseMs?: number | undefined;
  /** Limits the copying. While writes wait for a copy, it runs at full speed, and the call waits afterwards. Default: no limit. */
  readonly maxBytesPerSecond?: number | undefined;
}

export interface SlotMove {
  readonly slot: number;
  readonly from: number;
  readonly to: number;
}

/** `timeoutMs` limits each move, and not the whole call. */
export interface SpreadOptions extends MoveOptions {
  /** How many slots move at a time, from 1 to 64. Default 4. */
  readonly concurrency?: number | undefined;
  /** Only return the moves, and change nothing. */
  readonly dryRun?: boolean | undefined;
  /** Called after each move. */
  readonly onProgress?:
    ((progress: SlotMove & { readonly moved: number; readonly total: number }) => void) | undefined;
}

/** Where the slots of a machine are. */
export interface SlotReport {
  readonly smId: number;
  /** The class's `static groups`, for `slotOfKey`. */
  readonly staticGroups: number;
  readonly groups: readonly {
    readonly groupIdx: number;
    /** The slots that it owns. */
    readonly slots: readonly number[];
    /** The operations that it executes for this machine, measured for a second. Absent if its replica has changed meanwhile. */
    readonly writesPerSecond?: number;
  }[];
  /** The copies that are under way. */
  readonly moves: readonly SlotMove[];
  /** Empty, except after a repair or a partial restore. */
  readonly conflicts: readonly SlotConflict[];
}
