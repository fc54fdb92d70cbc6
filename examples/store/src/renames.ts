/** The master of each group carries through the renames that have begun there. Each step is safe to repeat. */

import type { Node } from 'gaios/engine';
import { SHARD, shardOf } from './calls.ts';
import { encode, type Entry } from './operations.ts';

const PAUSE_MS = 250;

/** Call this once on every node. */
export const renameWhileMaster = (node: Node): void => {
  // If the task throws, Gaios logs that, and starts it again.
  node.whileMaster(async ({ groupIdx, signal }) => {
    const options = { allSlots: true, consistency: 'local', signal } as const;
    while (!signal.aborted) {
      const { result: keys } = await node.read(groupIdx, SHARD, { kind: 'renames' }, options);
      await Promise.all((keys as string[]).map((key) => carryThrough(node, key, signal)));
      await new Promise<void>((resolve) => node.timing.clock.setTimer(PAUSE_MS, resolve));
    }
  });
};

const carryThrough = async (node: Node, key: string, signal: AbortSignal): Promise<void> => {
  const source = shardOf(node, key);
  const { value, version, renamingTo } = (await source.read(key, { signal })) as Entry;
  if (renamingTo === undefined) return;
  const arrival = encode({ key: renamingTo, value, arrival: { from: key, version } });
  const { status } = await shardOf(node, renamingTo).propose(arrival, { signal });
  await source.propose(encode({ key, finish: { version, hasArrived: status === 'ok' } }), { signal });
};
