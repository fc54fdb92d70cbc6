/** Finds out which folders of a node share a volume, and measures each volume once. */

import { stat, statfs } from 'node:fs/promises';
import { roomOf, type Room } from '@gaios/sm-base/internal';

export interface Folder {
  readonly holds: 'log' | 'checkpoints' | 'machines';
  readonly path: string;
  /** The size of the state in this folder, estimated from the newest checkpoints. */
  readonly stateBytes: number;
}

export interface Volume extends Room {
  /** The node's folders on this volume. There is at least one. */
  readonly folders: readonly Folder[];
}

export const holds = ({ folders }: Volume, what: Folder['holds']): boolean =>
  folders.some((folder) => folder.holds === what);

const UNKNOWN: Room = { totalBytes: Infinity, freeBytes: Infinity, freeInodes: Infinity };

export class Volumes {
  /** The device of each folder. A node with many groups may have thousands of folders, so each is looked up once. */
  #devices = new Map<string, number>();
  /**
   * The devices whose count of free inodes is trusted, because it was above 0 at some time. Some file systems always
   * report 0.
   */
  readonly #countInodes = new Set<number>();

  /**
   * Groups the folders by volume, and measures each volume. The first volume is the first folder's, and is also assumed
   * for folders that do not exist yet. Never rejects.
   */
  async measure(folders: readonly Folder[]): Promise<Volume[]> {
    const devices = new Map<string, number>();
    const byDevice = new Map<number, Folder[]>();
    // Look up one folder at a time, since the application shares libuv's thread pool.
    for (const folder of folders) {
      const { path } = folder;
      const known = this.#devices.get(path) ?? (await stat(path).catch(() => undefined))?.dev;
      if (known !== undefined) devices.set(path, known);
      const device = known ?? byDevice.keys().next().value ?? -1;
      if (byDevice.get(device)?.push(folder) === undefined) byDevice.set(device, [folder]);
    }
    this.#devices = devices;
    const volumes: Volume[] = [];
    for (const [device, shared] of byDevice) {
      const room = await statfs(shared[0]!.path).then(roomOf, () => UNKNOWN);
      if (room.freeInodes > 0) this.#countInodes.add(device);
      const freeInodes = this.#countInodes.has(device) ? room.freeInodes : Infinity;
      volumes.push({ ...room, freeInodes, folders: shared });
    }
    return volumes;
  }
}
