/** A checkpoint in its folder: reads its manifest, and checks its files against the manifest. */

import { GaiosError, type FileSystem, type OpenFile } from '@gaios/sm-base';
import { MANIFEST_BYTES_MAX } from '../base/limits.ts';
import { checkIsFile, hashFile, readFile, withFile } from '../base/file-io.ts';
import {
  unsealManifest,
  type IdentifiedManifest,
  type ManifestCodec,
  type ManifestFile,
} from './manifest.ts';
import { join, machineFolder, MANIFEST_NAME } from '../base/names.ts';

/** A complete checkpoint of this node. */
export interface StoredCheckpoint extends IdentifiedManifest {
  readonly groupIdx: number;
  readonly folder: string;
}

export const readManifest = async (
  { files, codec }: { readonly files: FileSystem; readonly codec: ManifestCodec },
  folder: string,
): Promise<IdentifiedManifest> => {
  await checkIsFile(files, folder, MANIFEST_NAME);
  return unsealManifest(codec, await readFile(files, join(folder, MANIFEST_NAME), MANIFEST_BYTES_MAX));
};

/**
 * Checks that a file of a checkpoint exists and has the size in the manifest. Rejects with CHECKPOINT_DAMAGED,
 * CHECKPOINT_NOT_A_FILE, STORAGE_IO.
 */
export const checkSize = async (
  files: FileSystem,
  { id, folder }: StoredCheckpoint,
  { smId, path, size }: ManifestFile,
): Promise<void> => {
  const found = await checkIsFile(files, join(folder, machineFolder(smId)), path);
  if (found === size) return;
  const facts = { id, smId, path, size, found };
  throw new GaiosError('CHECKPOINT_DAMAGED', `${path} has ${found} bytes instead of ${size}`, { facts });
};

/**
 * Reads a file to its end, closes it, and compares its hash with the manifest. Rejects with CHECKPOINT_DAMAGED,
 * STORAGE_IO.
 */
export const checkHash = async (
  opening: Promise<OpenFile>,
  { id }: StoredCheckpoint,
  { smId, path, size, sha256 }: ManifestFile,
  onPiece: (piece: Uint8Array) => void,
): Promise<void> => {
  if ((await withFile(opening, (open) => hashFile(open, size, onPiece))) !== sha256)
    throw new GaiosError('CHECKPOINT_DAMAGED', `${path} does not match its hash`, {
      facts: { id, smId, path },
    });
};

/** Whether the disk is full or has failed. Such an error does not mean that the checkpoint is damaged. */
export const isOfDisk = (error: unknown): boolean =>
  error instanceof GaiosError && (error.code === 'STORAGE_IO' || error.code === 'STORAGE_FULL');
