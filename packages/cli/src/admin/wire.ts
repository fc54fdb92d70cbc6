/** The answers of a node's admin port, as far as the commands use them (packages/operations/src/admin). */

import type { ChangedMembership, CheckpointInfo, GroupStatus, Membership, Plan, ProgressEvent } from 'gaios';

export interface WireError {
  readonly code?: string;
  readonly message: string;
  readonly facts?: Readonly<Record<string, unknown>>;
}

export interface MembershipAnswer {
  readonly nodeId: number;
  readonly groups: readonly Membership[];
}

/** A plan in JSON: refusals look like errors, and `behind` is `null` for a node that has not answered. */
export type WirePlan = Omit<Plan, 'refusals'> & { readonly refusals: readonly WireError[] };

export type PlannedGroup =
  | { readonly groupIdx: number; readonly plan: WirePlan }
  | { readonly groupIdx: number; readonly error: WireError };

export interface PlanAnswer {
  readonly groups: readonly PlannedGroup[];
}

export type ChangedGroup =
  | { readonly groupIdx: number; readonly changed: ChangedMembership }
  | { readonly groupIdx: number; readonly unchanged: true; readonly version: number }
  | { readonly groupIdx: number; readonly error: WireError };

export interface ChangeAnswer {
  readonly groups: readonly ChangedGroup[];
}

export type WireProgress = { readonly groupIdx: number } & ProgressEvent;

export interface MasterAnswer {
  readonly nodeId: number;
  readonly groups: readonly Pick<GroupStatus, 'groupIdx' | 'gid' | 'leader' | 'holdsLease' | 'master'>[];
}

export interface BalanceAnswer {
  readonly nodeId: number;
  readonly leads: number;
  readonly moved: readonly { readonly groupIdx: number; readonly to: number }[];
  readonly failed: readonly { readonly groupIdx: number; readonly to: number; readonly error: WireError }[];
}

export type CheckpointAnswer = { readonly groupIdx: number } & CheckpointInfo;
