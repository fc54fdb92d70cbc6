/**
 * The state machine by which all replicas of a group make a checkpoint at the same instance, and then report its
 * content, so that each can compare. It has no state. Its values concern only the processes that run when they are
 * executed.
 */

import { CHECKPOINT_SM_ID, parseJson, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import type { ProposalRequest } from '@gaios/core';
import type { FrameworkMachine } from '../execution/framework-state.ts';

/** What a replica's checkpoint at a marker contains. Hashes are in hex. */
export interface MadeReport {
  readonly kind: 'made';
  readonly nodeId: number;
  readonly instanceId: number;
  /** That of Gaios. Absent before 0.3.0. */
  readonly version?: string;
  /** Hash of the framework's state, without the parts in which replicas may differ. */
  readonly framework: string;
  /** Hashes of the files of each machine whose part is as of exactly this instance. */
  readonly machines: Readonly<Record<string, string>>;
}

export type MarkerValue = { readonly kind: 'take' } | MadeReport;

/** Reports with more machines are ignored. */
const MACHINES_MAX = 1_000;
const TEXT_MAX = 128;

/** The request to propose. */
export const markerOf = (value: MarkerValue): readonly ProposalRequest[] => [
  { smId: CHECKPOINT_SM_ID, payload: new TextEncoder().encode(JSON.stringify(value)) },
];

/** Returns undefined if the value is invalid or of a later version. All replicas decide this in the same way. */
export const decodeMarker = (bytes: Uint8Array): MarkerValue | undefined => {
  try {
    const value = parseJson(new TextDecoder().decode(bytes)) as Partial<MadeReport> | { kind: 'take' } | null;
    if (value?.kind === 'take') return { kind: 'take' };
    return value !== null && isReport(value) ? value : undefined;
  } catch {
    return undefined;
  }
};

const isReport = (value: Partial<MadeReport>): value is MadeReport => {
  const { kind, nodeId, instanceId, framework, machines } = value;
  if (kind !== 'made' || !Number.isSafeInteger(nodeId) || !Number.isSafeInteger(instanceId)) return false;
  if (!isText(framework) || typeof machines !== 'object' || machines === null) return false;
  const entries = Object.entries(machines);
  return entries.length <= MACHINES_MAX && entries.every(([, hash]) => isText(hash));
};

const isText = (value: unknown): boolean => typeof value === 'string' && value.length <= TEXT_MAX;

/** The differences between two checkpoints of the same instance. What only one of them reports is not compared. */
export const differences = (mine: MadeReport, theirs: MadeReport): string[] => {
  const found = mine.framework === theirs.framework ? [] : ["the framework's state"];
  for (const [smId, hash] of Object.entries(mine.machines)) {
    const other = theirs.machines[smId];
    if (other !== undefined && other !== hash) found.push(`the files of machine ${smId}`);
  }
  return found;
};

export class CheckpointMarker extends StateMachine<number> implements FrameworkMachine {
  readonly smId = CHECKPOINT_SM_ID;
  onTake: (instanceId: number) => void = () => {};
  onReport: (report: MadeReport, instanceId: number) => void = () => {};

  /** Returns the instance of the marker. */
  execute(value: Uint8Array, { instanceId }: ExecuteContext): number {
    const said = decodeMarker(value);
    if (said?.kind === 'take') this.onTake(instanceId);
    if (said?.kind === 'made') this.onReport(said, instanceId);
    return instanceId;
  }

  encodeState(): Uint8Array {
    return new Uint8Array(0);
  }

  loadState(): void {}
}
