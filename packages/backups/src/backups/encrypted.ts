/**
 * An encrypted backup (docs/internals/storage.md, "Encrypted backups"): the tar archive of a plain one, as one file of
 * age. In a folder and in S3, a summary lies beside it, by which it can be checked without a key.
 */

import { createHash } from 'node:crypto';
import { encrypt } from '../adapters/age.ts';
import { encodeSummary } from './contents.ts';
import type { BackupWriter } from './ports.ts';
import { writeTar } from './tar.ts';

/** The file in the backup's folder. The summary takes the place of `backup.json`. */
export const ENCRYPTED_NAME = 'backup.tar.age';

/** The object with the summary of a backup in S3. */
export const summaryKeyOf = (key: string): string => `${key}.json`;

/** Gives `take` the encrypted archive of what `write` puts. */
export const writeEncrypted = async <T extends { readonly lacks: readonly unknown[] }>(
  { publicKeys, hasLog }: { readonly publicKeys: readonly string[]; readonly hasLog: boolean | undefined },
  write: (writer: BackupWriter) => Promise<T>,
  take: (pieces: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<{ readonly result: T; readonly summary: Uint8Array<ArrayBuffer> }> => {
  const hash = createHash('sha256');
  async function* hashed(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      hash.update(piece);
      yield piece;
    }
  }
  const result = await encrypt(
    publicKeys,
    (send) => writeTar(send, write),
    (pieces) => take(hashed(pieces)),
  );
  const isPartial = result.lacks.length > 0;
  return { result, summary: encodeSummary({ encryptedSha256: hash.digest('hex'), isPartial, hasLog }) };
};
