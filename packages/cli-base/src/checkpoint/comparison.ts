/** Waits until the replicas have compared the checkpoints that they have just made. */

import { setTimeout as sleep } from 'node:timers/promises';
import { nodesText } from '@gaios/operations/client/internal';
import { answersOf, askEach } from '../admin/ask.ts';
import type { AdminClient } from '../admin/client.ts';
import type { CheckpointAnswer } from '../admin/wire.ts';

const POLL_MS = 200;

/** The lists are absent if no node tells. */
export interface Compared extends CheckpointAnswer {
  readonly notCompared?: readonly number[];
  readonly different?: readonly number[];
}

export const withComparisons = async (
  made: readonly CheckpointAnswer[],
  clients: readonly AdminClient[],
  { timeout = Infinity, signal }: { readonly timeout?: number | undefined; readonly signal: AbortSignal },
): Promise<Compared[]> => {
  for (const endMs = performance.now() + timeout; ; await sleep(POLL_MS)) {
    const groups = answersOf(await askEach(clients, (client) => client.status())).flatMap(
      (status) => status.groups,
    );
    const found = made.map(({ groupIdx, instanceId }) =>
      groups
        .flatMap((group) => (group.groupIdx === groupIdx && group.checkpoints?.comparison) || [])
        .find((each) => each.instanceId >= instanceId),
    );
    if (found.some((each) => each?.isPending) && !signal.aborted && performance.now() < endMs) continue;
    return made.map((each, at) =>
      found[at] ? { ...each, notCompared: found[at].notCompared, different: found[at].different } : each,
    );
  }
};

export const comparisonText = ({ notCompared, different = [] }: Compared): string => {
  if (notCompared === undefined) return 'unknown: see `gaios status`';
  const lists = Object.entries({ different, 'not compared': notCompared }).filter(
    ([, ids]) => ids.length > 0,
  );
  return lists.map(([what, ids]) => `${what}: ${nodesText(ids)}`).join('; ') || 'equal';
};
