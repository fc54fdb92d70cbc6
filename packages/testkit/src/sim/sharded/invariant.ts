/**
 * Checks a user's invariant over all groups on one cut of their logs. The simulator has checked that a checkpoint holds
 * what the log up to its instance makes. So a backup is restored by executing the logs on new objects.
 */

import { groupOfKey, slotOfKey } from '@gaios/handles/internal';
import { SimViolation, violated } from '../checkers/violation.ts';
import type { Routes } from '../cluster/routes.ts';
import type { AllGroups, Workload } from '../workload/workload.ts';
import { Copy, type CopyParts } from './copy.ts';
import { movedIn, ownerIn, type Cut } from './history.ts';

export interface InvariantParts extends CopyParts {
  readonly routes: Routes;
  readonly workload: Pick<Workload, 'invariant'>;
}

/** @throws SimViolation */
export const checkInvariant = (parts: InvariantParts, cut: Cut, isBackup: boolean): Promise<void> =>
  Copy.using(parts, [...cut.keys()], async (copies) => {
    const { routes, workload, files } = parts;
    const instances = cut.map(({ length }) => length).join(', ');
    const where = isBackup
      ? `in a restored backup, whose groups are at the instances ${instances}`
      : 'at the end';
    const ownerOf = (smId: number, slot: number): number =>
      ownerIn(cut, smId, slot, routes.groupsOf(smId), where);
    for (const [groupIdx, copy] of copies.entries()) await copy.replay(cut[groupIdx]!);
    // A restored cluster ends the moves that were under way.
    for (const smId of routes.movable)
      for (const slot of movedIn(cut, smId)) {
        const owner = ownerOf(smId, slot);
        for (const [groupIdx, copy] of copies.entries()) {
          const state = cut[groupIdx]!.at(-1)?.slots.get(smId)?.get(slot)?.state ?? 'gone';
          if (groupIdx !== owner && state !== 'gone') await copy.drop(smId, slot);
        }
      }
    const all: AllGroups = {
      isBackup,
      read: <T>(smId: number, key: string, query: unknown): Promise<T> => {
        const groups = routes.groupsOf(smId);
        const slot = routes.movable.has(smId) ? slotOfKey(key, groups) : undefined;
        const groupIdx = slot === undefined ? groupOfKey(key, groups) : ownerOf(smId, slot);
        const copy = copies[groupIdx] ?? violated('invariant', `the run has no group ${groupIdx}`);
        return copy.query(smId, routes.queryFor(smId, key, query), slot) as Promise<T>;
      },
      readAll: <T>(smId: number, query: unknown): Promise<T[]> => {
        const having = copies.filter((copy) => copy.has(smId));
        if (having.length === 0) violated('invariant', `no group has machine ${smId}`);
        return Promise.all(having.map((copy) => copy.query(smId, query) as Promise<T>));
      },
    };
    const checked = (async (): Promise<unknown> => await workload.invariant?.(all))().then(
      (result) => (result === false ? 'it returned false' : undefined),
      (error: unknown) => {
        if (error instanceof SimViolation) throw error;
        return (error as Partial<Error> | undefined)?.stack ?? String(error);
      },
    );
    const problem = await Promise.race([checked, files.waited(checked, 'workload.invariant')]);
    if (problem !== undefined) violated('invariant', `${where}: ${problem}`);
  });
