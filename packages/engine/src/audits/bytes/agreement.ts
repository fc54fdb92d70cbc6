/** Compares the replicas of a machine on request, for a caller that is about to rely on the state of one of them. */

import { isOutvoted } from '../../api/fork-types.ts';
import { waitUntil } from '../../util/sleep.ts';
import type { Forks } from '../forks.ts';
import { proposeAuditValue } from '../propose.ts';
import { STATE, type Round, type RowVerdict } from '../round.ts';
import type { Agreement, AuditParts } from '../types.ts';

/** Begins a round, and waits up to `waitMs` for the hashes of the others. Undefined if the round has not begun. Never rejects. */
export const findAgreement = async (
  parts: AuditParts,
  { forks, rounds }: { readonly forks: Forks; readonly rounds: () => readonly Round[] },
  { smId, waitMs }: { readonly smId: number; readonly waitMs: number },
): Promise<Agreement | undefined> => {
  const instanceId = await proposeAuditValue(parts, { kind: 'compare', isUrgent: true, states: [smId] });
  if (typeof instanceId !== 'number') return undefined;
  let round: Round | undefined;
  const verdict = (): RowVerdict | undefined =>
    round?.verdicts().find((each) => each.smId === smId && each.aspect === STATE);
  const isOpen = (): boolean => ['unknown', 'contested'].includes(verdict()?.kind ?? '');
  const isOver = (): boolean =>
    (round ??= rounds().find((each) => each.instanceId === instanceId)) !== undefined && !isOpen();
  await waitUntil(parts.clock, isOver, waitMs);
  if (round === undefined) return undefined;
  const { kind = 'unknown', majority = [] } = verdict() ?? {};
  return {
    confirmed: kind === 'unknown' ? undefined : majority.map(({ nodeId }) => nodeId),
    outvoted: forks.status
      .filter((fork) => fork.smId === smId && isOutvoted(fork))
      .map(({ nodeId }) => nodeId),
  };
};
