/** The types of purges that users see (docs/erasure.md). */

/** The options of `node.purge`. */
export interface PurgeOptions {
  /** Log entries, events and replies that are newer than this stay, in ms. Default 0: none of them stays. */
  readonly olderThanMs?: number | undefined;
  /**
   * Rebuilds every SQLite database without its free pages, while its group pauses. Default false: only a database that is
   * at least half empty and has at most 32 MiB of data is rebuilt.
   */
  readonly shrink?: boolean | undefined;
  /** The time limit of the whole purge, in ms. Default: a step fails after ten minutes without progress. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface PurgeSchedule {
  /** Log entries, events and replies that are newer than this stay, in ms. */
  readonly olderThanMs: number;
  /** The time between two purges, in ms. Default: a day. */
  readonly everyMs?: number | undefined;
}

export interface PurgeResult {
  /** All members of the cluster. Each has purged its disk. */
  readonly nodeIds: readonly number[];
  /**
   * Files and folders that the purge has left alone, although they may belong to a group that has ended. Gaios cannot tell
   * whether a state machine uses them. Absent if there are none.
   */
  readonly unpurged?: readonly { readonly nodeId: number; readonly path: string }[];
  /** The oldest backup at the destination of the option `backups`. A purge changes no backup. */
  readonly oldestBackup?: { readonly to: string; readonly atMs: number; readonly ageMs: number };
  /**
   * Until when the scheduled backups and the log archive still have the purged data, in ms since 1970. It is deleted
   * once the backup that is due then is complete, provided that no backup fails meanwhile. Absent if the destination has
   * backups from before a restore or a repair, which never expire.
   */
  readonly backupsExpireMs?: number;
}
