/** The files of the log archive, in a folder or below an S3 prefix. Paths are relative to the backups' destination. */

import { resolve } from 'node:path';
import { join, makeDurableFolder, nodeFiles, parentOf, privateFiles, withFile } from '@gaios/checkpoint';
import { GaiosError } from '@gaios/sm-base';
import { Bucket } from '../adapters/s3.ts';
import type { S3Ports } from '../adapters/s3-requests.ts';
import { isS3, s3Address } from '../api/backup-options.ts';
import type { S3Settings } from '../api/backup-types.ts';

export interface ArchiveStore {
  /** The names of the files and folders in a folder, or in the destination itself for `''`. It may leave out those that sort before `after`. */
  list(folder: string, after?: string): Promise<readonly string[]>;
  read(path: string): AsyncIterable<Uint8Array>;
  /** The file appears whole or not at all, and is durable when this resolves. */
  put(path: string, bytes: Uint8Array<ArrayBuffer>): Promise<void>;
  /** Removes a file or an empty folder, if it exists. */
  remove(path: string): Promise<void>;
}

const READ_BYTES = 256 * 1024;

/** @throws GaiosError INVALID_ARGUMENT */
export const openArchiveStore = (to: string, s3: S3Settings | undefined, ports: S3Ports): ArchiveStore =>
  isS3(to) ? inBucket(to, s3!, ports) : inFolder(resolve(to));

/** The store in a local folder. As in a backup, only the owner can read the files. */
const inFolder = (root: string): ArchiveStore => ({
  list: (folder) => nodeFiles.list(join(root, folder)),
  async *read(path) {
    const file = await nodeFiles.open(join(root, path), 'read');
    try {
      for (let at = 0; ;) {
        const bytes = new Uint8Array(READ_BYTES);
        const count = await file.read(bytes, at);
        if (count === 0) return;
        at += count;
        yield bytes.subarray(0, count);
      }
    } finally {
      await file.close();
    }
  },
  put: async (name, bytes) => {
    const path = join(root, name);
    const part = `${path}.part`;
    await makeDurableFolder(nodeFiles, root);
    await makeDurableFolder(privateFiles, parentOf(path));
    if (bytes.length === 0) return putEmpty(path);
    try {
      await withFile(privateFiles.open(part, 'create'), async (file) => {
        await file.write(bytes, 0);
        await file.sync();
      });
      await nodeFiles.rename(part, path);
    } catch (error) {
      await nodeFiles.remove(part).catch(() => {});
      throw error;
    }
    await nodeFiles.syncFolder(parentOf(path));
  },
  remove: (path) => nodeFiles.remove(join(root, path)),
});

/** An empty file is whole at once. So it needs no `.part`, and several nodes may put it at the same time. */
const putEmpty = async (path: string): Promise<void> => {
  await withFile(privateFiles.open(path, 'create'), (file) => file.sync()).catch((error: unknown) => {
    if (!(error instanceof GaiosError) || error.facts['systemCode'] !== 'EEXIST') throw error;
  });
  await nodeFiles.syncFolder(parentOf(path));
};

const inBucket = (to: string, s3: S3Settings, ports: S3Ports): ArchiveStore => {
  const { bucket: name, key } = s3Address(to);
  const bucket = new Bucket(name, s3, ports);
  const prefix = key === '' || key.endsWith('/') ? key : `${key}/`;
  return {
    list: (folder, after) =>
      bucket.list(folder === '' ? prefix : `${prefix}${folder}/`, { after, folders: true }),
    read: (path) => bucket.download(prefix + path),
    put: (path, bytes) => bucket.put(prefix + path, bytes),
    remove: (path) => bucket.delete(prefix + path),
  };
};
