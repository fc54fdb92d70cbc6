/** Proposes a value for the audit machine. */

import { AUDIT_SM_ID, type ErrorCode } from '@gaios/sm-base';
import type { ComparedMachine } from './compared-machine.ts';
import type { HashRow } from './comparison-values.ts';
import { encodeJson } from './encoding.ts';
import type { Round } from './round.ts';
import type { AuditParts } from './types.ts';
import type { AuditValue } from './values.ts';

/**
 * The refusals of a group that do not keep a report from being proposed. A replica that differs is stalled, yet the
 * others have to learn of its fork. A draining group ends only when no caller waits for a confirmation any more, so it
 * still needs the reports.
 */
const IGNORED_REFUSALS: readonly ErrorCode[] = ['GROUP_STALLED', 'GROUP_DRAINING'];

/** Resolves with the instance of the value, or with the error. It makes one attempt, and never rejects. */
export const proposeAuditValue = async (
  { group, telemetry }: AuditParts,
  value: AuditValue,
): Promise<number | { readonly outcome?: string | undefined }> => {
  const refusal = group.refusal(true);
  if (refusal !== undefined && !IGNORED_REFUSALS.includes(refusal.code)) return { outcome: 'not-executed' };
  const request = { smId: AUDIT_SM_ID, payload: encodeJson(value) };
  try {
    return (await group.proposals.propose(request, { waitForRoom: true }, true)).instanceId;
  } catch (error) {
    telemetry.log('debug', 'a value for the comparison of replicas could not be proposed', { error });
    return error as { readonly outcome?: string };
  }
};

/** Proposes a report with this replica's hashes for a round. A replica that is not a voter reports nothing. */
export const report = (
  parts: AuditParts,
  round: Round,
  rows: readonly HashRow[],
  machines: readonly ComparedMachine[],
): void => {
  const { nodeId, storageId, boot } = parts.self;
  if (rows.length === 0 || !round.voters.includes(nodeId)) return;
  const { instanceId, checksum } = round;
  const code = Object.fromEntries(machines.map((machine) => [machine.smId, machine.code]));
  const hashCodes = machines.flatMap(({ smId, hashCode }) => (hashCode ? [[smId, hashCode] as const] : []));
  const sqlite = machines.some(({ replica }) => replica?.hasFiles)
    ? parts.comparisonPorts.sqliteVersion?.()
    : undefined;
  round.isReported = true;
  void proposeAuditValue(parts, {
    kind: 'hashes',
    nodeId,
    storageId,
    boot,
    instanceId,
    checksum,
    rows,
    code,
    hashCode: hashCodes.length > 0 ? Object.fromEntries(hashCodes) : undefined,
    sqlite,
    hasWholeTexts: true,
  });
};
