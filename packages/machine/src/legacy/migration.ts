/** How a `Machine` that is not strict carries the state of an older snapshot forward. */

import { GaiosError, printable } from '@gaios/sm-base';
import type { SnapshotContents } from '../memory/snapshot.ts';

/** The static members of its class. */
export interface Versioned {
  readonly name: string;
  readonly version?: unknown;
  readonly migrate?: (state: unknown, fromVersion: number) => unknown;
}

/** @throws GaiosError INVALID_ARGUMENT */
export const versionOf = ({ name, version = 1, migrate }: Versioned): number => {
  if (!Number.isSafeInteger(version) || (version as number) < 1)
    throw new GaiosError('INVALID_ARGUMENT', `${printable(name)}.version must be a positive integer`);
  if (version !== 1 && typeof migrate !== 'function')
    throw new GaiosError(
      'INVALID_ARGUMENT',
      `${printable(name)} has a version above 1, and needs \`static migrate\``,
    );
  return version as number;
};

/** @throws GaiosError MACHINE_VERSION_NEWER, INVALID_ARGUMENT, and what `migrate` throws */
export const migratedState = (machineClass: Versioned, { version, state }: SnapshotContents): unknown => {
  const { name } = machineClass;
  const own = versionOf(machineClass);
  if (version === own) return state;
  if (version > own) {
    const detail = `the snapshot is of version ${version} of ${printable(name)}, and this node runs version ${own}`;
    throw new GaiosError('MACHINE_VERSION_NEWER', detail);
  }
  const migrated = machineClass.migrate?.(state, version);
  if (migrated !== undefined && !(migrated instanceof Promise)) return migrated;
  throw new GaiosError('INVALID_ARGUMENT', `${printable(name)}.migrate must return the new state`);
};
