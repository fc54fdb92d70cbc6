/**
 * The state machine by which all replicas of a group make a checkpoint at the same instance, and then report its
 * content, so that each can compare. It has no state. Its values concern only the processes that run when they are
 * executed.
 */

import { CHECKPOINT_SM_ID, StateMachine, type ExecuteContext } from '@gaios/sm-base';
import type { ProposalRequest } from '@gaios/core';
import type { MadeReport } from '../audits/checkpoint-rounds.ts';
import { areHashes, decodeJson, encodeJson, isCount, isShortText } from '../audits/encoding.ts';
import type { FrameworkMachine } from '../execution/framework-state.ts';

export type MarkerValue = { readonly kind: 'take' } | MadeReport;

/** The request to propose. */
export const markerOf = (value: MarkerValue): ProposalRequest => ({
  smId: CHECKPOINT_SM_ID,
  payload: encodeJson(value),
});

const isReport = (value: Partial<MadeReport>): value is MadeReport =>
  value.kind === 'made' &&
  isCount(value.nodeId) &&
  isCount(value.instanceId) &&
  isShortText(value.framework) &&
  areHashes(value.machines) &&
  areHashes(value.databases ?? {});

const decodeMarker = (bytes: Uint8Array): MarkerValue | undefined =>
  decodeJson(bytes, (value: Partial<MadeReport> | { readonly kind: 'take' }) =>
    value.kind === 'take' || isReport(value) ? value : undefined,
  );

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
