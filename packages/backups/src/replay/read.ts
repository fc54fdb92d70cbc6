/** Reads or copies the files of a checkpoint, and compares them with their hashes. */

import { createHash } from 'node:crypto';
import { GaiosError } from '@gaios/sm-base';
import {
  FRAMEWORK_BYTES_MAX,
  FRAMEWORK_SM_ID,
  join,
  makeDurableFolder,
  MANIFEST_NAME,
  nodeFiles as files,
  parentOf,
  piecesOf,
  readFile,
  withFile,
  writeFile,
  type ManifestFile,
} from '@gaios/checkpoint';
import type { OnBytes } from '../backups/back-up.ts';
import { oldGroup, type OldGroup } from '../backups/old-group.ts';
import { checkSize, pathOf, problemOf, type FoundCheckpoint, type Problem } from './find.ts';

export interface Progress {
  readonly onBytes: OnBytes;
  readonly signal: AbortSignal;
}

/** Reads all files. Returns a problem for each damaged file. */
export const verify = async (
  checkpoint: FoundCheckpoint,
  progress: Progress,
): Promise<readonly Problem[]> => {
  const problems: Problem[] = [];
  for (const file of checkpoint.manifest.files) {
    try {
      for await (const piece of verifiedPieces(checkpoint, file, progress)) void piece;
    } catch (error) {
      progress.signal.throwIfAborted();
      problems.push(problemOf(pathOf(file), error));
    }
  }
  return problems;
};

/**
 * Yields the content of a file, for a caller that hashes it anyway, and then calls `checkHash`. Each piece is valid until
 * the next one is requested.
 * @throws GaiosError CHECKPOINT_DAMAGED, CHECKPOINT_NOT_A_FILE, STORAGE_IO
 */
export async function* unverifiedPieces(
  { folder, id }: Pick<FoundCheckpoint, 'folder' | 'id'>,
  file: ManifestFile,
  progress?: Progress,
): AsyncGenerator<Uint8Array> {
  await checkSize({ folder, id }, file);
  const open = await files.open(join(folder, pathOf(file)), 'read');
  try {
    for await (const piece of piecesOf(open, file.size)) {
      progress?.signal.throwIfAborted();
      yield piece;
      progress?.onBytes(piece.length);
    }
  } finally {
    await open.close().catch(() => {});
  }
}

/** @throws GaiosError CHECKPOINT_DAMAGED */
export const checkHash = ({ id }: Pick<FoundCheckpoint, 'id'>, file: ManifestFile, sha256: string): void => {
  if (sha256 === file.sha256) return;
  const facts = { id, smId: file.smId, path: file.path };
  throw new GaiosError('CHECKPOINT_DAMAGED', 'its content does not match its hash', { facts });
};

/** Like `unverifiedPieces`, but a wrong hash throws after the last piece. */
export async function* verifiedPieces(
  checkpoint: Pick<FoundCheckpoint, 'folder' | 'id'>,
  file: ManifestFile,
  progress?: Progress,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  for await (const piece of unverifiedPieces(checkpoint, file, progress)) {
    hash.update(piece);
    yield piece;
  }
  checkHash(checkpoint, file, hash.digest('hex'));
}

/** Returns the framework's own state. @throws as `verifiedPieces` */
export const readFramework = async (
  checkpoint: Pick<FoundCheckpoint, 'folder' | 'id' | 'manifest'>,
): Promise<Uint8Array> => {
  const file = checkpoint.manifest.files.find(({ smId }) => smId === FRAMEWORK_SM_ID);
  if (file === undefined) throw new GaiosError('CHECKPOINT_DAMAGED');
  for await (const piece of verifiedPieces(checkpoint, file)) void piece;
  return readFile(files, join(checkpoint.folder, pathOf(file)), FRAMEWORK_BYTES_MAX);
};

export const readGroup = async (checkpoint: FoundCheckpoint): Promise<OldGroup> =>
  oldGroup(checkpoint.manifest, await readFramework(checkpoint));

/** Copies to a new folder. The copy is durable when the call resolves. @throws as `verifiedPieces`, STORAGE_FULL */
export const copyCheckpoint = async (
  checkpoint: FoundCheckpoint,
  target: string,
  progress: Progress,
): Promise<void> => {
  await makeDurableFolder(files, target);
  const folders = new Set<string>([target]);
  for (const file of checkpoint.manifest.files) {
    const path = join(target, pathOf(file));
    await makeDurableFolder(files, parentOf(path));
    folders.add(parentOf(path));
    await withFile(files.open(path, 'create'), async (open) => {
      let at = 0;
      for await (const piece of verifiedPieces(checkpoint, file, progress)) {
        await open.write(piece, at);
        at += piece.length;
      }
      await open.sync();
    });
  }
  await writeFile(files, join(target, MANIFEST_NAME), checkpoint.sealed);
  for (const folder of folders) await files.syncFolder(folder);
};
