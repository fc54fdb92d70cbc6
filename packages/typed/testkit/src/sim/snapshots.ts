/** Checks that commands which run during a snapshot of a strict machine do not change its bytes. */

import { GaiosError, type Slices, type Snapshot, type SnapshotStateMachine } from '@gaios/sm-base';
import type { Watcher } from '@gaios/testkit-base/internal';
import { SimViolation } from '@gaios/testkit-base/util/internal';

/** It pauses after every step, so that even a small state is read only when the simulated disk asks for it. */
export const checkedSnapshot = (
  machine: SnapshotStateMachine,
  groupIdx: number,
  slices: Slices,
  watcher: Pick<Watcher, 'fail'>,
): Snapshot => {
  const atRest = machine.beginSnapshot(groupIdx);
  const snapshot = machine.beginSnapshot(groupIdx, {
    ...slices,
    pause: () => slices.pause() ?? Promise.resolve(),
  });
  const differs = (): void =>
    watcher.fail(
      new SimViolation(
        'snapshot',
        `a snapshot of ${machine.constructor.name} has changes that were made after it began`,
      ),
    );
  async function* bytes(): AsyncGenerator<Uint8Array> {
    try {
      const found = await allOf(snapshot);
      if (!found.equals(await allOf(atRest))) differs();
      yield found;
    } catch (error) {
      if (error instanceof GaiosError && error.code === 'NOT_ENCODABLE') differs();
      throw error;
    }
  }
  return { ...snapshot, bytes: bytes() };
};

const allOf = async ({ bytes }: Snapshot): Promise<Buffer> => {
  const pieces: Uint8Array[] = [];
  for await (const piece of bytes) pieces.push(piece);
  return Buffer.concat(pieces);
};
