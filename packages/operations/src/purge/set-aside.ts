/** The folders that a node has set aside because they may be the last copy of some data. Only a purge deletes them. */

import { existsSync, rmdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { nodeFiles } from '@gaios/checkpoint';
import { internalsOf, mayDelete, TIMEOUTS } from '@gaios/checkpoint/internal';
import type { OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';
import { setAsideOrphans } from './orphans.ts';

const UNPROVEN =
  'a purge has left files that may belong to a group that has ended. If no machine uses them, delete them yourself';

export class SetAsideFolders {
  readonly #runtime: OperatedRuntime<MachineServices>;
  #found: { readonly atMs: number; readonly paths: readonly string[] } = { atMs: -Infinity, paths: [] };

  constructor(runtime: OperatedRuntime<MachineServices>) {
    this.#runtime = runtime;
  }

  /** One line for each folder. */
  get notices(): string[] {
    const { node, checkpoints, ports } = this.#runtime;
    const nowMs = node.clock.monotonicMs();
    if (nowMs >= this.#found.atMs + TIMEOUTS.setAsideMs)
      this.#found = { atMs: nowMs, paths: [...this.#disks, ...this.#databases] };
    const found = new Set([...this.#found.paths, ...checkpoints.setAside.values()]);
    // The disk that was replaced last has a line of its own, as have the folders of damaged machines.
    const { replaced, isReplacedDeleted } = ports.storage;
    const named = isReplacedDeleted === true ? undefined : replaced?.keptIn;
    return [...[...found].filter(existsSync), ...checkpoints.foreign]
      .filter((path) => !checkpoints.damagedFolders.has(path) && basename(path) !== named)
      .map(
        (path) =>
          `${path} was set aside, and may be the last copy of some data. Delete it once you are sure that the cluster has that data (docs/checkpoints.md)`,
      );
  }

  /**
   * Deletes those that the gate lets go. `staying` stay only because the cluster is not whole, and `unproven` because they may
   * be in use.
   */
  async purge(
    olderThanMs: number,
    isClusterWhole: boolean,
  ): Promise<{ staying: string[]; unproven: string[] }> {
    const { ports, checkpoints, directory, node } = this.#runtime;
    const { foreign, dataFolder } = checkpoints;
    const disks = (await ports.storage.purge?.()) ?? [];
    const { setAside: orphans, unproven } =
      dataFolder === undefined
        ? { setAside: [], unproven: [] }
        : setAsideOrphans(join(dataFolder, 'machines'), directory, node.clock.wallMs());
    if (unproven.length > 0) node.telemetry.log('warn', UNPROVEN, { paths: unproven });
    const staying: string[] = [];
    for (const path of new Set([...disks, ...this.#databases, ...orphans, ...foreign])) {
      const sinceMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
      const data = { kind: 'set aside', ageMs: Math.max(0, node.clock.wallMs() - sinceMs) } as const;
      if (mayDelete(data, { kind: 'order', olderThanMs, isClusterWhole })) {
        const files = foreign.includes(path) ? checkpoints.store.files : nodeFiles;
        await files.remove(path);
        await files.syncFolder(dirname(path));
        if (foreign.includes(path)) internalsOf(checkpoints.store).setAside.delete(path);
      } else if (data.ageMs >= olderThanMs) staying.push(path);
    }
    for (const path of orphans) removeIfEmpty(dirname(path));
    return { staying, unproven };
  }

  get #disks(): readonly string[] {
    try {
      return this.#runtime.ports.storage.setAsideFolders?.() ?? [];
    } catch {
      // The status is needed most when the disk fails.
      return [];
    }
  }

  get #databases(): string[] {
    const { groups, services } = this.#runtime;
    return groups.all.flatMap(({ groupIdx }) => services.purging(groupIdx)).flatMap((each) => each.setAside);
  }
}

const removeIfEmpty = (folder: string): void => {
  try {
    rmdirSync(folder);
  } catch {}
};
