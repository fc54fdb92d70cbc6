/**
 * Compares the replicas of a machine on request, for a caller that is about to rely on the state of one replica. If the
 * state is quick to hash, the hashes decide. Otherwise the replicas make a checkpoint, and its database rows or its
 * files decide.
 */

import { waitUntil } from '../../util/sleep.ts';
import type { CheckpointRounds } from '../checkpoint-rounds.ts';
import { proposeAuditValue } from '../propose.ts';
import { STATE, type Round, type RowVerdict } from '../round.ts';
import type { Agreement, AgreementRequest, AuditParts } from '../types.ts';
import type { StateRounds } from './state-rounds.ts';

interface Comparers {
  readonly rounds: () => readonly Round[];
  readonly stateRounds: StateRounds;
  readonly checkpointRounds: CheckpointRounds;
}

/**
 * Runs a comparison, and returns which voters have the majority's state. Returns undefined if no round could be begun,
 * or if the hashes have not arrived in time. Never rejects.
 */
export const findAgreement = async (
  parts: AuditParts,
  { rounds, stateRounds, checkpointRounds }: Comparers,
  { smId, waitMs, pendingAfter }: AgreementRequest,
): Promise<Agreement | undefined> => {
  if (pendingAfter !== undefined)
    return byCheckpoint(parts, checkpointRounds, { smId, waitMs, pendingAfter });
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
  if (kind !== 'unknown') return { confirmed: majority.map(({ nodeId }) => nodeId) };
  if (checkpointRounds.checkpoints?.areOffered === true) return { pendingAfter: instanceId };
  return stateRounds.smIds.includes(smId) ? undefined : {};
};

const byCheckpoint = async (
  { clock }: AuditParts,
  checkpointRounds: CheckpointRounds,
  { smId, waitMs, pendingAfter }: AgreementRequest & { readonly pendingAfter: number },
): Promise<Agreement> => {
  const found = (): Agreement | undefined => checkpointRounds.agreementAfter(pendingAfter, smId);
  if (!checkpointRounds.hasRoundAfter(pendingAfter)) checkpointRounds.checkpoints?.request();
  await waitUntil(clock, () => found() !== undefined, waitMs);
  return found() ?? { pendingAfter };
};
