/** How a `Machine` that is not strict carries the state forward: from an older snapshot, and into a strict class. */

import { decodeState, encodeState } from '@gaios/codec';
import { GaiosError, printable } from '@gaios/sm-base';
import type { SnapshotContents } from '../snapshot.ts';
import { invalid } from '@gaios/handles/internal';
import { versionOf } from '../../replica/members.ts';
import { copyState } from '../../transaction/state-transaction.ts';

/** The static members of its class. */
export interface Versioned {
  readonly name: string;
  readonly version?: unknown;
  readonly migrate?: (state: unknown, fromVersion: number) => unknown;
}

/** @throws GaiosError INVALID_ARGUMENT */
export const legacyVersionOf = (machineClass: Versioned): number => {
  const { name, migrate } = machineClass;
  const version = versionOf(machineClass);
  if (version !== 1 && typeof migrate !== 'function')
    throw invalid(`${printable(name)} has a version above 1, and needs \`static migrate\``);
  return version;
};

/** @throws GaiosError MACHINE_VERSION_NEWER, INVALID_ARGUMENT, and what `migrate` throws */
export const migratedState = (machineClass: Versioned, { version, state }: SnapshotContents): unknown => {
  const { name } = machineClass;
  const own = legacyVersionOf(machineClass);
  if (version === own) return state;
  if (version > own) {
    const detail = `the snapshot is of version ${version} of ${printable(name)}, and this node runs version ${own}`;
    throw new GaiosError('MACHINE_VERSION_NEWER', detail);
  }
  const migrated = machineClass.migrate?.(state, version);
  if (migrated !== undefined && !(migrated instanceof Promise)) return migrated;
  throw invalid(`${printable(name)}.migrate must return the new state`);
};

/**
 * A replica that has loaded a snapshot of 0.2.0 has a `Uint8Array` where others have a `Buffer`, so all get the former. A
 * state with a `Date` has no snapshots, and is copied as it is.
 */
export const copyOfLegacyState = (state: unknown): unknown => {
  try {
    return decodeState(encodeState(state));
  } catch (error) {
    if (!(error instanceof GaiosError)) throw error;
    return copyState(state);
  }
};
