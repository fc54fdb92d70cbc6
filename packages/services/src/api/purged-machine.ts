import type { TimeLeft } from '@gaios/engine/internal';

/** The part that one typed machine of one group has in a purge (packages/operations/README.md, "Purges"). */
export interface PurgedMachine {
  readonly smId: number;
  /** Counts the progress of `purgeFiles`. */
  readonly steps: number;
  /** The paths of the machine's states that were set aside. */
  readonly setAside: readonly string[];
  /** Returns the number of the last event that is at least this old. Call it after a read barrier. */
  lastEvent(ageMs: number): number;
  /** Whether a watcher may still want an event up to this number, or an effect or a message is pending. */
  needsGrace(lastEvent: number): boolean;
  /** Tells the receivers of the machine's messages that they may forget the outcomes. */
  confirmOutcomes(left: TimeLeft): Promise<void>;
  /** Writes the entries of the purge. Rejects with NOT_DEPLOYED, and as a proposal does. */
  erase(wanted: { ageMs: number; events: number }, left: TimeLeft): Promise<void>;
  /** Removes what is left of deleted data from the machine's files. Rejects with UNAVAILABLE, and errors of the disk. */
  purgeFiles(mustShrink: boolean): Promise<void>;
}
