/** A data folder before its node is known (the option `discover`). A folder with any part of a log is never empty. */

import { readdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { NodeFolder } from '@gaios/sm-base/internal';
import { toStorageError } from './base/errors.ts';
import {
  exists,
  folderPaths,
  makeFolder,
  replaceFile,
  segmentsIn,
  type FolderPaths,
} from './folder/files.ts';
import { emptyFolderIdentity, readFolderIdentity, writeFolderIdentity } from './folder/identity.ts';
import { FolderLock } from './folder/lock.ts';
import { lostMarker, readMarker } from './folder/marker.ts';
import { moveDisks, setAsideFolders } from './folder/set-aside.ts';
import { ownerOf } from './mend-marker.ts';
import { SqliteLogStorage, type SqliteStorageOptions } from './sqlite-storage.ts';

/** The subfolder in which a disk is restored. */
const WORKPLACE = 'gaios.restore';
/** The file that says that a cluster exists. */
const MET = 'gaios.met';

export class SqliteNodeFolder implements NodeFolder {
  readonly #options: Omit<SqliteStorageOptions, 'nodeId'>;
  readonly #paths: FolderPaths;
  /** Held while the node looks for its cluster, so that no second process joins with this folder. */
  #lock: FolderLock | undefined;
  #wasOpened = false;

  constructor(options: Omit<SqliteStorageOptions, 'nodeId'>) {
    this.#options = options;
    this.#paths = folderPaths(options.dataDir);
  }

  /** Throws like `SqliteLogStorage.open`. */
  nodeId(): number | undefined {
    const paths = this.#paths;
    try {
      makeFolder(paths.folder);
      const isFirst = !this.#wasOpened && this.#lock === undefined;
      if (isFirst) this.#lock = FolderLock.acquire(paths);
      const recorded = readFolderIdentity(paths.identity);
      if (recorded?.returning !== undefined) moveDisks(paths, recorded, true);
      if (isFirst) this.#removeWorkplace();
      if (recorded?.leaving !== undefined && recorded.returning === undefined) return undefined;
      return readMarker(paths.marker)?.nodeId ?? this.#withoutMarker();
    } catch (error) {
      this.release();
      throw toStorageError(error, { folder: paths.folder });
    }
  }

  /** For a node without a log. It sets aside the checkpoints that it finds, which may have a volume of their own. */
  hasSetAside(): boolean {
    const { identity, checkpoints } = this.#paths;
    return (
      setAsideFolders(this.#paths).length > 0 ||
      readFolderIdentity(identity)?.leaving !== undefined ||
      (exists(checkpoints) &&
        readdirSync(checkpoints).some(
          (name) => /^\d+$/.test(name) && readdirSync(join(checkpoints, name)).length > 0,
        ))
    );
  }

  hasMet(): boolean {
    return exists(join(this.#paths.folder, MET));
  }

  noteMet(): void {
    const { folder } = this.#paths;
    if (this.hasMet()) return;
    try {
      replaceFile(
        join(folder, MET),
        'The node of this folder has met a cluster, and bootstraps no other.\n',
        true,
      );
    } catch (error) {
      throw toStorageError(error, { folder });
    }
  }

  open(nodeId: number): Promise<SqliteLogStorage> {
    this.release();
    this.#wasOpened = true;
    return SqliteLogStorage.open({ ...this.#options, nodeId });
  }

  /** The disk comes in as one that was set aside, so the next start completes a move that was interrupted. */
  async fill(build: (workplace: string) => Promise<string>): Promise<void> {
    const paths = this.#paths;
    this.#lock ??= FolderLock.acquire(paths);
    const workplace = join(paths.folder, WORKPLACE);
    this.#removeWorkplace();
    makeFolder(workplace);
    const built = await build(workplace).catch((error: unknown) => {
      this.#removeWorkplace();
      throw error;
    });
    try {
      const recorded = readFolderIdentity(paths.identity) ?? emptyFolderIdentity;
      if (exists(paths.marker) && recorded.leaving === undefined) throw new Error('it is not empty any more');
      const marked = { ...recorded, returning: relative(paths.folder, built) };
      writeFolderIdentity(paths.identity, marked, true);
      moveDisks(paths, marked, true);
      this.#removeWorkplace();
    } catch (error) {
      throw toStorageError(error, { folder: paths.folder });
    }
  }

  /** Whatever is left there is a copy of the backups. */
  #removeWorkplace(): void {
    rmSync(join(this.#paths.folder, WORKPLACE), { recursive: true, force: true });
  }

  release(): void {
    this.#lock?.release();
    this.#lock = undefined;
  }

  /** The opening tells whether the marker is lost, or the first opening was cut off before it. */
  #withoutMarker(): number | undefined {
    const { database, folder, journal, marker } = this.#paths;
    const owner = exists(database) ? ownerOf(this.#paths) : undefined;
    if (owner !== undefined) return owner.nodeId;
    if (journal.some(exists) || segmentsIn(folder).length > 0) throw lostMarker(marker, 'missing');
    return undefined;
  }
}
