/** A data folder before its node is known (the option `discover`). A folder with any part of a log is never empty. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeFolder } from '@gaios/sm-base/internal';
import { toStorageError } from './base/errors.ts';
import { exists, folderPaths, makeFolder, segmentsIn, type FolderPaths } from './folder/files.ts';
import { readFolderIdentity } from './folder/identity.ts';
import { FolderLock } from './folder/lock.ts';
import { lostMarker, readMarker } from './folder/marker.ts';
import { moveDisks, setAsideFolders } from './folder/set-aside.ts';
import { ownerOf } from './mend-marker.ts';
import { SqliteLogStorage, type SqliteStorageOptions } from './sqlite-storage.ts';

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
      if (!this.#wasOpened) this.#lock ??= FolderLock.acquire(paths);
      const recorded = readFolderIdentity(paths.identity);
      if (recorded?.returning !== undefined) moveDisks(paths, recorded, true);
      else if (recorded?.leaving !== undefined) return undefined;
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

  open(nodeId: number): Promise<SqliteLogStorage> {
    this.release();
    this.#wasOpened = true;
    return SqliteLogStorage.open({ ...this.#options, nodeId });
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
