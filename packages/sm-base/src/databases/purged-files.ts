import type { Slices } from '../slices.ts';

/** The files of one group. Either method removes all that is left of the data that were deleted before its call. */
export interface PurgedFiles {
  /** Overwrites deleted data. Operations may go on meanwhile. */
  overwrite(slices: Slices): Promise<void>;
  /** Removes deleted data, and also returns free space to the file system. Nothing may be executed until it settles. */
  shrink(slices: Slices): Promise<void>;
  /** Whether `shrink` would free much, and take only a moment. */
  readonly shrinksQuickly: boolean;
}
