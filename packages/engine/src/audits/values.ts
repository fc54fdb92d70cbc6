/** The values that audits write to the log (audit-machine.ts), and their encoding. */

import { parseJson } from '@gaios/sm-base';
import { isComparisonValue, type ComparisonValue } from './comparison-values.ts';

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

/** `digest` '': the operation was executed, but this node does not know the result any more. */
export type GotResult = readonly [instanceId: number, batchIndex: number, digest: string];

/** The results of a voter for operations with `confirm`. */
export interface GotResults {
  readonly kind: 'results';
  readonly nodeId: number;
  readonly results: readonly GotResult[];
}

export type AuditValue = { readonly kind: 'look' } | Report | GotResults | ComparisonValue;

/** Reports with more machines are ignored. */
const MACHINES_MAX = 1_000;
const TEXT_MAX = 128;

export const encodeAudit = (value: AuditValue): Uint8Array => new TextEncoder().encode(JSON.stringify(value));

/** Returns undefined if the value is invalid or of a later version. All replicas decide this in the same way. */
export const decodeAudit = (bytes: Uint8Array): AuditValue | undefined => {
  try {
    const value = parseJson(new TextDecoder().decode(bytes)) as Said | null;
    if (value?.kind === 'look') return { kind: 'look' };
    if (value?.kind === 'results') return isResults(value) ? value : undefined;
    if (value?.kind === 'found') return toReport(value);
    return isComparisonValue(value) ? value : undefined;
  } catch {
    return undefined;
  }
};

type Said = Partial<Report> | Partial<GotResults> | { readonly kind: 'look' } | ComparisonValue;

const isResults = (value: Partial<GotResults>): value is GotResults =>
  isCount(value.nodeId) &&
  Array.isArray(value.results) &&
  value.results.every((each) => isCount(each[0]) && isCount(each[1]) && isText(each[2]));

/** Keeps only the known fields, in a fixed order, since the report becomes part of the replicated state. */
const toReport = (value: Partial<Report>): Report | undefined => {
  const { nodeId, storageId, instanceId, results, states } = value;
  if (!isCount(nodeId) || !isCount(instanceId) || !isText(storageId) || !isText(results)) return undefined;
  if (typeof states !== 'object' || states === null) return undefined;
  const entries = Object.entries(states);
  if (entries.length > MACHINES_MAX || !entries.every(([, hash]) => isText(hash))) return undefined;
  return { kind: 'found', nodeId, storageId, instanceId, results, states: Object.fromEntries(entries) };
};

const isCount = (value: unknown): value is number => Number.isSafeInteger(value);
const isText = (value: unknown): value is string => typeof value === 'string' && value.length <= TEXT_MAX;
