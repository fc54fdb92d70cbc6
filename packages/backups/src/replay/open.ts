/** A checkpoint that was found in a folder, as the source of a backup gives it. */

import { GaiosError } from '@gaios/sm-base';
import {
  checkIsFile,
  join,
  machineFolder,
  nodeFiles as files,
  piecesOf,
  type ManifestFile,
} from '@gaios/checkpoint';
import type { CheckpointInfo } from '@gaios/engine/internal';
import type { OpenCheckpoint } from '../backups/ports.ts';
import { pathOf, type FoundCheckpoint } from './find.ts';

export const infoOf = ({ id, manifest }: FoundCheckpoint): CheckpointInfo => ({
  id,
  instanceId: manifest.instanceId,
  bytes: manifest.bytesTotal,
});

export const openFound = (checkpoint: FoundCheckpoint): OpenCheckpoint => ({
  sealed: checkpoint.sealed,
  read: (file) => read(checkpoint, file),
  close: () => {},
});

async function* read({ folder, id }: FoundCheckpoint, file: ManifestFile): AsyncGenerator<Uint8Array> {
  try {
    const size = await checkIsFile(files, join(folder, machineFolder(file.smId)), file.path);
    if (size !== file.size)
      throw new GaiosError('CHECKPOINT_DAMAGED', `${pathOf(file)} has ${size} bytes, not ${file.size}`);
    const open = await files.open(join(folder, pathOf(file)), 'read');
    try {
      yield* piecesOf(open, size);
    } finally {
      await open.close().catch(() => {});
    }
  } catch (error) {
    await orDeleted({ folder, id })(error);
  }
}

export const orDeleted =
  ({ folder, id }: Pick<FoundCheckpoint, 'folder' | 'id'>) =>
  async (error: unknown): Promise<never> => {
    if ((await files.stat(folder)) !== undefined) throw error;
    throw new GaiosError('CHECKPOINT_NOT_FOUND', `the node deleted checkpoint ${id} in the meantime`);
  };
