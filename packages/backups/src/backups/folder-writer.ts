/** Writes a backup into a folder, durably, and so that only its owner can read it. */

import { join, makeDurableFolder, nodeFiles, parentOf, privateFiles, withFile } from '@gaios/checkpoint';
import { gathered } from '@gaios/checkpoint/internal';
import { GaiosError } from '@gaios/sm-base';
import { eachAtOnce } from '../util/at-once.ts';
import type { BackupWriter } from './ports.ts';
import { fillTarget } from './target.ts';

/** A socket gives pieces of 64 KiB, and each write costs a trip to another thread. */
const WRITE_BYTES = 1024 * 1024;
const FOLDERS_AT_ONCE = 16;

/** Creates a file with durable contents. */
const writeFile: BackupWriter['put'] = (path, size, pieces) =>
  withFile(privateFiles.open(path, 'create'), async (file) => {
    let at = 0;
    for await (const piece of gathered(pieces, Math.min(size, WRITE_BYTES))) {
      await file.write(piece, at);
      at += piece.length;
    }
    await file.sync();
  });

export const folderWriter = (root: string): BackupWriter => ({
  root,
  put: async (name, size, pieces) => {
    const path = join(root, name);
    await makeDurableFolder(privateFiles, parentOf(path));
    await writeFile(path, size, pieces);
    await privateFiles.syncFolder(parentOf(path));
  },
  discard: (folder) => privateFiles.remove(join(root, folder)),
});

/** Makes the names of these files durable, with those of their folders below `root`. */
const syncFolders = (root: string, names: Iterable<string>): Promise<void> => {
  const folders = new Set([root]);
  for (const name of names)
    for (let end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1))
      folders.add(join(root, name.slice(0, end)));
  return eachAtOnce([...folders], FOLDERS_AT_ONCE, (folder) => privateFiles.syncFolder(folder));
};

/**
 * The backup appears at `path` when `write` has resolved. Its folders are synced only then, and together, since a backup of
 * many small groups would otherwise spend most of its time waiting for them.
 * @throws GaiosError CHECKPOINT_TARGET, STORAGE_…
 */
export const writeToFolder = <T>(path: string, write: (writer: BackupWriter) => Promise<T>): Promise<T> =>
  fillTarget(path, async (part) => {
    await makeDurableFolder(nodeFiles, parentOf(part));
    const written = new Set<string>();
    const result = await write({
      root: part,
      put: async (name, size, pieces) => {
        written.add(name);
        await privateFiles.makeFolder(parentOf(join(part, name)));
        await writeFile(join(part, name), size, pieces);
      },
      discard: (folder) => {
        for (const name of written) if (name.startsWith(`${folder}/`)) written.delete(name);
        return privateFiles.remove(join(part, folder));
      },
    });
    // A peer that cannot reach this node may have taken the folder for abandoned, and later files have made it anew.
    for (const name of written) {
      if ((await nodeFiles.stat(join(part, name))) !== undefined) continue;
      const detail = `${part} was deleted while the backup was being written: make another backup`;
      throw new GaiosError('CHECKPOINT_TARGET', detail, { facts: { path } });
    }
    await syncFolders(part, written);
    return result;
  });
