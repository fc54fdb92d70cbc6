/** Checks the option `backups` and the options of `node.backup`. No violation shows a credential. */

import { isAbsolute, relative, resolve } from 'node:path';
import { parseUrl } from '@gaios/services/internal';
import { TIMEOUT_MAX_MS, type Violation, whatIs } from '@gaios/engine/internal';
import type { BackupSchedule, S3Options } from './backup-types.ts';

const DAY_MS = 86_400_000;

export const BACKUP_DEFAULTS = { everyMs: DAY_MS, keep: 7, checkpointTimeoutMs: 300_000 } as const;

/** The name of a backup tells seconds apart. */
const BOUNDS = {
  everyMs: [1_000, 366 * DAY_MS],
  keep: [1, 100_000],
  checkpointTimeoutMs: [1, TIMEOUT_MAX_MS],
} as const;

export interface S3Address {
  readonly bucket: string;
  /** Empty, or ending with a slash: a prefix. */
  readonly key: string;
}

export const isS3 = (text: string): boolean => /^s3:/i.test(text);

/** Undefined if it is invalid. A URL cannot express the names `.` and `..`. */
export const parseS3 = (text: string): S3Address | undefined => {
  const [, bucket, key = ''] =
    /^s3:\/\/([a-z\d][\w.-]{1,62})(?:\/([^\p{Cc}\p{Cs}]{0,900}))?$/iu.exec(text) ?? [];
  return bucket === undefined || /(^|\/)(\.\.?(\/|$)|\/)/.test(key) ? undefined : { bucket, key };
};

export const S3_FORM = 'must have the form s3://bucket/name';

/** `s3://bucket/x`, `host:/backup` or `user@host:backup`. A time such as `backup-10:30` is a fine name. */
const REMOTE = /^(?:[\w+.-]+:[/\\~]|[^/@]+@[^/:]+:|s3:)/i;

/** Why a path was hardly meant as a folder. */
export const whyNoFolder = (path: string): string | undefined => {
  if (path.trim() === '') return 'is empty: give a folder';
  if (path.startsWith('~')) return 'begins with ~, which the shell has not expanded: give the full path';
  if (path !== '-' && !REMOTE.test(path)) return undefined;
  return `is not a folder on this machine; if you do mean a folder, write ./${path}`;
};

const VARIABLES = { accessKeyId: 'AWS_ACCESS_KEY_ID', secretAccessKey: 'AWS_SECRET_ACCESS_KEY' } as const;

type Add = (name: string, value: unknown, problem: string) => void;

const collect = (prefix: string, check: (add: Add) => void): Violation[] => {
  const violations: Violation[] = [];
  check((name, value, problem) => violations.push({ option: prefix + name, value, problem }));
  return violations;
};

export const scheduleViolations = (
  schedule: BackupSchedule,
  { dataDir, checkpoints }: { readonly dataDir?: unknown; readonly checkpoints?: unknown },
): Violation[] =>
  collect('backups.', (add) => {
    checkNames(schedule, ['to', 'everyMs', 'keep', 'partial', 'checkpointTimeoutMs', 's3'], '', add);
    checkShared(schedule, add);
    const { to } = schedule;
    if (typeof to !== 'string') return add('to', undefined, 'is required: a folder, or s3://bucket/prefix');
    if (checkpoints === false) add('to', to, 'needs checkpoints, which are turned off');
    if (!isS3(to) && typeof dataDir === 'string' && isWithin(to, dataDir))
      add('to', to, 'is inside the data folder, and would be lost with it');
  });

export const backupViolations = (options: object): Violation[] =>
  collect('', (add) => {
    checkNames(options, ['to', 'partial', 'checkpointTimeoutMs', 's3', 'signal'], '', add);
    checkShared(options, add);
    const { to } = options as { readonly to?: { readonly write?: unknown } | string };
    if (typeof to !== 'string' && typeof to?.write !== 'function')
      add('to', whatIs(to), 'must be a folder, s3://bucket/name, or a Writable');
  });

export const s3Violations = (s3: Partial<S3Options>): Violation[] => collect('', (add) => checkS3(s3, add));

const isWithin = (path: string, folder: string): boolean => {
  const way = relative(resolve(folder), resolve(path));
  return way.split('/')[0] !== '..' && !isAbsolute(way);
};

const checkNames = (given: object, names: readonly string[], prefix: string, add: Add): void => {
  for (const [name, value] of Object.entries(given))
    if (!names.includes(name))
      add(prefix + name, whatIs(value), `is not an option; the options are ${names.join(', ')}`);
};

const checkShared = (options: Partial<BackupSchedule>, add: Add): void => {
  const { to, partial, s3 } = options;
  for (const [name, [least, most]] of Object.entries(BOUNDS)) {
    const value = options[name as keyof typeof BOUNDS];
    if (value !== undefined && !(Number.isInteger(value) && value >= least && value <= most))
      add(name, value, `must be an integer from ${least} to ${most}`);
  }
  if (partial !== undefined && typeof partial !== 'boolean') add('partial', partial, 'must be true or false');
  if (typeof to !== 'string') return;
  // The address may contain a password.
  if (isS3(to) && parseS3(to) === undefined) add('to', undefined, S3_FORM);
  if (isS3(to)) return checkS3(s3 ?? {}, add);
  const why = whyNoFolder(to);
  if (why !== undefined) add('to', to, why);
};

const checkS3 = (s3: Partial<S3Options>, add: Add): void => {
  checkNames(s3, ['endpoint', 'region', 'accessKeyId', 'secretAccessKey', 'sessionToken'], 's3.', add);
  const { endpoint, region } = s3;
  const url = parseUrl(endpoint);
  if (endpoint === undefined && region === undefined)
    add('s3.endpoint', undefined, 'is required; for Amazon S3, the region is enough');
  if (
    endpoint !== undefined &&
    (!url || !/^https?:$/.test(url.protocol) || url.username + url.password + url.search !== '')
  )
    add('s3.endpoint', undefined, 'must be a URL such as https://s3.example.com, without credentials');
  if (region !== undefined && (typeof region !== 'string' || !/^[\w-]{1,64}$/.test(region)))
    add('s3.region', region, 'must be a name such as eu-central-1');
  for (const name of ['accessKeyId', 'secretAccessKey', 'sessionToken'] as const) {
    const value = s3[name];
    if (value === undefined && name !== 'sessionToken')
      add(`s3.${name}`, undefined, `is required; the gaios command also reads it from ${VARIABLES[name]}`);
    if (value !== undefined && (typeof value !== 'string' || !/^[ -~]+$/.test(value)))
      add(`s3.${name}`, undefined, 'must be one line of ASCII text');
  }
};

/** What the usual variables of S3 tools say. */
const s3OfVariables = (env: Readonly<Record<string, string | undefined>>): Partial<S3Options> => {
  const first = (...names: string[]): string | undefined =>
    names.map((name) => env[name]?.trim()).find((value) => value !== undefined && value !== '');
  const found = {
    endpoint: first('AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL'),
    region: first('AWS_REGION', 'AWS_DEFAULT_REGION'),
    accessKeyId: first(VARIABLES.accessKeyId),
    secretAccessKey: first(VARIABLES.secretAccessKey),
    sessionToken: first('AWS_SESSION_TOKEN'),
  };
  return Object.fromEntries(Object.entries(found).filter(([, value]) => value !== undefined));
};

/** Credentials belong together, so a key that was given takes no part of another one from the variables. */
export const withVariables = (
  given: Partial<S3Options>,
  env: Readonly<Record<string, string | undefined>>,
): Partial<S3Options> => {
  const { endpoint, region, ...credentials } = s3OfVariables(env);
  const isOther = given.accessKeyId !== undefined && given.accessKeyId !== credentials.accessKeyId;
  return {
    ...(endpoint && { endpoint }),
    ...(region && { region }),
    ...(isOther ? {} : credentials),
    ...given,
  };
};
