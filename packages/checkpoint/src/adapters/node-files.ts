/**
 * Implements the `FileSystem` port with node:fs. No other file of this package accesses the disk. Errors are converted
 * to `GaiosError`.
 */

import { constants, fsync } from 'node:fs';
import { type FileHandle, link, lstat, mkdir, open, readdir, rename, rm, statfs } from 'node:fs/promises';
import { promisify } from 'node:util';
import { GaiosError, type FileStat, type FileSystem, type OpenFile, type OpenMode } from '@gaios/sm-base';
import { roomOf } from '@gaios/sm-base/internal';

const { O_CREAT, O_EXCL, O_RDONLY, O_RDWR } = constants;
/**
 * The flag that makes `open` refuse a symbolic link. Windows lacks this flag, so it is 0 there. Links are rare on
 * Windows, and callers check with `stat` first.
 */
const O_NOFOLLOW = constants.O_NOFOLLOW ?? 0;

const FLAGS: Readonly<Record<OpenMode, number>> = {
  read: O_RDONLY | O_NOFOLLOW,
  create: O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW,
  update: O_RDWR | O_NOFOLLOW,
};

const FULL = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

const codeOf = (error: unknown): string => {
  const { code } = (error ?? {}) as { readonly code?: unknown };
  return typeof code === 'string' ? code : 'unknown';
};

const attempt = async <T>(operation: string, path: string, act: () => Promise<T>): Promise<T> => {
  try {
    return await act();
  } catch (cause) {
    const systemCode = codeOf(cause);
    const facts = { path, operation, systemCode };
    const code = FULL.has(systemCode) ? 'STORAGE_FULL' : 'STORAGE_IO';
    throw new GaiosError(code, `${operation} of ${path}: ${systemCode}`, { facts, cause });
  }
};

/** Runs `act`, and returns `instead` if `act` fails because the path does not exist. */
const unlessMissing = async <T>(instead: T, act: () => Promise<T>): Promise<T> => {
  try {
    return await act();
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return instead;
    throw error;
  }
};

/**
 * Syncs a file by its descriptor. `FileHandle.sync()` is avoided, because it throws under Yarn's Plug'n'Play, which
 * replaces `open`.
 */
const sync = ({ fd }: FileHandle): Promise<void> => promisify(fsync)(fd);

class NodeFile implements OpenFile {
  readonly #handle: FileHandle;
  readonly #path: string;
  #closed = false;

  constructor(handle: FileHandle, path: string) {
    this.#handle = handle;
    this.#path = path;
  }

  async read(buffer: Uint8Array, position: number): Promise<number> {
    const { length } = buffer;
    const { bytesRead } = await attempt('read', this.#path, () =>
      this.#handle.read(buffer, 0, length, position),
    );
    return bytesRead;
  }

  async write(bytes: Uint8Array, position: number): Promise<void> {
    // Write until all bytes are written, since a write on a nearly full disk may take only a part. The next write then
    // fails with the reason.
    for (let done = 0; done < bytes.length;) {
      const { bytesWritten } = await attempt('write', this.#path, () =>
        this.#handle.write(bytes, done, bytes.length - done, position + done),
      );
      if (bytesWritten === 0) {
        const facts = { path: this.#path, operation: 'write', systemCode: 'unknown' };
        throw new GaiosError('STORAGE_IO', `write of ${this.#path}: nothing was written`, { facts });
      }
      done += bytesWritten;
    }
  }

  truncate(size: number): Promise<void> {
    return attempt('truncate', this.#path, () => this.#handle.truncate(size));
  }

  async size(): Promise<number> {
    const { size } = await attempt('stat', this.#path, () => this.#handle.stat());
    return size;
  }

  sync(): Promise<void> {
    return attempt('sync', this.#path, () => sync(this.#handle));
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await attempt('close', this.#path, () => this.#handle.close());
  }
}

const kindOf = (stats: Awaited<ReturnType<typeof lstat>>): FileStat['kind'] => {
  if (stats.isSymbolicLink()) return 'link';
  if (stats.isDirectory()) return 'folder';
  return stats.isFile() ? 'file' : 'other';
};

/**
 * Returns a file system that creates folders with these `permissions`. New files get the same permissions, without the
 * execute bits.
 */
const filesWith = (permissions: number): FileSystem => ({
  makeFolder: async (path) => {
    await attempt('makeFolder', path, () => mkdir(path, { recursive: true, mode: permissions }));
  },
  list: (path) =>
    attempt('list', path, () => unlessMissing<string[]>([], async () => (await readdir(path)).toSorted())),
  stat: (path) =>
    attempt('stat', path, () =>
      unlessMissing<FileStat | undefined>(undefined, async () => {
        const stats = await lstat(path);
        return { kind: kindOf(stats), size: stats.size };
      }),
    ),
  open: (path, mode) =>
    attempt('open', path, async () => new NodeFile(await open(path, FLAGS[mode], permissions & 0o666), path)),
  rename: (from, to) => attempt('rename', from, () => rename(from, to)),
  remove: (path) => attempt('remove', path, () => rm(path, { recursive: true, force: true })),
  syncFolder: (path) =>
    attempt('syncFolder', path, async () => {
      const handle = await open(path, O_RDONLY);
      try {
        await sync(handle);
      } finally {
        await handle.close();
      }
    }),
  link: (from, to) =>
    link(from, to).then(
      () => true,
      () => false,
    ),
  isSameFile: (one, other) =>
    attempt('stat', one, () =>
      unlessMissing(false, async () => {
        const [a, b] = await Promise.all([lstat(one, { bigint: true }), lstat(other, { bigint: true })]);
        // Some file systems report the inode number 0 for every file, so 0 does not prove that the files are the same.
        return a.ino !== 0n && a.ino === b.ino && a.dev === b.dev;
      }),
    ),
  freeBytes: (path) => attempt('freeBytes', path, async () => roomOf(await statfs(path)).freeBytes),
});

export const nodeFiles: FileSystem = filesWith(0o777);

/** The file system for a node's own data. Only a file's owner and the members of its Unix group can access it. */
export const dataFiles: FileSystem = filesWith(0o770);

/**
 * A file system that creates files which only their owner can read. It is for copies of data outside the data folder.
 */
export const privateFiles: FileSystem = filesWith(0o700);
