/** Keeps a small snapshot in memory, and loads it again. The caller keeps the group from executing meanwhile. */

import { checkPiece, checkSnapshot, loadSnapshot } from '@gaios/checkpoint/internal';
import {
  GaiosError,
  type Clock,
  type Slices,
  type SnapshotStateMachine,
  type StateContext,
} from '@gaios/sm-base';
import { limited } from './with-timeout.ts';

export const SNAPSHOT_BYTES_MAX = 16 * 1024 * 1024;

export interface SnapshotInMemory {
  readonly groupIdx: number;
  readonly pieces: readonly Uint8Array[];
  readonly at: StateContext;
}

interface Reading {
  readonly groupIdx: number;
  readonly at: StateContext;
  /**
   * The `Slices` for the machine. The caller ends their `SlicedWork` afterwards, which aborts a snapshot that is still
   * being read.
   */
  readonly slices: Slices;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly bytesMax?: number;
}

/**
 * Reads a machine's snapshot into memory. Rejects with what the machine throws, and if the snapshot is too large or
 * takes too long.
 */
export const readSnapshot = async (
  machine: SnapshotStateMachine,
  { groupIdx, at, slices, clock, timeoutMs, bytesMax = SNAPSHOT_BYTES_MAX }: Reading,
): Promise<SnapshotInMemory> => {
  const snapshot = checkSnapshot(machine.beginSnapshot(groupIdx, slices, at));
  let isGivenUp = false;
  const read = async (): Promise<Uint8Array[]> => {
    const pieces: Uint8Array[] = [];
    let size = 0;
    for await (const piece of snapshot.bytes) {
      if (isGivenUp) throw new GaiosError('ABORTED');
      if ((size += checkPiece(piece).length) > bytesMax) throw new Error('its snapshot is too large');
      pieces.push(new Uint8Array(piece));
    }
    return pieces;
  };
  try {
    const pieces = await limited(clock, read(), { timeoutMs, facts: { groupIdx, smId: machine.smId } });
    return { groupIdx, pieces, at };
  } catch (error) {
    isGivenUp = true;
    // Abort the snapshot, and ignore any error from that, since the first error is the one to report.
    Promise.resolve()
      .then(() => snapshot.abort())
      .catch(() => {});
    throw error;
  }
};

/**
 * Loads a snapshot from memory back into its machine. `instanceId` is the instance at which the snapshot was taken.
 * Rejects as `loadSnapshot` does.
 */
export const loadAgain = (
  machine: SnapshotStateMachine,
  { groupIdx, pieces, at }: SnapshotInMemory,
  instanceId: number,
  slices: Slices,
): Promise<void> => {
  const size = pieces.reduce((sum, { length }) => sum + length, 0);
  const copies = pieces.map((piece) => piece.slice());
  return loadSnapshot(machine, copies, { groupIdx, instanceId, size, slices, at });
};
