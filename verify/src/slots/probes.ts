/** Fixed schedules for the epochs of slots. A random run seldom keeps a copy of a value under way for a whole move. */

import { GaiosError, type ExecuteContext } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { violated } from '@gaios/testkit/internal';
import { encode, GROUPS, KEYS, Lists, LISTS } from './lists.ts';

/** It is in slot 0, which begins in group 0. */
const KEY = KEYS[0]!;
const IMPORT_MS = 300;

/** `move` ends with the slot in its first group again. Then the first epoch is over, and the second group does not own the slot. */
const checkOldPlaces = async (move: (cluster: TestCluster) => Promise<unknown>): Promise<void> => {
  class SlowImports extends Lists {
    override execute(value: Uint8Array, context: ExecuteContext): string | Promise<string> {
      const result = super.execute(value, context);
      if (context.move !== 'import') return result;
      return new Promise((resolve) => void cluster.clock.setTimer(IMPORT_MS, () => resolve(result)));
    }
  }
  const cluster: TestCluster = await TestCluster.start({
    voters: 1,
    groupCount: GROUPS,
    stateMachines: () => [new SlowImports()],
  });
  const propose = (groupIdx: number, epoch: number): Promise<unknown> =>
    cluster.complete(
      cluster.node(1).propose(groupIdx, encode(KEY, 'id'), LISTS, { place: { slot: 0, epoch } }),
    );
  const isRefused = (groupIdx: number, epoch: number): Promise<boolean> =>
    propose(groupIdx, epoch).then(
      () => false,
      (error: unknown) => error instanceof GaiosError && error.code === 'SLOT_MOVED',
    );
  try {
    await propose(0, 0);
    await move(cluster);
    await cluster.advance(4 * IMPORT_MS);
    if (!(await isRefused(1, 1))) violated('owner', 'two groups take values for one slot');
    if (!(await isRefused(0, 0)))
      violated('outcome', 'a value runs in an epoch for which its caller may have been told SLOT_MOVED');
  } finally {
    await cluster.close();
  }
};

export const slotProbes = {
  returnedSlot: (): Promise<void> =>
    checkOldPlaces(async (cluster) => {
      for (const groupIdx of [1, 0]) await cluster.complete(cluster.node(1).moveSlot(LISTS, 0, groupIdx));
    }),
  thawedSlot: (): Promise<void> =>
    checkOldPlaces((cluster) => {
      const moving = cluster.node(1).moveSlot(LISTS, 0, 1, { pauseMs: 1, timeoutMs: IMPORT_MS / 2 });
      return cluster.complete(moving.catch(() => {}));
    }),
};
