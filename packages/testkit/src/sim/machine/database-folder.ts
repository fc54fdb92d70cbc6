/** The real folder of a machine on SQLite, as a part of a simulated disk. */

import { cpSync, existsSync } from 'node:fs';
import { basename } from 'node:path';
import type { RealFiles } from './real-files.ts';

export class DatabaseFolder {
  readonly path: string;
  readonly #files: RealFiles;

  constructor(files: RealFiles) {
    this.#files = files;
    this.path = files.newFolder();
  }

  /**
   * The files as they are now, in a new folder. SQLite does not sync its write-ahead log at a commit, so a power failure
   * may lose that. A copy for a checkpoint is left out, since it is removed in the background.
   */
  copy({ losesLog = false } = {}): DatabaseFolder {
    const copy = new DatabaseFolder(this.#files);
    const filter = (path: string): boolean =>
      basename(path) !== 'copy' && !(losesLog && path.endsWith('-wal'));
    if (existsSync(this.path)) cpSync(this.path, copy.path, { recursive: true, filter });
    return copy;
  }
}
