/** The data folder of a pod. */

import { decodeConcluded } from '@gaios/core';
import type { MemoryDisk, MemoryVolume } from '@gaios/testkit-base';
import { MemoryFolder } from '@gaios/testkit-base/internal';
import { entriesIn } from './recovery/journal.ts';

/** How a volume has gone out of service. */
export interface Loss {
  readonly atMs: number;
  /** Why the cluster may have had no chance to replace it. Undefined: it had one. */
  readonly excuse: string | undefined;
}

const entriesOnDisk = (disk: MemoryDisk): string[] =>
  disk
    .groups()
    .flatMap(({ groupIdx }) => disk.peek(groupIdx).records.flatMap(({ value }) => entriesIn(value)));

const entriesInFiles = (files: MemoryVolume): string[] =>
  files.paths().flatMap((path) => {
    const file = files.find(path);
    return file?.kind === 'file' ? entriesIn(file.bytes.subarray(0, file.size)) : [];
  });

export class Volume extends MemoryFolder {
  readonly zone: string | undefined;
  /** `Node.run` has resolved on it. */
  hasServed = false;
  loss: Loss | undefined;
  /** When its node was last known to run, with nothing in the way of its peers. */
  reachedMs = -Infinity;
  /** Each disk that it has had, with the files beside it. A disk that is set aside stays in the folder. */
  readonly contents = new Map<MemoryDisk, MemoryVolume>();

  constructor(zone: string | undefined) {
    super();
    this.zone = zone;
  }

  get hasData(): boolean {
    return this.replaced !== undefined || (this.disk.peek(0).meta?.chosenUpTo ?? 0) > 0;
  }

  get hasPendingRepair(): boolean {
    return this.files.find('/repair.pending') !== undefined;
  }

  /** The entries of journals that somebody could still get out of the folder. */
  get entries(): string[] {
    const disks = [...this.contents.keys(), ...this.shutOut.map(({ disk }) => disk)];
    return [...disks.flatMap(entriesOnDisk), ...[...this.contents.values()].flatMap(entriesInFiles)];
  }

  /** The generation of the group that its disk has, or had when that disk was set aside. */
  historyIdOf(groupIdx: number, storageId: string = this.disk.storageId): number | undefined {
    const disk = [this.disk, ...this.contents.keys()].find((each) => each.storageId === storageId);
    const bytes = disk?.groups().find((each) => each.groupIdx === groupIdx)?.meta.configuration;
    return (bytes && decodeConcluded(bytes)?.configuration.gid) || undefined;
  }
}
