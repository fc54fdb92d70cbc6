/**
 * The tables. Each opening compares them with the stored schema word for word. A difference means damage or another
 * version.
 *
 * Commits go to the journal first (journal/journal.ts), and then unchanged into segments (journal/segments.ts). The
 * tables record the result: the latest meta of each group, and where the values of its log are. An extent is a run of
 * records in one segment that were accepted at one ballot. Its key is one integer with 16 bits for the group and 47 for
 * the extent's number. SQLite computes it as `groupIdx << 47 | number`, so that no 64-bit integer crosses into
 * JavaScript. If two extents of a group contain the same instance, the one with the higher number is valid.
 *
 * SQLite's pages have no checksums, so every row has its own. That is not enough: a flipped pointer inside the B-tree,
 * or a disk that skips the write of a page, can make whole rows vanish or bring back older ones without an error. So
 * each group records the number of its extents and the combined checksum of these. The row of `journal` does the same
 * for the segments, and has a combined checksum of all rows in the other tables.
 */

import type { GroupMeta } from '@gaios/sm-base';

/** `Gaio` as PRAGMA application_id, which identifies the file to tools such as `file`. */
export const applicationId = 0x4761696f;

export const instanceMax = 2 ** 47 - 1;
export const groupMax = 65_535;

/** The tables and their indices, in the order in which they are created. */
export const tables: Readonly<Record<string, string>> = {
  store: `CREATE TABLE store (
  id INTEGER PRIMARY KEY,
  format INTEGER NOT NULL,
  nodeId INTEGER NOT NULL,
  storageId TEXT NOT NULL,
  boot INTEGER NOT NULL,
  groupCount INTEGER NOT NULL,
  lastCommit INTEGER NOT NULL,
  checksum INTEGER NOT NULL
) STRICT`,
  groups: `CREATE TABLE groups (
  groupIdx INTEGER PRIMARY KEY,
  hasMeta INTEGER NOT NULL,
  promised INTEGER NOT NULL,
  promisedTo TEXT NOT NULL,
  chosenUpTo INTEGER NOT NULL,
  chainChecksum INTEGER NOT NULL,
  minChosen INTEGER NOT NULL,
  configuration BLOB NOT NULL,
  extentCount INTEGER NOT NULL,
  extentsSum INTEGER NOT NULL,
  nextExtent INTEGER NOT NULL,
  lastCommit INTEGER NOT NULL,
  checksum INTEGER NOT NULL
) STRICT`,
  extents: `CREATE TABLE extents (
  key INTEGER PRIMARY KEY,
  segment INTEGER NOT NULL,
  ballot INTEGER NOT NULL,
  chosen INTEGER NOT NULL,
  firstInstanceId INTEGER NOT NULL,
  lastInstanceId INTEGER NOT NULL,
  neededBytes INTEGER NOT NULL,
  placesChecksum INTEGER NOT NULL,
  checksum INTEGER NOT NULL,
  places BLOB NOT NULL
) STRICT`,
  extentsOfSegment: 'CREATE INDEX extentsOfSegment ON extents (segment)',
  segments: `CREATE TABLE segments (
  segment INTEGER PRIMARY KEY,
  bytes INTEGER NOT NULL,
  extentCount INTEGER NOT NULL,
  neededBytes INTEGER NOT NULL,
  checksum INTEGER NOT NULL
) STRICT`,
  node: `CREATE TABLE node (
  id INTEGER PRIMARY KEY,
  record BLOB NOT NULL,
  lastCommit INTEGER NOT NULL,
  checksum INTEGER NOT NULL
) STRICT`,
  journal: `CREATE TABLE journal (
  id INTEGER PRIMARY KEY,
  salt TEXT NOT NULL,
  foldedCommit INTEGER NOT NULL,
  nextSegment INTEGER NOT NULL,
  nextPosition INTEGER NOT NULL,
  segmentCount INTEGER NOT NULL,
  segmentsSum INTEGER NOT NULL,
  rowsSum INTEGER NOT NULL,
  checksum INTEGER NOT NULL
) STRICT`,
};

/** The one row of `node`, which always exists: what the node stores besides its groups. */
export interface NodeRow {
  readonly record: Uint8Array;
  readonly lastCommit: number;
}

/** The one row of `journal`: where the tables end and the journal's files (journal/journal.ts) continue. */
export interface JournalRow {
  /** In hex. Empty if no opening has used the journal yet. */
  readonly salt: string;
  /** All commits up to this one are in the tables. */
  readonly foldedCommit: number;
  /** Later commits may also be in segments, from this position on. */
  readonly nextSegment: number;
  readonly nextPosition: number;
  /** Number of rows in `segments`, and the XOR of their checksums. */
  readonly segmentCount: number;
  readonly segmentsSum: number;
  /** The XOR of the checksums of all rows in `store`, `groups` and `node`. */
  readonly rowsSum: number;
}

/** The one row of `store`. */
export interface StoreRow {
  readonly format: number;
  readonly nodeId: number;
  readonly storageId: string;
  readonly boot: number;
  /** Number of rows in `groups`. */
  readonly groupCount: number;
  /** Number of the commit that wrote this row. Commits are counted over the life of the store. */
  readonly lastCommit: number;
}

/** A row of `groups`: the port's meta, and the store's own data about the group. */
export interface GroupRow {
  readonly groupIdx: number;
  /** Absent if only records were written so far. */
  readonly meta: GroupMeta | undefined;
  /** Number of the group's rows in `extents`, and the XOR of their checksums. */
  readonly extentCount: number;
  readonly extentsSum: number;
  /** Number of the next extent. Numbers are never reused. */
  readonly nextExtent: number;
  /** All writes to this group up to this commit are in the tables. */
  readonly lastCommit: number;
}

/** A row of `extents`, without its value pointers (`places`). */
export interface ExtentHead {
  readonly groupIdx: number;
  readonly number: number;
  readonly segment: number;
  readonly ballot: number;
  /** Learned as chosen, see `LogRecord`. */
  readonly chosen: boolean;
  readonly firstInstanceId: number;
  readonly lastInstanceId: number;
  /** See value-pointers.ts. */
  readonly neededBytes: number;
  readonly placesChecksum: number;
  /** Checksum of all other fields. */
  readonly checksum: number;
}

/** A row of `segments`. */
export interface SegmentRow {
  readonly segment: number;
  /** How far the segment is written. */
  readonly bytes: number;
  /** Number of extents with values in this segment. At 0, the file is no longer needed. */
  readonly extentCount: number;
  /** About how many bytes of the segment these extents need. */
  readonly neededBytes: number;
}
