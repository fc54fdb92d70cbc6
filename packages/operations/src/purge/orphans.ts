/**
 * What groups that have ended on this node have left in `<dataDir>/machines/GROUP-LIFE`. Programs keep files of their own
 * under such names, too. So the name only says where to look, and each state in such a folder needs a proof that it is unused.
 */

import { existsSync, readdirSync, realpathSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { OperatedRuntime } from '@gaios/engine/internal';

/** Gaios 0.10.0 has renamed such folders as a whole. */
const FOLDER = /^(\d+)-(\d+)(-set-aside-\d+)?$/;
/** The folder in which a machine on SQLite or a `FolderStateMachine` keeps its state of a group, and what it puts there. */
const STATE = /^group-(\d+)-sm-\d+(-set-aside-\d+)?$/;
const STATE_FILE = /^((state-\d+|incoming)\.db.*|store|replaced|incoming|copy|lock)$/;

type Directory = OperatedRuntime<never>['directory'];

export interface Orphans {
  /** The states that no machine uses. */
  readonly setAside: string[];
  /** What may be left of a group, or may be in use. */
  readonly unproven: string[];
}

/** Renames the unused states at once, because their group may return while they are being deleted. */
export const setAsideOrphans = (parent: string, directory: Directory, nowMs: number): Orphans => {
  const { reconciler } = directory;
  const incarnations = new Map(directory.show().map(({ groupIdx, life }) => [groupIdx, life]));
  const hasEnded = (groupIdx: number, life: number): boolean =>
    !reconciler.hasData(groupIdx, life) && reconciler.isOver(groupIdx, life);
  /** Either the group is gone from this node, or the same machine has another state for the present incarnation. */
  const isUnused = (groupIdx: number, folder: string, name: string): boolean => {
    const life = incarnations.get(groupIdx);
    if (life === undefined) return false;
    if (hasEnded(groupIdx, life) && !reconciler.hasData(groupIdx, Infinity)) return true;
    const successor = join(parent, `${groupIdx}-${life}`, name);
    return isState(successor) && realpathSync(successor) !== realpathSync(join(folder, name));
  };
  const found: Orphans = { setAside: [], unproven: [] };
  for (const folderName of namesIn(parent) ?? []) {
    const [, group, life, wasRenamed] = FOLDER.exec(folderName) ?? [];
    const groupIdx = Number(group);
    if (group === undefined || !(wasRenamed || hasEnded(groupIdx, Number(life)))) continue;
    const folder = join(parent, folderName);
    for (const name of namesIn(folder) ?? []) {
      const path = join(folder, name);
      const [, owner, isSetAside] = (isState(path) && STATE.exec(name)) || [];
      if (owner === group && isSetAside) found.setAside.push(path);
      else if (owner === group && isUnused(groupIdx, folder, name)) {
        const kept = `${path}-set-aside-${Math.floor(nowMs)}`;
        renameSync(path, kept);
        found.setAside.push(kept);
      }
      // The state of another group is where its machine keeps it, and goes with that group.
      else if (owner === undefined || owner === group || wasRenamed) found.unproven.push(path);
    }
  }
  return found;
};

/** Undefined unless it is a folder. */
const namesIn = (path: string): string[] | undefined =>
  existsSync(path) && statSync(path).isDirectory() ? readdirSync(path).toSorted() : undefined;

/** An interrupted purge may leave the folder empty. */
const isState = (path: string): boolean => {
  const names = namesIn(path);
  return names !== undefined && (names.length === 0 || names.some((name) => STATE_FILE.test(name)));
};
