/**
 * The folders for the checkpoints of backups that do not fit on the node's own volume (docs/reference/limits.md, "Disk
 * space"). The store of checkpoints removes each one after its use, and the next start removes what a crash has left.
 */

import { createHash } from 'node:crypto';
import { lstat, mkdtemp, readdir, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { privateFiles } from '@gaios/checkpoint';
import type { TemporaryFolder } from '@gaios/checkpoint/internal';
import { bytesText, reasonOf, type Telemetry } from '@gaios/engine/internal';
import { GaiosError } from '@gaios/sm-base';
import { roomOf } from '@gaios/sm-base/internal';

/** The types of tmpfs and ramfs on Linux. Their files count as the node's memory, so a large one could get it killed. */
const IN_MEMORY = new Set([0x01_02_19_94, 0x85_84_58_f6]);
/** The share of the free space that a checkpoint may take. Other programs need the volume, too. */
const SHARE = 1 / 2;

/** Many systems keep /tmp in memory, and have /var/tmp for large files. */
const parents = (): string[] => {
  const { TMPDIR = '' } = process.env;
  return TMPDIR === '' ? [tmpdir(), '/var/tmp'] : [resolve(TMPDIR)];
};

export const isFull = (error: unknown): error is GaiosError =>
  error instanceof GaiosError && error.code === 'STORAGE_FULL';

/** The error of a backup for which no volume has room. */
export const noRoom = (nodeId: number, groupIdx: number, cause: GaiosError): GaiosError => {
  const { unfit } = cause.facts;
  const why = typeof unfit === 'string' ? ` (${unfit})` : '';
  const detail = `node ${nodeId} has no room for a checkpoint, neither in its data folder nor in a temporary folder${why}. Grow the volume, or restart the node with TMPDIR set to a folder on a disk that has room for twice the state`;
  return new GaiosError('STORAGE_FULL', detail, { facts: { groupIdx, nodeId }, cause });
};

interface TemporaryFoldersParts {
  readonly nodeId: number;
  readonly dataFolder: string;
  readonly telemetry: Telemetry;
  readonly isBelowEncrypted: (path: string) => Promise<boolean>;
}

export class TemporaryFolders {
  /** It differs from that of other nodes on this computer, whose folders may be in use. */
  readonly #prefix: string;
  readonly #parts: TemporaryFoldersParts;
  #removed: Promise<void> | undefined;

  constructor(parts: TemporaryFoldersParts) {
    const { nodeId, dataFolder } = parts;
    const hash = createHash('sha256').update(dataFolder).digest('hex');
    this.#prefix = `gaios-checkpoint-${nodeId}-${hash.slice(0, 16)}-`;
    this.#parts = parts;
  }

  /** Makes a folder that only its owner can read, for a checkpoint of about this size. Rejects with STORAGE_FULL. */
  async make(bytes: number): Promise<TemporaryFolder> {
    await this.removeLeftovers();
    const reasons: string[] = [];
    for (const parent of parents()) {
      const made = await this.#makeIn(parent, bytes).catch(reasonOf);
      if (typeof made !== 'string') return made;
      reasons.push(`${parent}: ${made}`);
    }
    const unfit = reasons.join('; ');
    throw new GaiosError('STORAGE_FULL', `no temporary folder can take the checkpoint (${unfit})`, {
      facts: { unfit },
    });
  }

  /** Removes the folders of earlier processes, once. Never rejects. */
  removeLeftovers(): Promise<void> {
    // The runtime's permissions may not even let the process look for them.
    return (this.#removed ??= this.#removeLeftovers().catch(() => {}));
  }

  /** Resolves with the reason if `parent` is unfit. */
  async #makeIn(parent: string, bytes: number): Promise<TemporaryFolder | string> {
    const prefix = join(parent, this.#prefix);
    const stats = await statfs(parent);
    const { freeBytes } = roomOf(stats);
    if (IN_MEMORY.has(stats.type)) return 'it is kept in memory';
    if (await this.#parts.isBelowEncrypted(prefix)) return 'it is inside a destination of encrypted backups';
    if (bytes > SHARE * freeBytes) return `it has only ${bytesText(freeBytes)} free`;
    // The state may have grown since its last checkpoint, so the writer is told of the share only.
    const keptBytes = freeBytes === Infinity ? 0 : (1 - SHARE) * freeBytes;
    const left = async (path: string): Promise<number> => (await privateFiles.freeBytes!(path)) - keptBytes;
    const root = await mkdtemp(prefix);
    return { root: root.replaceAll('\\', '/'), files: { ...privateFiles, freeBytes: left } };
  }

  async #removeLeftovers(): Promise<void> {
    for (const parent of parents())
      for (const name of await readdir(parent).catch(() => [])) {
        if (!name.startsWith(this.#prefix)) continue;
        const path = join(parent, name);
        await removeOwn(path).catch((error: unknown) =>
          this.#parts.telemetry.log('error', 'an old temporary checkpoint could not be removed: delete it', {
            path,
            error,
          }),
        );
      }
  }
}

/** Any user may have put something with such a name there. */
const removeOwn = async (path: string): Promise<void> => {
  const { uid } = await lstat(path);
  if (uid === (process.getuid?.() ?? uid)) await privateFiles.remove(path);
};
