/** Makes a backup and puts it into a folder, an S3 object or a stream. Commands, calls and the schedule all begin here. */

import { dirname } from 'node:path';
import type { Writable } from 'node:stream';
import { join, nodeFiles } from '@gaios/checkpoint';
import { GaiosError } from '@gaios/sm-base';
import { reasonOf } from '@gaios/engine/internal';
import { Bucket } from '../adapters/s3.ts';
import type { S3Ports } from '../adapters/s3-requests.ts';
import { warningsAboutKeys } from '../api/age-keys.ts';
import { isS3, s3Address } from '../api/backup-options.ts';
import type { BackupResult, S3Settings } from '../api/backup-types.ts';
import { MARK_NAME, refusalOfPlainText } from '../archive/encryption-mark.ts';
import { backUp, type BackUpOptions } from './back-up.ts';
import { CONTENTS_NAME } from './contents.ts';
import { ENCRYPTED_NAME, summaryKeyOf, writeEncrypted } from './encrypted.ts';
import { writeToFolder } from './folder-writer.ts';
import type { BackupWriter } from './ports.ts';
import { writeTar } from './tar.ts';
import { followed, targetPath } from './target.ts';

export interface Destination {
  /** A stream is neither ended nor destroyed. */
  readonly to: string | Writable;
  readonly s3?: S3Settings | undefined;
  /** Public keys of age. Without them, the backup is plain text. */
  readonly encryptTo?: readonly string[] | undefined;
}

const OPTION = 'a public key (--encrypt-to, or encryptTo)';

export type Sources = Pick<BackUpOptions, 'sources' | 'absent' | 'only' | 'running' | 'destroyed'>;

interface DestinationOptions extends Pick<S3Ports, 'onS3Retry'> {
  readonly onWarning?: (text: string) => void;
  /**
   * Plain text directly in an encrypted destination is always refused. Further below, the default is a warning, since
   * another cluster may have its own destination there.
   */
  readonly refusesBelowEncrypted?: boolean;
}

/** Nothing is overwritten. `findSources` is called once the destination has proved usable. */
export const backUpTo = async (
  { to, s3, encryptTo }: Destination,
  findSources: () => Promise<Sources>,
  options: Omit<BackUpOptions, keyof Sources> & DestinationOptions,
): Promise<BackupResult> => {
  for (const warning of warningsAboutKeys(encryptTo ?? [])) options.onWarning?.(warning);
  let bytesTotal = 0;
  const onBegin: BackUpOptions['onBegin'] = (bytes) => {
    bytesTotal = bytes;
    return options.onBegin?.(bytes) ?? (() => {});
  };
  const write = async (writer: BackupWriter): Promise<BackupResult> =>
    backUp({ ...options, ...(await findSources()), onBegin, isEncrypted: encryptTo !== undefined }, writer);
  const keys = encryptTo && { publicKeys: encryptTo, hasLog: options.hasLog };
  /** Resolves with a summary if the archive is encrypted. */
  const writeArchive = async (
    send: (bytes: Uint8Array) => Promise<void>,
  ): Promise<{ readonly result: BackupResult; readonly summary?: Uint8Array<ArrayBuffer> }> =>
    keys === undefined
      ? { result: await writeTar(send, write) }
      : writeEncrypted(keys, write, async (pieces) => {
          for await (const piece of pieces) await send(piece);
        });
  if (typeof to !== 'string')
    return (await writeArchive((bytes) => sendTo(to, bytes, options.signal))).result;
  if (!isS3(to)) {
    const path = targetPath(to);
    if (keys === undefined) await checkPlainText(await foldersAbove(path), hasMark, options);
    const fill = async (writer: BackupWriter): Promise<BackupResult> => {
      if (keys === undefined) return write(writer);
      // A folder does not need the size in advance.
      const { result, summary } = await writeEncrypted(keys, write, (all) =>
        writer.put(ENCRYPTED_NAME, 0, all),
      );
      await writer.put(CONTENTS_NAME, summary.length, [summary]);
      return result;
    };
    return { to: path, ...(await writeToFolder(path, fill)) };
  }
  const { bucket: name, key } = s3Address(to);
  if (key === '' || key.endsWith('/'))
    throw new GaiosError(
      'CHECKPOINT_TARGET',
      `${to} does not include a name for the backup: add a name, such as monday.tar`,
    );
  const bucket = new Bucket(name, s3!, { signal: options.signal, onS3Retry: options.onS3Retry });
  if (await bucket.has(key)) throw new GaiosError('CHECKPOINT_TARGET', `${to} already exists`);
  const root = `s3://${name}/`;
  const prefixes = ['', ...Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index + 1))];
  const isMarked = (folder: string): Promise<boolean> => bucket.has(folder.slice(root.length) + MARK_NAME);
  if (keys === undefined)
    await checkPlainText(prefixes.map((prefix) => root + prefix).toReversed(), isMarked, options);
  const { result, summary } = await bucket.upload(key, () => bytesTotal, writeArchive);
  // The backup is whole without its summary, and a summary that came first might stay behind alone.
  if (summary !== undefined) await bucket.put(summaryKeyOf(key), summary);
  return { to, ...result };
};

const hasMark = async (folder: string): Promise<boolean> =>
  (await nodeFiles.stat(join(folder, MARK_NAME)).catch(() => undefined)) !== undefined;

export const isBelowEncrypted = async (path: string): Promise<boolean> =>
  (await Promise.all((await foldersAbove(path)).map(hasMark))).includes(true);

/** `above` are the folders above the backup, the nearest first. @throws GaiosError CHECKPOINT_TARGET */
const checkPlainText = async (
  above: readonly string[],
  isMarked: (folder: string) => Promise<boolean>,
  { onWarning, refusesBelowEncrypted = false }: DestinationOptions,
): Promise<void> => {
  for (const [at, folder] of above.entries()) {
    if (!(await isMarked(folder))) continue;
    if (at === 0 || refusesBelowEncrypted) throw refusalOfPlainText(folder, OPTION);
    return onWarning?.(
      `${folder} holds encrypted backups, but this backup below it is plain text: set ${OPTION}`,
    );
  }
};

/** The folders above a path, the nearest first, and then those above the places to which its symbolic links lead. */
const foldersAbove = async (path: string): Promise<string[]> => {
  const parents = (of: string): string[] =>
    dirname(of) === of ? [] : [dirname(of), ...parents(dirname(of))];
  const real = await Promise.all([path, ...parents(path)].map(followed));
  return [...new Set([path, ...real].flatMap(parents))];
};

/** A reader that has stopped reading must not keep a node from closing. */
const sendTo = (stream: Writable, bytes: Uint8Array, signal: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const abort = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', abort);
    stream.write(bytes, (cause) => {
      signal.removeEventListener('abort', abort);
      if (!cause) return resolve();
      reject(
        new GaiosError('STORAGE_IO', `the stream did not accept the whole backup: ${reasonOf(cause)}`, {
          cause,
        }),
      );
    });
  });
