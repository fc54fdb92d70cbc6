/** The inputs and outputs of a `MembershipChanger`. */

import type { GaiosError } from '@gaios/sm-base';
import type { Configuration, ConfigurationChange } from '@gaios/core';
import type { Target } from './members.ts';
import type { MembershipOperation } from './operations.ts';
import type { Plan, Unmet } from './plan.ts';
import type { StepKind } from './steps.ts';

export interface ChangeRequest {
  readonly operation: MembershipOperation;
  /** The version that the caller has seen. If the group has another one by now, nothing is changed. */
  readonly fromVersion?: number;
  /**
   * If true, the change is neither refused nor delayed for lack of a live quorum. Invalid operations are refused all
   * the same.
   */
  readonly force?: boolean;
  /**
   * Whether this repeats an operation that may already be done, in part or in whole. Only the rest is then done
   * (`restOf`).
   */
  readonly continues?: boolean;
  /**
   * The disks of future voters that may be bound again although they have lost their binding. Use this only if every
   * node understands `ConfigurationChange.readmits`.
   */
  readonly readmit?: readonly string[];
}

export interface ChangerOptions {
  readonly groupIdx: number;
  readonly request: ChangeRequest;
  /**
   * Throws a GaiosError if this node could not dial one of the addresses. It is called with the members whose address
   * is new.
   */
  readonly checkPeers?: (peers: Target) => void;
  /**
   * Returns a further reason to refuse the change, if there is one. Like the refusals of the plan, it is ignored if the
   * change is forced.
   */
  readonly refusal?: (() => GaiosError | undefined) | undefined;
  /**
   * Throws a GaiosError if the group must not end up with these members. It is called before each step, unless the
   * change is forced.
   */
  readonly checkMembers?: (members: Target) => void;
  /**
   * Explains, for an error message, why a node does not answer and what to do. Returns undefined if nothing more is
   * known.
   */
  readonly whyUnreached?: (nodeId: number) => string | undefined;
  /**
   * Explains, for an error message, why a node that answers cannot catch up and what to do. Returns undefined if
   * nothing more is known.
   */
  readonly whyStalled?: (nodeId: number) => string | undefined;
  /** When the change begins, in ms on the monotonic clock. */
  readonly startMs: number;
  /** The time limit for the whole change, ms. Steps that are done by then stay done. */
  readonly timeoutMs: number;
  /** Time between two requests for facts, ms. */
  readonly factsIntervalMs: number;
  /** Time until a failed proposal is made again, ms. */
  readonly retryMs: number;
  /**
   * How long a reason for refusing the change must persist before the change fails, ms. This keeps a single late answer
   * of a node from causing a refusal. Default 0.
   */
  readonly refuseAfterMs?: number;
}

/**
 * What became of a proposed change. `executed` also covers a change that had no effect because another change came
 * first.
 */
export type ProposalFate =
  { readonly kind: 'executed' } | { readonly kind: 'failed'; readonly error: GaiosError };

export interface ChangeReport {
  readonly configuration: Configuration;
  /** The executed steps, in order. Another node with the same target may have proposed some of them. */
  readonly steps: readonly StepKind[];
}

export interface ProgressMap {
  planned: { readonly plan: Plan };
  /** The next step has to wait. Emitted again when the reason changes. */
  waiting: { readonly step: StepKind; readonly unmet: Unmet };
  /** The changer waits for the leader to take the next step, which is a handover or leaving the joint configuration. */
  leaderToAct: { readonly step: StepKind };
  proposing: { readonly step: StepKind; readonly fromVersion: number };
  executed: { readonly step: StepKind; readonly version: number };
  /** This node has executed all steps, and waits until a quorum of the new configuration has executed them, too. */
  settling: { readonly version: number; readonly executedAt: readonly number[] };
}

export type ProgressEvent = {
  [K in keyof ProgressMap]: { readonly kind: K } & ProgressMap[K];
}[keyof ProgressMap];

export type ChangerOutcome =
  { readonly ok: true; readonly report: ChangeReport } | { readonly ok: false; readonly error: GaiosError };

export interface ChangerEffects {
  /**
   * A change that the caller must propose to the group's membership machine. Any node may propose it. When its fate is
   * known, call `proposed` with its `fromVersion`.
   */
  readonly propose: ConfigurationChange | undefined;
  /**
   * If true, the caller must ask all present and future members for their positions in the log, and pass the answers to
   * `facts`.
   */
  readonly askFacts: boolean;
  readonly events: readonly ProgressEvent[];
  /** Set once, when the change has ended. */
  readonly outcome: ChangerOutcome | undefined;
}
