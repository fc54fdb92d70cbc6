/**
 * While a trial runs, the data folder has the empty folder `trials/<group>-<smId>/<hash of the release>`. A process that
 * finds such a marker knows that an earlier process has ended in that trial.
 */

import type { MachineTarget } from '@gaios/handles/internal';
import type { FileSystem } from '@gaios/sm-base';

/** Undefined for a node without files. */
type DataFolder = { readonly files: FileSystem; readonly path: string } | undefined;

export class TrialMarkers {
  readonly #data: DataFolder;
  /** The markers that this process has written. If one remains, only its removal has failed. */
  readonly #written = new Set<string>();
  readonly #underWay = new Set<Promise<unknown>>();

  constructor(data: DataFolder) {
    this.#data = data;
  }

  /** A node that closes waits for this, so that it leaves no marker. */
  get removed(): Promise<unknown> | undefined {
    return this.#underWay.size === 0 ? undefined : Promise.allSettled(this.#underWay);
  }

  async wasInterrupted(target: MachineTarget, hash: string): Promise<boolean> {
    const marker = `${this.#folderOf(target)}/${hash}`;
    return !this.#written.has(marker) && (await this.#data?.files.stat(marker)) !== undefined;
  }

  /** Rejects with the errors of storage if the marker cannot be written. The trial has not run then. */
  around<T>(target: MachineTarget, hash: string, trial: () => Promise<T>): Promise<T> {
    const work = this.#around(this.#folderOf(target), hash, trial).finally(() => this.#underWay.delete(work));
    this.#underWay.add(work);
    return work;
  }

  async #around<T>(folder: string, hash: string, trial: () => Promise<T>): Promise<T> {
    if (this.#data === undefined) return trial();
    const { files, path } = this.#data;
    this.#written.add(`${folder}/${hash}`);
    try {
      await files.makeFolder(`${folder}/${hash}`);
      // A trial that exhausts the memory may take the whole computer down.
      for (const each of [folder, `${path}/trials`, path || '/']) await files.syncFolder(each);
      return await trial();
    } finally {
      await this.#remove(this.#data, folder, hash).catch(() => {});
    }
  }

  /** The markers of other releases stay, since a deployment may go back to one of those. */
  async #remove({ files, path }: NonNullable<DataFolder>, folder: string, hash: string): Promise<void> {
    const isLast = (await files.list(folder)).every((name) => name === hash);
    await files.remove(isLast ? folder : `${folder}/${hash}`);
    await files.syncFolder(isLast ? `${path}/trials` : folder);
  }

  #folderOf({ groupIdx, smId }: MachineTarget): string {
    return `${this.#data?.path}/trials/${groupIdx}-${smId}`;
  }
}
