/**
 * Options for opening the SQLite file. They have a file of their own because they are part of the public types, which
 * must not depend on the separate types package of better-sqlite3.
 */

/** `full` and `extra` sync the journal at every commit (journal/sync.ts). `off` never syncs: for tests only. */
export type Synchronous = 'full' | 'extra' | 'off';

export interface DatabaseOptions {
  readonly synchronous: Synchronous;
  /** Page size of a new file, bytes; a power of two from 512. */
  readonly pageBytes: number;
  /** No file may grow beyond this, bytes. For tests of a full disk. */
  readonly fileBytesMax: number | undefined;
}
