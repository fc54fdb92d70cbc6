/**
 * A run in which next to nothing happened proves nothing. If the faults have starved it, clients go on calling after the
 * cluster has recovered, and the operator asks for a checkpoint. Only if that does not help either, the run fails.
 */

import { isSnapshotMachine } from '@gaios/sm-base';
import type { PlannedOperation } from './cluster/clients.ts';
import type { SimNode } from './cluster/sim-node.ts';
import type { Phase } from './cluster/phase.ts';
import type { World } from './world.ts';

export interface Minimum {
  /** Executed operations, or the commands of a typed machine. */
  readonly operations?: number;
  /** Checkpoints made. */
  readonly checkpoints?: number;
}

export interface EnoughParts {
  readonly world: World;
  readonly minimum: Minimum;
  /** The highest index of the scenario's operations. */
  readonly lastIndex: number;
  readonly operations: () => number;
  readonly call: (planned: PlannedOperation, at: SimNode) => void;
}

const TIMEOUT_MS = 10_000;

export const TOO_LITTLE = 'too little';

/** No phase if enough has happened, so that such a run keeps its trace. */
export const enoughPhases = ({ world, minimum, lastIndex, operations, call }: EnoughParts): Phase[] => {
  const { counts } = world.checkpoints;
  let index = lastIndex;
  let isAsking = false;
  const lacks = (): string | undefined => {
    const [done, wanted] = [operations(), minimum.operations ?? 0];
    if (done < wanted) return `${done} operations were executed, and atLeast.operations is ${wanted}`;
    if (counts.made >= (minimum.checkpoints ?? 0)) return undefined;
    const lacking = world.living
      .flatMap(({ checkpoints }) => [...checkpoints.witnesses.values()].flat())
      .find(
        ({ inner }) => !isSnapshotMachine(inner) && !(inner.getCheckpointState && inner.loadCheckpointState),
      );
    const cause =
      lacking &&
      `, but machine ${lacking.smId} offers none. Give it checkpoints, or pass atLeast: { checkpoints: 0 }`;
    return `${counts.made} checkpoints were made, and atLeast.checkpoints is ${minimum.checkpoints}${cause ?? ''}`;
  };
  const goOn = (): void => {
    const groupIdx = ++index % world.groupCount;
    const members = world.living.filter((node) => node.isUp && world.roster.isBound(node, groupIdx));
    const at = members[Math.floor(index / world.groupCount) % members.length];
    if (at?.node === undefined) return;
    if (operations() < (minimum.operations ?? 0)) {
      call({ atMs: world.nowMs, nodeId: at.nodeId, groupIdx, index, timeoutMs: TIMEOUT_MS, abortMs: 0 }, at);
    } else if (!isAsking) {
      isAsking = true;
      const ended = (): void => void (isAsking = false);
      at.node.checkpoint(groupIdx, { timeoutMs: TIMEOUT_MS }).then(ended, ended);
    }
  };
  if (lacks() === undefined) return [];
  return [{ name: 'too little has happened, so the run goes on', check: TOO_LITTLE, lacks, goOn }];
};
