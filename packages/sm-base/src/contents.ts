/**
 * How a node compares the state of the machines that come with Gaios (packages/engine/README.md, "Comparing
 * replicas"). Unlike `stateHash`, it leaves out what may rightly differ after an upgrade, and its work can be limited.
 */

import type { Slices } from './slices.ts';

/** Yields the work done since its last step, in units of about 0.1 µs, and returns the hash. It may be abandoned. */
export type Hashing = Generator<number, string, void>;

export interface Contents {
  /** The number of migrations that a database has had. Hashes are compared only between equal versions. */
  readonly schemaVersion?: number;
  /** Hashes the present state, which must not change meanwhile. */
  present(): Hashing;
  /** The same hash as `present`, while operations go on. If they must not, it blocks the group. */
  readonly inBackground?: (slices: Slices) => string | Promise<string>;
  /** Hashes the state in the machine's folder of a checkpoint. Absent if that would take a second copy in memory. */
  readonly inCheckpoint?: (directory: string) => Hashing;
  /** Hashes what `inCheckpoint` leaves out, so that damage to it is noticed. */
  readonly restInCheckpoint?: (directory: string) => Hashing;
  /** Whether a snapshot has a text that looks as if Gaios 0.7.0 or earlier had written it wrongly. */
  readonly hasShortWrite?: (snapshot: Iterable<Uint8Array>, slices: Slices) => Promise<boolean>;
}

/** The key of a machine's method `(groupIdx) => Contents`. Registered, for machines of another copy of Gaios. */
export const CONTENTS: unique symbol = Symbol.for('gaios.contents');

export const contentsOf = (machine: object, groupIdx: number): Contents | undefined =>
  (machine as { [CONTENTS]?: (groupIdx: number) => Contents })[CONTENTS]?.(groupIdx);
