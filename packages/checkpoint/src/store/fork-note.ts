/** The file and the empty folder by which a node records that its replica of a group differs from others, until that is mended. */

import { parseJson, type FileSystem } from '@gaios/sm-base';
import { makeDurableFolder, readFile, writeFile } from '../base/file-io.ts';
import { DIFFERS, join } from '../base/names.ts';

export const FORK_NOTE = 'forks.json';
const BYTES_MAX = 1024 * 1024;

/** Further fields are the node's own. */
export interface ForkNote {
  /** A majority differs, so the checkpoints beside the note must not go into a backup. */
  readonly isSuspect: boolean;
}

/** `folder`: that of the group, in which the note exists. One that is damaged counts as suspect. */
export const readForkNote = async (files: FileSystem, folder: string): Promise<ForkNote> => {
  const bytes = await readFile(files, join(folder, FORK_NOTE), BYTES_MAX);
  try {
    const note = parseJson(new TextDecoder().decode(bytes)) as Partial<ForkNote>;
    return { ...note, isSuspect: note.isSuspect !== false };
  } catch {
    return { isSuspect: true };
  }
};

/** Undefined removes it. Resolves when the change is durable. */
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

/** Replaces the empty folder whose name has the instance up to which the state differs. 0: no such folder. */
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
