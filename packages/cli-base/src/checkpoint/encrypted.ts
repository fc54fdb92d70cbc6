/** Reads an encrypted backup: with a key into a folder, and without one as far as its summary allows. */

import { createHash } from 'node:crypto';
import { GaiosError } from '@gaios/sm-base';
import { PrivateKeys, readTar, type Summary } from '@gaios/backups/internal';
import type { DecryptFlags } from './key-options.ts';

/** It can be read once. */
export interface EncryptedBackup {
  /** For messages. */
  readonly name: string;
  readonly pieces: AsyncIterable<Uint8Array>;
  /** A stream has none. */
  readonly summary: Summary | undefined;
  /** Ends the reading of `pieces`. */
  readonly close: () => void;
}

/** Returns the folder of the plain backup. @throws GaiosError CHECKPOINT_ENCRYPTED, and as `readTar` */
export const decryptInto = (
  folder: string,
  backup: EncryptedBackup,
  { decryptWith }: DecryptFlags,
): Promise<string> =>
  readTar(new PrivateKeys(decryptWith).decrypt(backup.name, compared(backup)), folder).finally(backup.close);

/** Compares a backup with the hash in its summary. @throws GaiosError CHECKPOINT_DAMAGED, and as `pieces` does */
export const compare = async (backup: EncryptedBackup): Promise<void> => {
  for await (const piece of compared(backup)) void piece;
};

async function* compared({ name, pieces, summary }: EncryptedBackup): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  for await (const piece of pieces) {
    hash.update(piece);
    yield piece;
  }
  if (summary !== undefined && hash.digest('hex') !== summary.encryptedSha256)
    throw new GaiosError(
      'CHECKPOINT_DAMAGED',
      `${name} was cut off, or is damaged: it does not match its hash`,
    );
}
