/** Executes a `purge` entry (docs/internals/machines.md, "Purges"). The rules are the same for all classes. */

import type { Slices } from '@gaios/sm-base';
import type { PurgeEntry } from '../protocol/entry-kinds.ts';
import { dropEvents } from './feed.ts';
import type { Operation, Rules } from './rules.ts';
import { eraseSessions } from './sessions.ts';

/** The files of one group. Either method removes all that is left of the data that were deleted before its call. */
export interface PurgedFiles {
  /** Operations may go on meanwhile. */
  overwrite(slices: Slices): Promise<void>;
  /** Also returns free space to the file system. Nothing may be executed until it settles. */
  shrink(slices: Slices): Promise<void>;
  /** Whether `shrink` would free much, and take only a moment. */
  readonly shrinksQuickly: boolean;
}

/** What a purge does beyond the store, for a machine that keeps its state in files. */
export interface PurgeOfFiles {
  /** Called within the last entry of a purge. */
  readonly inEntry: () => void;
  readonly of: (groupIdx: number) => PurgedFiles;
  /** The paths of the states that were set aside, in all groups. */
  readonly setAside: () => readonly string[];
}

/** Returns whether the purge is complete. Otherwise it needs another entry. */
export const purge = (
  rules: Rules,
  operation: Operation,
  { ageMs, events }: PurgeEntry,
  files?: PurgeOfFiles,
): boolean => {
  const { store, header } = operation;
  const beforeMs = ageMs === 0 ? Infinity : header.nowMs - ageMs;
  header.isPurged = true;
  if (rules.eraseAnswers?.(store, header, beforeMs) === false) return false;
  eraseSessions(store, header, beforeMs);
  dropEvents(store, header, events);
  files?.inEntry();
  return true;
};
