/** Makes a backup and puts it into a folder, an S3 object or a stream. Commands, calls and the schedule all begin here. */

import type { Writable } from 'node:stream';
import { GaiosError } from '@gaios/sm-base';
import { reasonOf } from '@gaios/engine/internal';
import { Bucket } from '../adapters/s3.ts';
import type { S3Ports } from '../adapters/s3-requests.ts';
import { isS3, s3Address } from '../api/backup-options.ts';
import type { BackupResult, S3Settings } from '../api/backup-types.ts';
import { backUp, type BackUpOptions } from './back-up.ts';
import { writeToFolder } from './folder-writer.ts';
import type { BackupWriter } from './ports.ts';
import { writeTar } from './tar.ts';
import { targetPath } from './target.ts';

export interface Destination {
  /** A stream is neither ended nor destroyed. */
  readonly to: string | Writable;
  readonly s3?: S3Settings | undefined;
}

export type Sources = Pick<BackUpOptions, 'sources' | 'absent' | 'only' | 'running' | 'destroyed'>;

/** Nothing is overwritten. `findSources` is called once the destination has proved usable. */
export const backUpTo = async (
  { to, s3 }: Destination,
  findSources: () => Promise<Sources>,
  options: Omit<BackUpOptions, keyof Sources> & Pick<S3Ports, 'onS3Retry'>,
): Promise<BackupResult> => {
  let bytesTotal = 0;
  const onBegin: BackUpOptions['onBegin'] = (bytes) => {
    bytesTotal = bytes;
    return options.onBegin?.(bytes) ?? (() => {});
  };
  const write = async (writer: BackupWriter): Promise<BackupResult> =>
    backUp({ ...options, ...(await findSources()), onBegin }, writer);
  if (typeof to !== 'string') return writeTar((bytes) => send(to, bytes, options.signal), write);
  if (!isS3(to)) return { to: targetPath(to), ...(await writeToFolder(targetPath(to), write)) };
  const { bucket: name, key } = s3Address(to);
  if (key === '' || key.endsWith('/'))
    throw new GaiosError(
      'CHECKPOINT_TARGET',
      `${to} does not include a name for the backup: add a name, such as monday.tar`,
    );
  const bucket = new Bucket(name, s3!, { signal: options.signal, onS3Retry: options.onS3Retry });
  if (await bucket.has(key)) throw new GaiosError('CHECKPOINT_TARGET', `${to} already exists`);
  return {
    to,
    ...(await bucket.upload(
      key,
      () => bytesTotal,
      (upload) => writeTar(upload, write),
    )),
  };
};

/** A reader that has stopped reading must not keep a node from closing. */
const send = (stream: Writable, bytes: Uint8Array, signal: AbortSignal): Promise<void> =>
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
