/**
 * The interface through which a node hashes the state of a built-in state machine, to compare it with other replicas
 * (packages/engine/README.md, "Comparing replicas"). Unlike `stateHash`, these hashes leave out the data that may
 * legitimately differ after an upgrade, and the node can pace their work.
 */

import type { Slices } from './slices.ts';

/**
 * A hash computation in steps. Each step yields the work that it has done, in units of about 0.1 µs, and the generator
 * finally returns the hash. The caller may abandon it at any step.
 */
export type Hashing = Generator<number, string, void>;

export interface Contents {
  /** The number of migrations that a database has had. Hashes are compared only between equal versions. */
  readonly schemaVersion?: number;
  /** Hashes the present state, which must not change meanwhile. */
  present(): Hashing;
  /**
   * Computes the same hash as `present`, while operations go on. If the machine cannot allow operations meanwhile, it
   * blocks the group itself.
   */
  readonly inBackground?: (slices: Slices) => string | Promise<string>;
  /**
   * Hashes the state in the machine's folder of a checkpoint. It is absent if that would require a second copy of the
   * state in memory.
   */
  readonly inCheckpoint?: (directory: string) => Hashing;
  /** Hashes the data that `inCheckpoint` leaves out, so that damage to that data is noticed, too. */
  readonly restInCheckpoint?: (directory: string) => Hashing;
  /** Whether a snapshot contains a string that looks as if Gaios 0.7.0 or earlier had written it wrongly. */
  readonly hasShortWrite?: (snapshot: Iterable<Uint8Array>, slices: Slices) => Promise<boolean>;
}

/**
 * The key of a machine's method `(groupIdx) => Contents`. It uses `Symbol.for`, so that it also works for machines
 * built with another copy of Gaios.
 */
export const CONTENTS: unique symbol = Symbol.for('gaios.contents');

export const contentsOf = (machine: object, groupIdx: number): Contents | undefined =>
  (machine as { [CONTENTS]?: (groupIdx: number) => Contents })[CONTENTS]?.(groupIdx);
