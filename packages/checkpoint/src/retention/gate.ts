/**
 * The gate for deletions (ARCHITECTURE.md, "Nothing deletes the last copy"). Whoever deletes a group's data asks this pure
 * function first, and brings a proof that the data is not needed. What it refuses stays, or is set aside.
 */

import { binding, heldFrom, type Cause, type Hold } from './holds.ts';

export type Data =
  | { readonly kind: 'log'; readonly below: number }
  | { readonly kind: 'checkpoint' | 'damaged checkpoint'; readonly id: string; readonly instanceId: number }
  /** The files of a machine that is about to load a checkpoint. */
  | { readonly kind: 'state'; readonly isOutvoted: boolean }
  /** All that a node has of a group. Shut out: a repair has gone on without it, and may have lost its last writes. */
  | { readonly kind: 'replica'; readonly isShutOut?: boolean }
  /** Of its own history: it is shown to hold nothing that a repair, a restore or a new start of the cluster has lost. */
  | { readonly kind: 'set aside'; readonly ageMs: number; readonly isOfOwnHistory: boolean };

export type Proof =
  /** A durable checkpoint of the same group. */
  | { readonly kind: 'successor'; readonly instanceId: number; readonly isChecked: boolean }
  /** The group was destroyed, or this node was removed from it. Settled: a quorum has stored that. */
  | { readonly kind: 'removal'; readonly isSettled: boolean }
  /** A purge. `isClusterWhole`: all groups work without the data. `isManual`: an operator has asked, and not the schedule. */
  | {
      readonly kind: 'order';
      readonly olderThanMs: number;
      readonly isClusterWhole: boolean;
      readonly isManual: boolean;
    };

const proves = (proof: Proof, data: Data): boolean => {
  if (data.kind === 'replica' && data.isShutOut === true) return false;
  if (proof.kind === 'removal') return proof.isSettled && data.kind !== 'set aside';
  if (proof.kind === 'order' && data.kind === 'set aside' && !proof.isManual && !data.isOfOwnHistory)
    return false;
  if (proof.kind === 'order')
    return data.kind === 'set aside' && proof.isClusterWhole && data.ageMs >= proof.olderThanMs;
  // A sound checkpoint needs no checked successor, because the last checked one is held, and so is the log after it.
  if (data.kind === 'checkpoint') return data.instanceId <= proof.instanceId;
  // The successor has another state. If the majority shares a fault, the outvoted state is the only right one.
  if (data.kind === 'state') return !data.isOutvoted;
  if (!proof.isChecked) return false;
  if (data.kind === 'log') return data.below <= proof.instanceId + 1;
  return data.kind === 'damaged checkpoint' && data.instanceId <= proof.instanceId;
};

const isHeld = (data: Data, holds: readonly Hold[]): boolean =>
  data.kind === 'log'
    ? heldFrom(holds) < data.below
    : data.kind === 'checkpoint' && holds.some(({ checkpoint }) => checkpoint === data.id);

export const mayDelete = (
  data: Data,
  proof: Proof,
  holds: readonly Hold[] = [],
  cause: Cause = 'retention',
): boolean => proves(proof, data) && !isHeld(data, binding(holds, cause));
