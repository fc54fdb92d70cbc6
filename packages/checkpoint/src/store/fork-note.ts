/**
 * Reads and writes the records which say that this node's replica of a group differs from other replicas: the file
 * `forks.json`, and the empty folder `differs-<instance>`. They stay until the difference is resolved.
 */

import { parseJson, type FileSystem } from '@gaios/sm-base';
import { makeDurableFolder, readFile, writeFile } from '../base/file-io.ts';
import { DIFFERS, join } from '../base/names.ts';

export const FORK_NOTE = 'forks.json';
const BYTES_MAX = 1024 * 1024;

/** The contents of `forks.json`. The engine stores further fields in it, which this package does not interpret. */
export interface ForkNote {
  /**
   * Whether a majority of the replicas differs from this one. If so, the group's checkpoints on this node must not go
   * into a backup.
   */
  readonly isSuspect: boolean;
}

/** Reads the note in a group's folder. The note must exist. If it cannot be parsed, the replica counts as suspect. */
export const readForkNote = async (files: FileSystem, folder: string): Promise<ForkNote> => {
  const bytes = await readFile(files, join(folder, FORK_NOTE), BYTES_MAX);
  try {
    const note = parseJson(new TextDecoder().decode(bytes)) as Partial<ForkNote>;
    return { ...note, isSuspect: note.isSuspect !== false };
  } catch {
    return { isSuspect: true };
  }
};

/** Writes the note, or removes it if `note` is undefined. Resolves when the change is durable. */
export const writeForkNote = async (
  files: FileSystem,
  folder: string,
  note: ForkNote | undefined,
): Promise<void> => {
  const [path, next] = [join(folder, FORK_NOTE), join(folder, `.${FORK_NOTE}`)];
  await makeDurableFolder(files, folder);
  await files.remove(next);
  if (note === undefined) await files.remove(path);
  else {
    await writeFile(files, next, new TextEncoder().encode(JSON.stringify(note)));
    await files.rename(next, path);
  }
  await files.syncFolder(folder);
};

/**
 * Records the instance up to which this replica's state differs, by replacing the empty folder `differs-<before>` with
 * `differs-<instanceId>`. The value 0 stands for no folder.
 */
export const writeDiffersAt = async (
  files: FileSystem,
  folder: string,
  { before, instanceId }: { readonly before: number; readonly instanceId: number },
): Promise<void> => {
  if (instanceId > 0) await makeDurableFolder(files, join(folder, `${DIFFERS}${instanceId}`));
  if (before === 0) return;
  await files.remove(join(folder, `${DIFFERS}${before}`));
  await files.syncFolder(folder);
};
