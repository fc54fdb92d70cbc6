/** Writes a backup into a folder, durably, and so that only its owner can read it. */

import { join, makeDurableFolder, nodeFiles, parentOf, privateFiles, withFile } from '@gaios/checkpoint';
import { gathered } from '@gaios/checkpoint/internal';
import { GaiosError } from '@gaios/sm-base';
import type { BackupWriter } from './ports.ts';
import { fillTarget } from './target.ts';

/** A socket gives pieces of 64 KiB, and each write costs a trip to another thread. */
const WRITE_BYTES = 1024 * 1024;

export const folderWriter = (root: string): BackupWriter => ({
  root,
  put: async (name, size, pieces) => {
    const path = join(root, name);
    await makeDurableFolder(privateFiles, parentOf(path));
    await withFile(privateFiles.open(path, 'create'), async (file) => {
      let at = 0;
      for await (const piece of gathered(pieces, Math.min(size, WRITE_BYTES))) {
        await file.write(piece, at);
        at += piece.length;
      }
      await file.sync();
    });
    await privateFiles.syncFolder(parentOf(path));
  },
  discard: (folder) => privateFiles.remove(join(root, folder)),
});

/** The backup appears at `path` when `write` has resolved. @throws GaiosError CHECKPOINT_TARGET, STORAGE_… */
export const writeToFolder = <T>(path: string, write: (writer: BackupWriter) => Promise<T>): Promise<T> =>
  fillTarget(path, async (part) => {
    await makeDurableFolder(nodeFiles, parentOf(part));
    const writer = folderWriter(part);
    const written = new Set<string>();
    const result = await write({
      ...writer,
      put: (name, ...rest) => {
        written.add(name);
        return writer.put(name, ...rest);
      },
      discard: (folder) => {
        for (const name of written) if (name.startsWith(`${folder}/`)) written.delete(name);
        return writer.discard(folder);
      },
    });
    // A peer that cannot reach this node may have taken the folder for abandoned, and later files have made it anew.
    for (const name of written) {
      if ((await nodeFiles.stat(join(part, name))) !== undefined) continue;
      const detail = `${part} was deleted while the backup was being written: make another backup`;
      throw new GaiosError('CHECKPOINT_TARGET', detail, { facts: { path } });
    }
    return result;
  });
