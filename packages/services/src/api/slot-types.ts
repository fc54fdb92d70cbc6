/** The options and results of the calls that move slots (docs/reference/slots.md). */

import type { CallOptions, SlotConflict } from '@gaios/engine/internal';

export interface MoveOptions extends CallOptions {
  /** How long the writes to a slot may wait for its copy, ms. After that, the slot stays where it was. Default 5000. */
  readonly pauseMs?: number | undefined;
  /** Limits the copying. While writes wait for a copy, it runs at full speed, and the call waits afterwards. Default: no limit. */
  readonly maxBytesPerSecond?: number | undefined;
  /**
   * Called when the call waits, although it copies nothing. `rate`: the slots have moved faster than `maxBytesPerSecond` allows, and
   * the call waits for `waitMs`. `moves`: a spread waits for earlier moves of these slots, and repeats this until they have ended.
   */
  readonly onWait?:
    | ((wait: {
        readonly reason: 'rate' | 'moves';
        readonly slots: readonly number[];
        readonly waitMs?: number;
      }) => void)
    | undefined;
}

export interface SlotMove {
  readonly slot: number;
  readonly from: number;
  readonly to: number;
}

/** A slot that a spread has left where it is. */
export interface LeftSlot {
  readonly slot: number;
  readonly groupIdx: number;
  /** The size of its pages. It is 0 while a node runs Gaios 0.12.0. */
  readonly bytes: number;
  /** `pause`: its writes have waited for `pauseMs`, and its copy was not done. `pinned`: `moveSlot` has put it there. */
  readonly reason: 'pause' | 'pinned';
}

/** `timeoutMs` limits each step, and not the whole call. `maxBytesPerSecond` limits all moves together. */
export interface SpreadOptions extends MoveOptions {
  /** How many slots move at a time, from 1 to 64. Default 4. */
  readonly concurrency?: number | undefined;
  /** Only return the moves, and change nothing. */
  readonly dryRun?: boolean | undefined;
  /** Lets it also move the slots that `moveSlot` has put into their groups. */
  readonly ignorePins?: boolean | undefined;
  /** Called while it measures the sizes of the slots, which comes before the first move. */
  readonly onMeasure?:
    ((progress: { readonly measured: number; readonly total: number }) => void) | undefined;
  /** Called for each slot that it leaves where it is. */
  readonly onLeft?: ((slot: LeftSlot) => void) | undefined;
  /** Called after each move. `total` changes when other slots move in the place of one that was left. */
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
