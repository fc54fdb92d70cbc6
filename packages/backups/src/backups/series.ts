/**
 * The backups that a schedule keeps in a folder or below an S3 prefix. Their names say all that it needs to know, so it
 * stores nothing else. Whatever has another name is not touched. An encrypted backup has the name of a plain one.
 */

import { resolve } from 'node:path';
import type { Writable } from 'node:stream';
import { join, nodeFiles as files } from '@gaios/checkpoint';
import { formatDate, parseDate } from '@gaios/sm-base/internal';
import { Bucket } from '../adapters/s3.ts';
import type { S3Ports } from '../adapters/s3-requests.ts';
import { isS3, s3Address } from '../api/backup-options.ts';
import type { BackupResult, S3Settings } from '../api/backup-types.ts';
import type { ArchiveStore } from '../archive/store.ts';
import { summaryKeyOf } from './encrypted.ts';

export interface SeriesEntry {
  /** When it was begun, in whole seconds. */
  readonly atMs: number;
  /** The gid of group 0. It tells clusters apart, and changes with a restore or a repair. */
  readonly gid: number;
  readonly nodeId: number;
  readonly isPartial: boolean;
  /**
   * Whether the backup was made out of turn, after a gap in the log archive. Releases before 0.6.0 do not see such a
   * backup.
   */
  readonly isExtra?: boolean;
}

export const isWhole = ({ isPartial }: SeriesEntry): boolean => !isPartial;

export interface Series {
  /** Oldest first. */
  list(): Promise<SeriesEntry[]>;
  locationOf(entry: SeriesEntry): string;
  remove(entry: SeriesEntry): Promise<void>;
  /** Removes what a killed process has left of those backups that nobody can be making any more. */
  sweep(isAbandoned: (entry: SeriesEntry) => boolean | Promise<boolean>): Promise<void>;
}

/** Under this key of the option `backups`, the simulator gives what takes the place of `to`. */
export const DESTINATION = Symbol('destination');

export interface GivenDestination {
  readonly series: Series;
  readonly store: ArchiveStore;
  receive(location: string, backUp: (to: Writable) => Promise<BackupResult>): Promise<BackupResult>;
}

/** `2026-03-01T00-00-00Z-gid4711-node1`, perhaps with `-partial` or `-extra`. */
export const backupNameOf = ({ atMs, gid, nodeId, isPartial, isExtra }: SeriesEntry): string =>
  `${formatDate(atMs).slice(0, 19).replaceAll(':', '-')}Z-gid${gid}-node${nodeId}${isPartial ? '-partial' : isExtra ? '-extra' : ''}`;

const NAME = /^(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d)Z-gid(\d{1,16})-node(\d{1,5})(-partial|-extra)?/;

const entriesOf = (names: readonly string[], suffix: string): SeriesEntry[] =>
  names.toSorted().flatMap((name) => {
    const [, hour, minute, second, gid, nodeId, kind] = NAME.exec(name) ?? [];
    const atMs = parseDate(`${hour}:${minute}:${second}Z`);
    const entry = {
      atMs,
      gid: Number(gid),
      nodeId: Number(nodeId),
      isPartial: kind === '-partial',
      ...(kind === '-extra' && { isExtra: true }),
    };
    return !Number.isNaN(atMs) && backupNameOf(entry) + suffix === name ? entry : [];
  });

export const openSeries = (to: string, s3: S3Settings | undefined, ports: S3Ports): Series =>
  isS3(to) ? inBucket(to, s3!, ports) : inFolder(resolve(to));

const inFolder = (folder: string): Series => {
  const locationOf = (entry: SeriesEntry): string => join(folder, backupNameOf(entry));
  return {
    list: async () => entriesOf(await files.list(folder), ''),
    locationOf,
    remove: async (entry) => {
      const path = locationOf(entry);
      // Rename the backup first, so that no half of one is ever listed. Another node may have been faster.
      await files.rename(path, `${path}.part`).catch(async (error: unknown) => {
        if ((await files.stat(path)) !== undefined) throw error;
      });
      await files.remove(`${path}.part`);
    },
    sweep: async (isAbandoned) => {
      for (const entry of entriesOf(await files.list(folder), '.part'))
        if (await isAbandoned(entry)) await files.remove(`${locationOf(entry)}.part`);
    },
  };
};

const inBucket = (to: string, s3: S3Settings, ports: S3Ports): Series => {
  const { bucket: name, key } = s3Address(to);
  const bucket = new Bucket(name, s3, ports);
  const prefix = key === '' || key.endsWith('/') ? key : `${key}/`;
  const keyOf = (entry: SeriesEntry): string => `${prefix}${backupNameOf(entry)}.tar`;
  let listed: readonly string[] = [];
  return {
    list: async () => entriesOf((listed = await bucket.list(prefix)), '.tar'),
    locationOf: (entry) => `s3://${name}/${keyOf(entry)}`,
    remove: async (entry) => {
      const summary = summaryKeyOf(keyOf(entry));
      if (listed.includes(summary.slice(prefix.length))) await bucket.delete(summary);
      await bucket.delete(keyOf(entry));
    },
    // An unfinished upload is no object. A lifecycle rule of the bucket removes its parts.
    sweep: () => Promise.resolve(),
  };
};
