/**
 * A user's machine whose store outlives its process loads a checkpoint only if it falls far behind, which few runs bring about.
 * So at the end, a node restarts with empty machines. They load its checkpoint, and clients go on calling.
 */

import type { Phase } from './cluster/phase.ts';
import { TOO_LITTLE, type EnoughParts } from './enough.ts';

const TIMEOUT_MS = 10_000;
/** How many operations follow the load, so that a wrong state shows in their results. */
const OPERATIONS_AFTER = 20;

export const loadPhase = ({ world, lastIndex, operations, call }: EnoughParts): Phase => {
  // Each value of a run is different, and the phase before may have used the next indexes.
  let index = lastIndex + 10_000;
  let isAsking = false;
  let operationsWanted: number | undefined;
  const hasLoaded = (): boolean =>
    world.living.some(({ checkpoints }) =>
      [...checkpoints.witnesses.values()].flat().some((recorder) => recorder.hasLoaded),
    );
  const lacks = (): string | undefined => {
    if (operationsWanted === undefined && hasLoaded()) operationsWanted = operations() + OPERATIONS_AFTER;
    if (operationsWanted === undefined)
      return 'no machine has loaded a checkpoint. `stateMachine(groupIdx, nodeId, disk)` must return an empty machine for a new `disk`';
    return operations() < operationsWanted ? 'too few operations were executed after a load' : undefined;
  };
  const goOn = (): void => {
    const groupIdx = ++index % world.groupCount;
    const members = world.living.filter((node) => node.isUp && world.roster.isBound(node, groupIdx));
    const at = members[Math.floor(index / world.groupCount) % members.length];
    if (at?.node === undefined || isAsking) return;
    if (operationsWanted !== undefined)
      return call(
        { atMs: world.nowMs, nodeId: at.nodeId, groupIdx, index, timeoutMs: TIMEOUT_MS, abortMs: 0 },
        at,
      );
    if (!world.living.every((node) => node.isUp)) return;
    isAsking = true;
    const restart = (): void => {
      isAsking = false;
      if (hasLoaded()) return;
      at.crash('lost');
      at.disks++;
      at.boot();
    };
    at.node.checkpoint(groupIdx, { timeoutMs: TIMEOUT_MS }).then(
      () => world.clock.setTimer(0, restart),
      () => (isAsking = false),
    );
  };
  return { name: 'a machine loads a checkpoint', check: TOO_LITTLE, lacks, goOn };
};
