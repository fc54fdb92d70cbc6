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
  /** Neither refuse nor wait because a quorum would not be live. Invalid operations are refused all the same. */
  readonly force?: boolean;
  /** The operation may have been made before, in part or in whole. Then only the rest is done (`restOf`). */
  readonly continues?: boolean;
  /** Disks of future voters that are bound even if they have lost their binding. Every node must know `readmits`. */
  readonly readmit?: readonly string[];
}

export interface ChangerOptions {
  readonly groupIdx: number;
  readonly request: ChangeRequest;
  /** Throws a GaiosError for addresses that this node could not dial. Called with the members whose address is new. */
  readonly checkPeers?: (peers: Target) => void;
  /** A further reason to refuse the change unless it is forced. It is treated like the refusals of the plan. */
  readonly refusal?: (() => GaiosError | undefined) | undefined;
  /** Throws a GaiosError for members that the group must not be left with. Called before each step, unless forced. */
  readonly checkMembers?: (members: Target) => void;
  /** What is wrong with a node that does not answer, and what to do. Undefined if nothing more is known. */
  readonly whyUnreached?: (nodeId: number) => string | undefined;
  /** Why a node that answers cannot catch up, and what to do. Undefined if nothing more is known. */
  readonly whyStalled?: (nodeId: number) => string | undefined;
  /** Monotonic ms. */
  readonly startMs: number;
  /** The time for the whole change. Steps that are done by then stay done. */
  readonly timeoutMs: number;
  /** Time between two requests for facts, ms. */
  readonly factsIntervalMs: number;
  /** Time until a failed proposal is made again, ms. */
  readonly retryMs: number;
  /**
   * A refusal because of facts counts only when the facts have called for it for this long, ms. One late answer is not
   * enough. Default 0.
   */
  readonly refuseAfterMs?: number;
}

/** The fate of a proposed change. `executed` includes a change that came too late and had no effect. */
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
  /** The next step is up to the leader: to hand over, or to leave the joint configuration. */
  leaderToAct: { readonly step: StepKind };
  proposing: { readonly step: StepKind; readonly fromVersion: number };
  executed: { readonly step: StepKind; readonly version: number };
  /** This node has executed all steps. A quorum of the new configuration has to execute them, too. */
  settling: { readonly version: number; readonly executedAt: readonly number[] };
}

export type ProgressEvent = {
  [K in keyof ProgressMap]: { readonly kind: K } & ProgressMap[K];
}[keyof ProgressMap];

export type ChangerOutcome =
  { readonly ok: true; readonly report: ChangeReport } | { readonly ok: false; readonly error: GaiosError };

export interface ChangerEffects {
  /**
   * A change to propose to the system machine of the group, from any node. Then call `proposed` with its `fromVersion`.
   */
  readonly propose: ConfigurationChange | undefined;
  /** Ask all members, and all nodes of the target, how far they are. Then call `facts`. */
  readonly askFacts: boolean;
  readonly events: readonly ProgressEvent[];
  /** Set once, when the change has ended. */
  readonly outcome: ChangerOutcome | undefined;
}
