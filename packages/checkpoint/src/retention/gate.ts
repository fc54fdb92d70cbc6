/**
 * The gate for deletions (ARCHITECTURE.md, "Nothing deletes the last copy"). Any code that deletes a group's data first
 * calls the pure function `mayDelete`, with a proof that the data is not needed. If `mayDelete` refuses, the data stays
 * or is set aside.
 */

import { binding, heldFrom, type Cause, type Hold } from './holds.ts';

export type Data =
  | { readonly kind: 'log'; readonly below: number }
  | { readonly kind: 'checkpoint' | 'damaged checkpoint'; readonly id: string; readonly instanceId: number }
  /** The files of a machine that is about to load a checkpoint. */
  | { readonly kind: 'state'; readonly isOutvoted: boolean }
  /**
   * Everything that a node stores of a group. `isShutOut` means that the group was repaired without this replica, and
   * may have lost the replica's last writes.
   */
  | { readonly kind: 'replica'; readonly isShutOut?: boolean }
  /**
   * A folder that was set aside. `isOfOwnHistory` means that the folder is known to hold no writes which the cluster
   * has lost in a repair, a restore or a new start.
   */
  | { readonly kind: 'set aside'; readonly ageMs: number; readonly isOfOwnHistory: boolean };

export type Proof =
  /** A durable checkpoint of the same group. */
  | { readonly kind: 'successor'; readonly instanceId: number; readonly isChecked: boolean }
  /**
   * The group was destroyed, or this node was removed from it. `isSettled` means that a quorum has stored that change.
   */
  | { readonly kind: 'removal'; readonly isSettled: boolean }
  /**
   * The order of a purge. `isClusterWhole` means that all groups work without the data. `isManual` means that an
   * operator has started the purge, and not the schedule.
   */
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
  // An undamaged checkpoint may be deleted even if its successor is not checked yet, because holds keep the last
  // checked checkpoint and the log after it.
  if (data.kind === 'checkpoint') return data.instanceId <= proof.instanceId;
  // The state of an outvoted replica is never deleted, since the checkpoint that replaces it has a different state. If
  // the majority shares a fault, the outvoted state is the only correct one.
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
