/** The data folder of a node with the option `discover`, in memory. */

import type { FileSystem, LogStorage } from '@gaios/sm-base';
import type { NodeFolder } from '@gaios/sm-base/internal';
import { MemoryDisk } from '../ports/memory-disk.ts';
import { MemoryVolume, type MemoryFiles } from '../ports/memory-files.ts';

/** A folder, as one process uses it. */
export interface MountedFolder {
  readonly folder: NodeFolder;
  /** The files beside the present disk. They are set aside together with it. */
  readonly files: FileSystem & Pick<MemoryFiles, 'stop'>;
}

export class MemoryFolder {
  disk: MemoryDisk;
  files = new MemoryVolume({ seed: 1 });
  /** Why the disk is to be set aside at the next opening. */
  marked: string | undefined;
  /** The disk that was last set aside. */
  replaced: LogStorage['replaced'];
  /** The replicas that were set aside, each with a copy of the disk at that time. */
  readonly shutOut: { readonly groupIdx: number; readonly disk: MemoryDisk }[] = [];
  /** An empty node has waited here for a cluster that exists. */
  hasMet = false;
  readonly #newDisk: () => MemoryDisk;

  constructor(newDisk = (): MemoryDisk => new MemoryDisk()) {
    this.#newDisk = newDisk;
    this.disk = newDisk();
  }

  get nodeId(): number | undefined {
    return this.marked === undefined && this.disk.storageId !== '' ? this.disk.nodeId : undefined;
  }

  /** `openDisk` opens `disk`, once the node knows its id. */
  mount(openDisk: (nodeId: number, isReplaced: boolean) => Promise<LogStorage>): MountedFolder {
    let files = this.files.open();
    const open = async (nodeId: number): Promise<LogStorage> => {
      const isReplaced = this.#setAsideIfMarked();
      if (isReplaced) files = this.files.open();
      return Object.assign(await openDisk(nodeId, isReplaced), {
        setAside: (why: string) => void (this.marked = why),
        setAsideGroup: (groupIdx: number) =>
          Promise.resolve(`aside-${this.shutOut.push({ groupIdx, disk: this.disk.clone() })}`),
        ...(isReplaced && this.replaced && { replaced: this.replaced }),
      });
    };
    return {
      folder: {
        nodeId: () => this.nodeId,
        hasSetAside: () => (this.marked ?? this.replaced) !== undefined,
        hasMet: () => this.hasMet,
        noteMet: () => void (this.hasMet = true),
        open,
      },
      files: new Proxy(files, {
        get: (_first, name: keyof MemoryFiles) => {
          const member: unknown = files[name];
          return typeof member === 'function' ? (member.bind(files) as unknown) : member;
        },
      }),
    };
  }

  /** Returns whether there was a disk to set aside. */
  #setAsideIfMarked(): boolean {
    if (this.marked === undefined) return false;
    this.replaced = { storageId: this.disk.storageId, why: this.marked, keptIn: 'aside' };
    this.marked = undefined;
    this.disk = this.#newDisk();
    this.files = new MemoryVolume({ seed: 1 });
    return true;
  }
}
