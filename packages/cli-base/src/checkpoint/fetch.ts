/** Gets the backup that a command names into a folder: from standard input, a tar file, S3, or a schedule's destination. */

import { createReadStream, existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { addAbortSignal, type Readable } from 'node:stream';
import { GaiosError, printable } from '@gaios/sm-base';
import type { Command } from 'commander';
import type { S3Settings } from '@gaios/backups/internal';
import {
  Bucket,
  CONTENTS_NAME,
  decodeSummary,
  ENCRYPTED_NAME,
  isAge,
  joined,
  openSeries,
  peek,
  readTar,
  s3Address,
  summaryKeyOf,
  type S3Ports,
  type Summary,
} from '@gaios/backups/internal';
import type { Listed } from '@gaios/backups/restore/internal';
import { CliError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { ProgressBar } from './bar.ts';
import { decryptInto, type EncryptedBackup } from './encrypted.ts';
import { withDecryption, type DecryptFlags } from './key-options.ts';
import { s3Of, withS3, type S3Flags } from './s3-options.ts';

export const BACKUP = 'a backup: its folder, a tar file, - for standard input, or s3://bucket/name';

export interface FetchFlags extends S3Flags, DecryptFlags {
  readonly json?: true;
}

/** The options of every command that reads a backup or a log archive. */
export const withFetching = (command: Command): Command => withS3(withDecryption(command));

/**
 * Returns the folder of a plain backup. `scratch` is asked for a new, private one if the backup has to be unpacked. If
 * `given` is a destination, `onNewest` gets the backup that was picked.
 */
export const fetchBackup = async (
  given: string,
  flags: FetchFlags,
  io: CliIo,
  scratch: () => string,
  onNewest?: (location: string) => void,
): Promise<string> => decrypted(await openBackup(given, flags, io, scratch, onNewest), flags, scratch);

export const decrypted = async (
  opened: string | EncryptedBackup,
  flags: FetchFlags,
  scratch: () => string,
): Promise<string> => (typeof opened === 'string' ? opened : decryptInto(scratch(), opened, flags));

/** Like `fetchBackup`, but leaves an encrypted backup unread. */
export const openBackup = async (
  given: string,
  flags: FetchFlags,
  io: CliIo,
  scratch: () => string,
  onNewest?: (location: string) => void,
): Promise<string | EncryptedBackup> => {
  const unpack = async (
    name: string,
    input: AsyncIterable<Uint8Array>,
    findSummary?: () => Promise<Summary | undefined>,
  ): Promise<string | EncryptedBackup> => {
    const source = shown(input, flags, io);
    const { head, all } = await peek(source);
    if (!isAge(head)) return openFolder(await readTar(all, scratch()), flags, io);
    const close = closerOf(source);
    const summary = await findSummary?.().catch((error: unknown) => {
      close();
      throw error;
    });
    return { name, pieces: all, summary, close };
  };
  if (given === '-') {
    const input = io.input?.();
    if (input !== undefined) return unpack('the backup', piecesOf(input, given, io));
    throw usageError('- reads the backup from standard input, which is a terminal: use < or |');
  }
  const s3 = s3Of(given, flags, io);
  if (s3 === undefined && (await stat(given).catch(() => undefined))?.isDirectory() === false)
    return unpack(given, fileAt(given, io));
  const ports = portsOf(flags, io);
  const newest = s3 !== undefined && isArchiveName(given) ? undefined : await newestIn(given, s3, ports);
  if (newest !== undefined && !flags.json) io.err(`The newest complete backup is ${printable(newest)}\n`);
  if (newest !== undefined) onNewest?.(newest);
  if (s3 === undefined) return openFolder(resolve(newest ?? given), flags, io);
  const { bucket: name, key } = s3Address(newest ?? given);
  if (key === '' || key.endsWith('/'))
    throw new GaiosError(
      'CHECKPOINT_NOT_FOUND',
      `${given} contains no complete scheduled backup: name a specific backup`,
    );
  const [bucket, summaryKey] = [new Bucket(name, s3, ports), summaryKeyOf(key)];
  return unpack(newest ?? given, bucket.download(key), async () =>
    (await bucket.has(summaryKey))
      ? decodeSummary(await joined(bucket.download(summaryKey)), summaryKey)
      : undefined,
  );
};

export const isArchiveName = (given: string): boolean => /\.tar(\.age)?$/.test(given);

/** Returns the folder itself, unless it holds an encrypted backup. */
export const openFolder = async (
  folder: string,
  flags: FetchFlags,
  io: CliIo,
): Promise<string | EncryptedBackup> => {
  const [name, summaryPath] = [join(folder, ENCRYPTED_NAME), join(folder, CONTENTS_NAME)];
  if (!existsSync(name)) return folder;
  const summary = existsSync(summaryPath)
    ? decodeSummary(await joined(fileAt(summaryPath, io)), CONTENTS_NAME)
    : undefined;
  const pieces = shown(fileAt(name, io), flags, io);
  return { name, pieces, summary, close: closerOf(pieces) };
};

/** It does not wait, since a read from a pipe may be pending. */
const closerOf = (source: AsyncGenerator<Uint8Array>) => (): void =>
  void source.return(undefined).catch(() => {});

async function* fileAt(path: string, io: CliIo): AsyncGenerator<Uint8Array> {
  yield* piecesOf(createReadStream(path), path, io);
}

export const portsOf = ({ json }: FetchFlags, io: CliIo): S3Ports => ({
  signal: io.signal,
  isPatient: true,
  onS3Retry: json ? undefined : ({ message }): void => io.err(`${printable(message)}; trying again\n`),
});

async function* shown(
  pieces: AsyncIterable<Uint8Array>,
  { json }: FetchFlags,
  io: CliIo,
): AsyncGenerator<Uint8Array> {
  const bar = json ? undefined : new ProgressBar(io, 'unpacking');
  try {
    for await (const piece of pieces) {
      bar?.add(piece.length);
      yield piece;
    }
  } finally {
    bar?.end();
  }
}

async function* piecesOf(stream: Readable, name: string, { signal }: CliIo): AsyncGenerator<Uint8Array> {
  try {
    yield* addAbortSignal(signal, stream) as AsyncIterable<Uint8Array>;
  } catch (cause) {
    throw new GaiosError('STORAGE_IO', `cannot read ${name}: ${(cause as Error).message}`, { cause });
  }
}

/** Lists the complete scheduled backups in a destination, oldest first. */
export const wholeBackupsIn = async (
  given: string,
  s3: S3Settings | undefined,
  ports: S3Ports,
): Promise<Listed[]> => {
  const series = openSeries(given, s3, ports);
  const entries = await series.list();
  return entries.flatMap((entry) =>
    entry.isPartial ? [] : { ...entry, location: series.locationOf(entry) },
  );
};

/** Whether the address may be that of one object, which these credentials may read although they may not list. */
export const isListingDenied = (given: string, error: unknown): boolean =>
  !given.endsWith('/') && error instanceof GaiosError && error.facts['s3Code'] === 'AccessDenied';

/** The newest backup of several clusters may be that of an empty one, so a person must choose. */
const newestIn = async (
  given: string,
  s3: S3Settings | undefined,
  ports: S3Ports,
): Promise<string | undefined> => {
  const whole = await wholeBackupsIn(given, s3, ports).catch((error: unknown) => {
    if (!isListingDenied(given, error)) throw error;
    return [];
  });
  const newest = [...new Map(whole.map(({ gid, location }) => [gid, location])).values()];
  if (newest.length <= 1) return newest[0];
  const problem = `${printable(given)} has the backups of ${newest.length} clusters. Name one; the newest of each are:`;
  throw new CliError([problem, ...newest.map((each) => `  ${printable(each)}`)].join('\n'));
};
