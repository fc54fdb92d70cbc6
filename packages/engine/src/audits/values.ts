/** The values that audits write to the log (audit-machine.ts). */

import type { ProposalRequest } from '@gaios/core';
import { AUDIT_SM_ID, decodeBatch } from '@gaios/sm-base';
import { isComparisonValue, type ComparisonValue } from './comparison-values.ts';
import { areHashes, decodeJson, encodeJson, isCount, isShortText } from './encoding.ts';

/** What one replica has found in a round. Hashes are in hex. */
export interface Finding {
  /** Hash of the results of all operations since the last round; '': this process has not executed all of them. */
  readonly results: string;
  /** Hashes of the states of all machines that have a `stateHash`, by smId. */
  readonly states: Readonly<Record<string, string>>;
}

/** Fills in what this process cannot tell from the report of an earlier process on the same disk. */
export const completed = <F extends Finding>(found: F, before: Finding): F => ({
  ...found,
  results: found.results || before.results,
  states: { ...before.states, ...found.states },
});

export interface Report extends Finding {
  readonly kind: 'found';
  readonly nodeId: number;
  readonly storageId: string;
  /** The instance of the round. */
  readonly instanceId: number;
}

/** `digest` '': the operation was executed, but this node does not know the result any more, or cannot compare it. */
export type GotResult = readonly [instanceId: number, batchIndex: number, digest: string];

/** The results of a voter for operations with `confirm`. */
export interface GotResults {
  readonly kind: 'results';
  readonly nodeId: number;
  readonly results: readonly GotResult[];
}

export type AuditValue =
  { readonly kind: 'look' } | { readonly kind: 'kept' } | Report | GotResults | ComparisonValue;

export const decodeAudit = (bytes: Uint8Array): AuditValue | undefined =>
  decodeJson(bytes, (value: Said | null): AuditValue | undefined => {
    if (value?.kind === 'look' || value?.kind === 'kept') return { kind: value.kind };
    if (value?.kind === 'results') return isResults(value) ? value : undefined;
    if (value?.kind === 'found') return toReport(value);
    return isComparisonValue(value) ? value : undefined;
  });

type Said = Partial<Report> | Partial<GotResults> | Exclude<AuditValue, Report | GotResults>;

const isResults = (value: Partial<GotResults>): value is GotResults =>
  isCount(value.nodeId) &&
  Array.isArray(value.results) &&
  value.results.every((each) => isCount(each[0]) && isCount(each[1]) && isShortText(each[2]));

/** Keeps only the known fields, in a fixed order, since the report becomes part of the replicated state. */
const toReport = (value: Partial<Report>): Report | undefined => {
  const { nodeId, storageId, instanceId, results, states } = value;
  if (!isCount(nodeId) || !isCount(instanceId) || !isShortText(storageId) || !isShortText(results))
    return undefined;
  if (!areHashes(states)) return undefined;
  return { kind: 'found', nodeId, storageId, instanceId, results, states: { ...states } };
};

/**
 * The value by which the log records that an operator has resolved a fork. The replicas' state then no longer follows
 * from the log, so nothing may be replayed across this value. Replicas of Gaios 0.9.0 and earlier ignore it.
 */
const KEPT = Buffer.from(encodeJson({ kind: 'kept' }));

export const keptState = (): ProposalRequest => ({ smId: AUDIT_SM_ID, payload: Uint8Array.from(KEPT) });

/** Whether a chosen value has that record. Searching the bytes first spares decoding nearly all values. */
export const hasKeptState = (value: Uint8Array): boolean =>
  Buffer.from(value.buffer, value.byteOffset, value.length).includes(KEPT) &&
  decodeBatch(value).proposals.some(({ smId, payload }) => smId === AUDIT_SM_ID && KEPT.equals(payload));
