/** A file system in an image file, whose power a test can cut. It needs `needs('root', 'loop', 'xfs_io')`. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, realpathSync, truncateSync, writeFileSync } from 'node:fs';

/** XFS refuses less than 300 MB. The image is sparse. */
const IMAGE_BYTES = 512 * 2 ** 20;

const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { encoding: 'utf8' }).trim();

export class LoopDisk {
  readonly path: string;
  readonly #image: string;
  readonly #options: string;

  /** Creates the folder and an image beside it, and mounts the image. */
  constructor(path: string, kind: 'ext4' | 'xfs' = 'ext4') {
    mkdirSync(path);
    this.path = realpathSync(path);
    this.#image = `${this.path}.img`;
    // By default, ext4 commits its journal every five seconds, which would hide a missing sync.
    this.#options = kind === 'ext4' ? 'loop,commit=600' : 'loop';
    writeFileSync(this.#image, '', { flag: 'wx' });
    truncateSync(this.#image, IMAGE_BYTES);
    run(`mkfs.${kind}`, '-q', this.#image);
    run('mount', '-o', this.#options, this.#image, this.path);
  }

  /** Drops all that was not synced. Every access fails until `powerOn`. */
  cutPower(): void {
    // On a plain folder, the command would shut down the file system of the host.
    if (!this.#isMounted) throw new Error(`${this.path} is not the mount of ${this.#image}`);
    run('xfs_io', '-x', '-c', 'shutdown', this.path);
  }

  /** No process may have a file open. */
  powerOn(): void {
    run('umount', this.path);
    run('mount', '-o', this.#options, this.#image, this.path);
  }

  unmount(): void {
    if (this.#isMounted) run('umount', '--lazy', this.path);
  }

  get #isMounted(): boolean {
    const device = spawnSync('findmnt', ['-no', 'SOURCE', '--mountpoint', this.path])
      .stdout.toString()
      .trim();
    return /^\/dev\/loop\d+$/.test(device) && run('losetup', '-nO', 'BACK-FILE', device) === this.#image;
  }
}
