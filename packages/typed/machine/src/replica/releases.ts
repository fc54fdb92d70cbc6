/**
 * What a machine knows of releases (docs/internals/machines.md, "Releases"). A `switch` entry carries the code, and the
 * store keeps it. So whoever has a state or a log also has the code that it needs.
 */

import type { Store, Table } from './store.ts';

export type ReleasedClass = new (...options: never[]) => object;

/** The code of a release, loaded into this process. */
export interface Release {
  readonly hash: string;
  /** As a `switch` entry carries it. */
  readonly bytes: Uint8Array;
  /** The API level for which it was built. Default: that of this process. */
  readonly level?: number;
  /** The strict classes that it exports, by smId. */
  readonly classes: ReadonlyMap<number, ReleasedClass>;
}

/** Must not run bytes that do not match the hash. If it throws, the replica stalls. */
export type LoadRelease = (bytes: Uint8Array, hash: string) => Release;

export interface TrialOptions {
  readonly nowMs: number;
  /** Leaves out the work that grows with the data. */
  readonly skipsMigrations?: boolean;
  /** Called when the migrations have passed, before they are undone. */
  readonly migrated?: () => void;
}

/** A switch that has changed nothing. The reason is not stored, since messages differ between builds. */
export interface VoidSwitch {
  readonly to: number;
  readonly hash: string;
  readonly instanceId: number;
  readonly atMs: number;
}

interface Rows {
  /** The release in force, as its entry carried it. */
  readonly code: Uint8Array;
  /** The migrations that have run. It never shrinks. */
  readonly migrations: readonly string[];
  /** The last switch, if it was void. */
  readonly void: VoidSwitch;
}

interface ReleaseRows extends Pick<Table<unknown>, 'delete'> {
  get<Key extends keyof Rows>(key: Key): Rows[Key] | undefined;
  put<Key extends keyof Rows>(key: Key, row: Rows[Key]): void;
}

/** Only a machine whose header has `strict` has them. */
export const releaseRows = (store: Store): ReleaseRows => store.table('release') as ReleaseRows;

/** By length, which tells most releases apart. */
const codes = new Map<number, WeakRef<Uint8Array>>();

/** The bytes for the row `code`: equal ones that another group already has in memory, or else these. */
export const sharedCode = (bytes: Uint8Array): Uint8Array => {
  const known = codes.get(bytes.length)?.deref();
  if (known?.constructor === bytes.constructor && Buffer.compare(known, bytes) === 0) return known;
  for (const [length, code] of codes) if (code.deref() === undefined) codes.delete(length);
  codes.set(bytes.length, new WeakRef(bytes));
  return bytes;
};
