/**
 * Takes the data of `gaios dev` from one version of the code to the next. New code must not replay old commands, so:
 *
 * 1. When the nodes have stopped, the old code turns their logs into a backup, the folder `saved`.
 * 2. The new code fits that backup to its classes, and restores it into new folders for the nodes.
 *
 * After a crash there is no `saved`, and the new code has to do the first step, too. If the code is known to be the same,
 * the nodes just start on their folders. Each step ends with a rename, and `saved` goes last, so an interrupted start begins
 * again with the same data.
 */

import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { isSnapshotMachine, printable } from '@gaios/sm-base';
import { withoutCheckpoints } from '@gaios/checkpoint';
import { importCheckpoints, makeMachines, nodeFolder, type LogFolder } from '@gaios/backups/restore/internal';
import { restorePorts } from 'gaios/command/internal';
import { usageError } from '../failure.ts';
import { withFolderOrBackup, withLogFolder } from '../log/folder.ts';
import type { MachinesModule } from '../module/types.ts';
import { carryOver, type Change } from './carry-over.ts';
import { NODE_IDS } from './cluster.ts';
import type { DevSettings } from './protocol.ts';
import { COPY_FILE, isCopy } from './staging.ts';

/** The data must not be left half way, so Ctrl-C does not interrupt this. */
const NEVER = new AbortController().signal;

export class DevData {
  readonly #settings: DevSettings;
  readonly #module: MachinesModule;
  readonly #say: (text: string) => void;
  readonly #saved: string;
  readonly #work: string;

  constructor(settings: DevSettings, module: MachinesModule, say: (text: string) => void) {
    this.#settings = settings;
    this.#module = module;
    this.#say = say;
    this.#saved = join(settings.folder, 'saved');
    this.#work = join(settings.folder, 'reloading');
  }

  /** Call this before the nodes start. If it rejects, the data are as they were. */
  async prepare({ isSameCode }: { readonly isSameCode: boolean }): Promise<void> {
    const { folder, nodes, isRestored, isReload } = this.#settings;
    if (!isSameCode && !existsSync(this.#saved) && this.#nodeFolders.length > 0)
      await this.#save(!isRestored || isReload === true);
    if (!existsSync(this.#saved)) return;
    const backup = this.#emptyWork('backup');
    const changes = await withFolderOrBackup(this.#saved, NEVER, (saved) => this.#carryOver([saved], backup));
    if (changes === undefined) return rmSync(this.#saved, { recursive: true });
    const out = join(this.#work, 'nodes');
    await importCheckpoints({
      ports: restorePorts,
      fetch: () => Promise.resolve(backup),
      out,
      nodes: nodes.map(({ nodeId, peer }) => ({ nodeId, address: peer, role: 'voter' })),
      as: isCopy(folder) ? 'copy' : 'production',
      partial: true,
      keepsGids: true,
      isOwn: true,
      signal: NEVER,
      onBegin: () => () => {},
    });
    // The last run may have had more nodes.
    for (const nodeId of NODE_IDS) rmSync(nodeFolder(folder, nodeId), { recursive: true, force: true });
    for (const { nodeId } of nodes) renameSync(nodeFolder(out, nodeId), nodeFolder(folder, nodeId));
    if (!this.#tell(changes, [this.#saved])) renameSync(this.#saved, join(this.#work, 'done'));
    rmSync(this.#work, { recursive: true });
  }

  /** Call this when the nodes have stopped. */
  save(): Promise<void> {
    return this.#save(false);
  }

  get #nodeFolders(): string[] {
    return NODE_IDS.map((nodeId) => nodeFolder(this.#settings.folder, nodeId)).filter((path) =>
      existsSync(join(path, 'checkpoints')),
    );
  }

  async #save(isAfterCrash: boolean): Promise<void> {
    const paths = this.#nodeFolders;
    const backup = this.#emptyWork('backup');
    const open = (folders: readonly LogFolder[]): Promise<Change[] | undefined> => {
      const path = paths[folders.length];
      if (path === undefined) return this.#carryOver(folders, backup);
      return withLogFolder(path, NEVER, (folder) => open([...folders, folder]));
    };
    const changes = await open([]);
    if (changes !== undefined && readdirSync(backup).includes('0')) {
      renameSync(backup, this.#saved);
      if (isAfterCrash)
        this.#say(
          `The last run did not save its state, so its log was replayed${this.#module.built ? '' : ' with the current code'}.`,
        );
      this.#tell(changes, paths);
    }
    rmSync(this.#work, { recursive: true });
  }

  /**
   * Moves the state to the new code by way of checkpoints, and returns what has changed. Returns undefined if the
   * machines cannot be moved that way. The nodes then replay their logs, as any node does.
   */
  async #carryOver(folders: readonly LogFolder[], to: string): Promise<Change[] | undefined> {
    for (const folder of folders.slice(0, 1))
      for (const groupIdx of folder.groupIdxs) {
        const made = await makeMachines(folder, folder.group(groupIdx), this.#module);
        const machines = made.machines.users();
        await made.close();
        // A function `stateMachines` chooses the folders of its machines itself.
        const hasOwnFiles = this.#module.names.length === 0 && !machines.every(isSnapshotMachine);
        if (hasOwnFiles || withoutCheckpoints(machines).length > 0) return this.#checkNodeCount();
      }
    return carryOver(folders, this.#module, to);
  }

  /** Logs, unlike checkpoints, are tied to their members. */
  #checkNodeCount(): undefined {
    const { length } = this.#nodeFolders;
    if (length === 0 || (length === 1) === (this.#settings.nodes.length === 1)) return undefined;
    throw usageError(
      `these machines cannot move their data between one node and three. Start ${length === 1 ? 'with' : 'without'} a debugger, as before, or choose another --data-dir`,
    );
  }

  /**
   * Prints the changes. If anything was dropped, moves the folders that still have it into a data folder of their own,
   * and returns true.
   */
  #tell(changes: readonly Change[], sources: readonly string[]): boolean {
    for (const text of new Set(changes.map((change) => change.text))) this.#say(`${text}.`);
    if (!changes.some(({ isLoss }) => isLoss)) return false;
    const kept = join(this.#settings.folder, `before-${new Date().toISOString().replaceAll(':', '')}`);
    mkdirSync(kept);
    const mark = join(this.#settings.folder, COPY_FILE);
    if (existsSync(mark)) copyFileSync(mark, join(kept, COPY_FILE));
    for (const path of sources) renameSync(path, join(kept, basename(path)));
    const shown = relative('', kept).startsWith('..') ? kept : relative('', kept);
    this.#say(`To get the dropped data back, undo the change and start with --data-dir ${printable(shown)}`);
    return true;
  }

  #emptyWork(name: string): string {
    rmSync(this.#work, { recursive: true, force: true });
    mkdirSync(join(this.#work, name), { recursive: true, mode: 0o700 });
    return join(this.#work, name);
  }
}
