/** The node's side of reads from nearby (packages/services/README.md, "Reads from nearby"). */

import { invalid, type AttemptOptions, type Reply } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { bounded, session, type ReadOptions, type ServedGroup, type TimeLeft } from '@gaios/engine/internal';
import type { CallRequest, NodeKind, NodeRequest } from './requests.ts';

/** How long a read waits for this replica to reach what its caller has seen, before another may try, ms. */
const CATCH_UP_MS = 1_000;

/** The requests whose answers show something of the state. */
const SHOWING: ReadonlySet<NodeKind> = new Set(['command', 'view', 'events', 'feed', 'live']);

/** Adds the replica's position to an answer. It is read afterwards, so it covers whatever the answer shows. */
export const withPosition = <Answer>(
  group: ServedGroup,
  { kind, smId }: NodeRequest,
  answer: Promise<Answer>,
): Promise<Answer> =>
  SHOWING.has(kind)
    ? answer.then((shown) => {
        const { historyId, executor } = group;
        if (historyId === 0 || 'position' in (shown as Reply)) return shown;
        return { ...shown, position: { gid: historyId, instanceId: executor.reachedBy(smId) } };
      })
    : answer;

/** Waits until this replica may answer, and resolves with the options of the read. Rejects with UNAVAILABLE, and as a read does. */
export const readNearby = async (
  group: ServedGroup,
  { gid, instanceId, staleMs }: NonNullable<CallRequest<'view'>['nearby']>,
  left: TimeLeft,
): Promise<() => ReadOptions & AttemptOptions> => {
  if (!Number.isSafeInteger(instanceId) || instanceId < 0 || !(staleMs >= 0))
    throw invalid('the position or the bound of the read is invalid');
  const { groupIdx, executor } = group;
  if (group.historyId === 0 || (gid !== 0 && gid !== group.historyId)) return left;
  if (executor.executedUpTo < instanceId) {
    const refusal = group.refusal(false);
    if (refusal !== undefined) throw refusal;
    const { timeoutMs, signal } = left();
    const consistency = session(group.historyId, groupIdx, instanceId);
    await group
      .read({ consistency, timeoutMs: Math.min(timeoutMs, CATCH_UP_MS), signal })
      .catch((error: GaiosError) => {
        if (error.code !== 'TIMEOUT') throw error;
        const facts = { groupIdx, instanceId, executedUpTo: executor.executedUpTo };
        throw new GaiosError('UNAVAILABLE', 'this replica is behind what the caller has already seen', {
          facts,
        });
      });
  }
  const consistency = staleMs === Infinity ? 'local' : bounded(staleMs);
  return () => ({ consistency, ...left() });
};
