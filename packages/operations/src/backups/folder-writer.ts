/** Writes a backup into a folder, durably, and so that only its owner can read it. */

import { join, makeDurableFolder, nodeFiles, parentOf, privateFiles, withFile } from '@gaios/checkpoint';
import type { BackupWriter } from './ports.ts';
import { fillTarget } from './target.ts';

export const folderWriter = (root: string): BackupWriter => ({
  root,
  put: async (name, _size, pieces) => {
    const path = join(root, name);
    await makeDurableFolder(privateFiles, parentOf(path));
    await withFile(privateFiles.open(path, 'create'), async (file) => {
      let at = 0;
      for await (const piece of pieces) {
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
    return write(folderWriter(part));
  });
