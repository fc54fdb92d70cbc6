/** Compares the tables of slots in repaired folders, since a repair may take one group of a move further back than the other. */

import {
  conflictLines,
  OfflineState,
  slotConflicts,
  type SlotConflict,
  type SlotTable,
} from '@gaios/engine/internal';
import { CONFLICT_ADVICE } from '@gaios/sm-base/internal';
import type { GroupLog } from '@gaios/backups/restore/internal';
import { withLogFolder } from './folder.ts';

/** The table of a group after this instance. It needs no machine. */
export const slotTableOf = async (log: GroupLog, upTo = log.meta.chosenUpTo): Promise<SlotTable> => {
  const state = new OfflineState(log.groupIdx, log.life);
  const base = await log.restore(state, upTo);
  for await (const { instanceId, value } of log.records((base?.manifest.instanceId ?? 0) + 1, upTo))
    state.open(instanceId, value);
  return state.slots;
};

/**
 * Empty if the folders lack a group, or its log cannot be read, since they then prove nothing. That is no failure of the
 * repair, and the running cluster compares the tables, too.
 */
export const conflictsIn = async (
  folders: readonly string[],
  signal: AbortSignal,
): Promise<SlotConflict[]> => {
  const tables = new Map<number, SlotTable>();
  const reached = new Map<number, number>();
  const named = new Set<number>();
  for (const path of folders)
    await withLogFolder(path, signal, async (folder) => {
      if (!(await folder.hasMovedSlots())) return;
      for (const groupIdx of [...folder.groupIdxs, ...(await folder.lacking())]) named.add(groupIdx);
      for (const log of folder.groupIdxs.map((groupIdx) => folder.group(groupIdx))) {
        const { groupIdx, meta } = log;
        if (meta.chosenUpTo <= (reached.get(groupIdx) ?? -1)) continue;
        tables.set(groupIdx, await slotTableOf(log));
        reached.set(groupIdx, meta.chosenUpTo);
      }
    }).catch(() => signal.throwIfAborted());
  return [...named].every((groupIdx) => tables.has(groupIdx)) ? slotConflicts(tables) : [];
};

/** Empty without conflicts. */
export const conflictsWarning = (conflicts: readonly SlotConflict[]): string =>
  conflicts.length === 0
    ? ''
    : `${conflictLines(conflicts)
        .map((line) => `warning: ${line}\n`)
        .join(
          '',
        )}Calls for these slots fail until you have chosen their owners. Start the nodes. ${CONFLICT_ADVICE}.\n`;
