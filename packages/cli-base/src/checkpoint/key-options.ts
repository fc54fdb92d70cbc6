/** The options of commands for encrypted backups. Their errors are not those of commander, which would quote the key. */

import type { Command } from 'commander';
import { publicKeysIn, whyNoPublicKeys } from '@gaios/backups/internal';
import { readPrivateKeys, Unreadable } from '@gaios/operations/internal';
import { usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';

export interface DecryptFlags {
  /** The private keys in the files. Each file is read once, since it may be a pipe. */
  readonly decryptWith?: readonly string[];
}

export interface EncryptFlags {
  readonly encryptTo?: readonly string[] | undefined;
}

/** The server's setting, so that a command in its environment encrypts, too. */
const VARIABLE = 'GAIOS_BACKUPS_ENCRYPT_TO';

export const withDecryption = (command: Command): Command =>
  command.option(
    '--decrypt-with <file>',
    'file with the private key of an encrypted backup, from age-keygen; may be repeated',
    (path, before?: readonly string[]) => [...(before ?? []), ...privateKeysIn(path)],
  );

export const withEncryption = (command: Command): Command =>
  command.option(
    '--encrypt-to <key>',
    `encrypt to this public key of age; may be repeated (or ${VARIABLE})`,
    (text, before?: readonly string[]) => publicKeysIn([...(before ?? []), ...checked('--encrypt-to', text)]),
  );

/** The keys from the flag, or else from the variable. @throws CliError usage */
export const encryptToOf = ({ encryptTo }: EncryptFlags, { env }: CliIo): readonly string[] | undefined => {
  // `docker run --env-file` keeps the quotes that a shell would remove.
  const text = env[VARIABLE]?.trim().replace(/^(["'])(.*)\1$/, '$2') ?? '';
  return encryptTo ?? (text === '' ? undefined : checked(VARIABLE, text));
};

const checked = (name: string, given: string): string[] => {
  const why = whyNoPublicKeys(given);
  if (why !== undefined) throw usageError(`${name} ${why}`);
  return publicKeysIn(given);
};

const privateKeysIn = (path: string): string[] => {
  try {
    return readPrivateKeys(path);
  } catch (error) {
    throw error instanceof Unreadable ? usageError(`--decrypt-with: ${error.message}`) : error;
  }
};
