/**
 * A running disk that was rolled back. Peers that have stored a later incarnation of the disk must refuse it by themselves.
 * For all other peers (their disk is newer, or had not stored that incarnation yet), the simulator acts as an operator who
 * knows that they must not talk to the copy.
 */

import { decodeNodeRecord } from '@gaios/master';
import type { MemoryDisk } from '../../ports/memory-disk.ts';

export class RolledBackDisk {
  readonly #storageId: string;
  readonly #boot: number;
  readonly #written: number;

  constructor({ storageId, boot, written }: MemoryDisk) {
    this.#storageId = storageId;
    this.#boot = boot;
    this.#written = written;
  }

  /**
   * Whether the content of `disk` is enough to recognise this copy as outdated, however often the copy is restarted.
   */
  isKnownBy(disk: MemoryDisk): boolean {
    const seen = decodeNodeRecord(disk.nodeRecord)?.disks?.find(
      ({ storageId }) => storageId === this.#storageId,
    );
    return seen !== undefined && seen.boot > this.#boot && seen.commits > this.#written;
  }

  warn(disk: MemoryDisk): string | undefined {
    return this.isKnownBy(disk) ? undefined : 'the operator knows that this is an old copy';
  }
}
