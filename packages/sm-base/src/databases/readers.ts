/** What passes between a node, a machine whose state is a file, and a reader (packages/typed/serving/README.md, "Readers"). */

/** The key of the method by which a machine hands out its `SharedFile`. Registered, as `REPLICA` is. */
export const SHARED_FILE: unique symbol = Symbol.for('gaios.sharedFile');

/** The committed state of a machine in one group, as other processes can read it. */
export interface SharedFile {
  /** Plain data, by which a reader opens the file. */
  readonly source: unknown;
  /** The machine has another file now, or none. That may hold an earlier state, so a read needs a new read index. */
  readonly isReplaced: boolean;
  /**
   * Admits a reader, or returns undefined if it has to wait. Call the result once the reader has closed the file or has
   * died. `evict` asks for the reader to be killed.
   */
  enter(evict: () => void): (() => void) | undefined;
  /** Call this with the facts of each error of a reader. They may show that the file is damaged. */
  failed(facts: Readonly<Record<string, unknown>>): void;
}

/** The key of the method by which a node says that it has readers. */
export const ALLOW_READERS: unique symbol = Symbol.for('gaios.allowReaders');

/** Call this before the machine opens its database. A machine of a release needs no such call. */
export const allowReaders = (machine: object): void =>
  (machine as { [ALLOW_READERS]?: () => void })[ALLOW_READERS]?.();

/** The database file that a machine shares with readers, or undefined if it has none. */
export const sharedFileOf = (machine: object, groupIdx: number): SharedFile | undefined =>
  (machine as { [SHARED_FILE]?: (groupIdx: number) => SharedFile | undefined })[SHARED_FILE]?.(groupIdx);

export type SqlValue = null | number | bigint | string | Uint8Array;

/** An operator's query, which a reader runs. */
export interface SqlQuery {
  readonly sql: string;
  readonly parameters: readonly SqlValue[];
  readonly rowsMax: number;
  readonly bytesMax: number;
}

export interface SqlResult {
  /** Two columns may have the same name. */
  readonly columns: readonly string[];
  /** An integer is a bigint only if a number cannot hold it. */
  readonly rows: readonly (readonly SqlValue[])[];
  /** A limit has cut off further rows. */
  readonly hasMore: boolean;
}
