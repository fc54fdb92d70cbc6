/** The logs of a run, read with the node's own rules: what the machines execute, and where the slots stand. */

import { OfflineState, type SlotRow, type SlotTable } from '@gaios/engine/internal';
import type { LoggedOperation } from '@gaios/sm-base/internal';
import type { ChosenLog } from '../cluster/chosen-log.ts';
import { violated } from '../checkers/violation.ts';

export type Operation = LoggedOperation & { readonly smId: number };

export interface Instance {
  readonly instanceId: number;
  readonly nowMs: number;
  readonly operations: readonly Operation[];
  /** As of its end. */
  readonly slots: SlotTable;
  /** The versions in force at its end, by `smId`. */
  readonly versions: ReadonlyMap<number, number>;
}

/** The instances of each group up to some point, by `groupIdx`. */
export type Cut = readonly (readonly Instance[])[];

export const historyOf = (logs: readonly ChosenLog[], smIds: readonly number[]): Cut =>
  logs.map((log, groupIdx) => {
    const state = new OfflineState(groupIdx, 0);
    return Array.from({ length: log.length }, (_, at) => {
      const operations = state.open(at + 1, log.valueAt(at + 1));
      const versions = new Map(smIds.map((smId) => [smId, state.versionOf(smId)]));
      return { instanceId: at + 1, nowMs: state.nowMs, operations, slots: state.slots, versions };
    });
  });

/**
 * The group that has the slot, or gets it without a further copy. `groups` is the class's `static groups`.
 * @throws SimViolation unless there is exactly one
 */
export const ownerIn = (cut: Cut, smId: number, slot: number, groups: number, where: string): number => {
  const first = slot % groups;
  const rows = cut.map(
    (instances, groupIdx): Pick<SlotRow, 'state' | 'epoch' | 'peer' | 'isCopied'> =>
      instances.at(-1)?.slots.get(smId)?.get(slot) ?? {
        state: groupIdx === first ? 'owned' : 'gone',
        epoch: 0,
        peer: first,
      },
  );
  const owners = rows.flatMap(({ state, epoch, peer, isCopied }, groupIdx) => {
    const source = rows[peer];
    const isReleased =
      (source?.state === 'dropping' || source?.state === 'gone') &&
      source.epoch === epoch + 1 &&
      source.peer === groupIdx;
    const isOwner =
      state === 'arriving' ? isCopied === true && isReleased : state === 'owned' || state === 'leaving';
    return isOwner ? groupIdx : [];
  });
  if (owners.length === 1) return owners[0]!;
  const text = rows
    .map(({ state, epoch, peer }, groupIdx) => `${groupIdx}: ${state} ${epoch} ${peer}`)
    .join(', ');
  return violated('owner', `${where}, slot ${slot} of machine ${smId} has ${owners.length} owners (${text})`);
};

/** The slots of a class that have ever begun to move. */
export const movedIn = (cut: Cut, smId: number): Set<number> =>
  new Set(cut.flatMap((instances) => [...(instances.at(-1)?.slots.get(smId)?.keys() ?? [])]));
