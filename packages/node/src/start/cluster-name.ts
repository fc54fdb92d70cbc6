/**
 * The file that names the cluster of a data folder. It is read before the folder is opened, because an opening may already
 * set the contents aside. A folder gets the name once it has a log, so a node that has never joined may correct its option.
 */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { CheckedOptions, Telemetry } from '@gaios/engine/internal';
import type { NodeOptions } from '@gaios/operations/internal';
import { GaiosError, printable } from '@gaios/sm-base';
import { CLUSTER_NAME_FILE, exists, replaceFile, toStorageError } from '@gaios/storage-sqlite/internal';

export class FolderName {
  readonly #name: string;
  readonly #isDurable: boolean;
  /** Undefined if there is nothing to write. */
  #path: string | undefined;

  /** Changes nothing. @throws GaiosError STORAGE_WRONG_NODE if the folder has another name, STORAGE_IO */
  constructor(
    { dataDir, ports, formerClusterName }: NodeOptions,
    { clusterName, synchronous }: CheckedOptions,
  ) {
    this.#name = clusterName;
    this.#isDurable = synchronous !== 'off';
    if (dataDir === undefined || ports?.files !== undefined) return;
    const folder = resolve(dataDir);
    const stored = readName(folder);
    if (stored === clusterName) return;
    this.#path = join(folder, CLUSTER_NAME_FILE);
    if (stored === '' || stored === formerClusterName) return;
    const [theirs, ours] = [stored, clusterName].map((name) => printable(JSON.stringify(name)));
    const detail = `${folder} belongs to the cluster ${theirs}, but this node's \`clusterName\` is ${ours}. Correct \`dataDir\` or \`clusterName\`. If you are renaming the cluster, set \`formerClusterName\` to ${theirs}`;
    throw new GaiosError('STORAGE_WRONG_NODE', detail, {
      facts: { folder, clusterName, storedClusterName: stored },
    });
  }

  /** Call when the folder has a log. A full disk must not keep a node from starting, so the next start tries again. */
  store(telemetry: Pick<Telemetry, 'log'>): void {
    const path = this.#path;
    this.#path = undefined;
    try {
      if (path !== undefined) replaceFile(path, `${this.#name}\n`, this.#isDurable);
    } catch (error) {
      telemetry.log('warn', 'the name of the cluster could not be stored in the data folder', { error });
    }
  }
}

/** '' if the folder has none. */
const readName = (folder: string): string => {
  const path = join(folder, CLUSTER_NAME_FILE);
  try {
    return exists(path) ? readFileSync(path, 'utf8').replace(/\n$/, '') : '';
  } catch (error) {
    throw toStorageError(error, { folder });
  }
};
