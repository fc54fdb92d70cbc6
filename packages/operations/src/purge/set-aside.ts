/** The folders that a node has set aside because they may be the last copy of some data. Only a purge deletes them. */

import { existsSync, readdirSync, renameSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { nodeFiles } from '@gaios/checkpoint';
import { internalsOf, mayDelete, TIMEOUTS } from '@gaios/checkpoint/internal';
import type { OperatedRuntime } from '@gaios/engine/internal';
import type { MachineServices } from '@gaios/services/internal';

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

  /** Deletes those that the gate lets go. Returns those that stay only because the cluster is not whole. */
  async purge(olderThanMs: number, isClusterWhole: boolean): Promise<string[]> {
    const { ports, checkpoints, node } = this.#runtime;
    const { foreign } = checkpoints;
    const staying: string[] = [];
    for (const path of new Set([
      ...((await ports.storage.purge?.()) ?? []),
      ...this.#databases,
      ...this.#setAsideOrphans(),
      ...foreign,
    ])) {
      const sinceMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
      const data = { kind: 'set aside', ageMs: Math.max(0, node.clock.wallMs() - sinceMs) } as const;
      if (mayDelete(data, { kind: 'order', olderThanMs, isClusterWhole })) {
        const files = foreign.includes(path) ? checkpoints.store.files : nodeFiles;
        await files.remove(path);
        await files.syncFolder(dirname(path));
        if (foreign.includes(path)) internalsOf(checkpoints.store).setAside.delete(path);
      } else if (data.ageMs >= olderThanMs) staying.push(path);
    }
    return staying;
  }

  /**
   * Sets aside the folders `machines/GROUP-LIFE` of the groups that have ended on this node, and returns all such folders.
   * They are renamed at once, because the group may return while they are being deleted.
   */
  #setAsideOrphans(): string[] {
    const { checkpoints, directory, node } = this.#runtime;
    const parent = checkpoints.dataFolder && join(checkpoints.dataFolder, 'machines');
    if (parent === undefined || !existsSync(parent)) return [];
    return readdirSync(parent).flatMap((name) => {
      const [, group, nth, suffix] = /^(\d+)-(\d+)(-set-aside-\d+)?$/.exec(name) ?? [];
      const [groupIdx, life, path] = [Number(group), Number(nth), join(parent, name)];
      if (suffix !== undefined) return path;
      const { reconciler } = directory;
      if (group === undefined || reconciler.hasData(groupIdx, life) || !reconciler.isOver(groupIdx, life))
        return [];
      const kept = `${path}-set-aside-${Math.floor(node.clock.wallMs())}`;
      renameSync(path, kept);
      return kept;
    });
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
