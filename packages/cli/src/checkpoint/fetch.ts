/** Gets the backup that a command names into a folder: from standard input, a tar file, S3, or a schedule's destination. */

import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { addAbortSignal, type Readable } from 'node:stream';
import { GaiosError, printable } from '@gaios/sm-base';
import type { S3Settings } from 'gaios';
import {
  Bucket,
  openSeries,
  readTar,
  s3Address,
  type S3Ports,
  type SeriesEntry,
} from '@gaios/operations/internal';
import { CliError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { s3Of, type S3Flags } from './s3-options.ts';
import { ProgressBar } from './bar.ts';

export const BACKUP = 'a backup: its folder, a tar file, - for standard input, or s3://bucket/name';

export interface FetchFlags extends S3Flags {
  readonly json?: true;
}

/**
 * Returns the folder. `scratch` is asked for a new, private one if the backup has to be unpacked. If `given` is
 * a destination, `onNewest` gets the backup that was picked.
 */
export const fetchBackup = async (
  given: string,
  flags: FetchFlags,
  io: CliIo,
  scratch: () => string,
  onNewest?: (location: string) => void,
): Promise<string> => {
  const unpack = (stream: Readable): Promise<string> =>
    readTar(shown(piecesOf(stream, given, io), flags, io), scratch());
  if (given === '-') {
    const input = io.input?.();
    if (input !== undefined) return unpack(input);
    throw usageError('- reads the backup from standard input, which is a terminal: use < or |');
  }
  const s3 = s3Of(given, flags, io);
  if (s3 === undefined && (await stat(given).catch(() => undefined))?.isDirectory() === false)
    return unpack(createReadStream(given));
  const ports = portsOf(flags, io);
  const isObject = s3 !== undefined && given.endsWith('.tar');
  const newest = isObject ? undefined : await newestIn(given, s3, ports);
  if (newest !== undefined && !flags.json) io.err(`The newest complete backup is ${printable(newest)}\n`);
  if (newest !== undefined) onNewest?.(newest);
  if (s3 === undefined) return resolve(newest ?? given);
  const { bucket, key } = s3Address(newest ?? given);
  if (key === '' || key.endsWith('/'))
    throw new GaiosError(
      'CHECKPOINT_NOT_FOUND',
      `${given} contains no complete scheduled backup: name a specific backup`,
    );
  return readTar(shown(new Bucket(bucket, s3, ports).download(key), flags, io), scratch());
};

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

export interface Listed extends SeriesEntry {
  readonly location: string;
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
