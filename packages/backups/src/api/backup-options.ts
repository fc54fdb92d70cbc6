/** Checks the option `backups` and the options of `node.backup`. No violation shows a credential. */

// Not `{ createRequire }`: the usual banner of an ES module bundle declares that name, too.
import NodeModule from 'node:module';
import { isAbsolute, relative, resolve } from 'node:path';
import { GaiosError } from '@gaios/sm-base';
import { parseUrl } from '@gaios/services/internal';
import { checkFields, collect, must, TIMEOUT_MAX_MS, whatIs } from '@gaios/engine/internal';
import type { Report, Rows, Violation } from '@gaios/engine/internal';
import { whyNoPublicKeys } from './age-keys.ts';
import type { BackupOptions, BackupSchedule, S3Settings } from './backup-types.ts';

const DAY_MS = 86_400_000;

export const BACKUP_DEFAULTS = { everyMs: DAY_MS, keep: 7, checkpointTimeoutMs: 300_000 } as const;

export const backupScheduleRows: Rows<BackupSchedule> = {
  to: { flag: ['destination', 'make backups on a schedule, in this folder or s3://bucket/prefix'] },
  // Backups are named by the second in which they begin.
  everyMs: {
    check: must.beInteger(1_000, 366 * DAY_MS),
    flag: ['ms', 'time between two backups; default: 1d'],
  },
  keep: {
    check: must.beInteger(1, 100_000),
    flag: ['count', 'number of complete backups to keep; default: 7'],
  },
  logEveryMs: {
    check: must.beInteger(100, DAY_MS),
    flag: ['ms', 'also copy the log at this interval, to restore to any point in time; default: off'],
  },
  restore: {
    check: must.beBoolean,
    flag: [
      'boolean',
      'with --discover: if all nodes are empty, restore the newest backup and the log after it',
    ],
  },
  encryptTo: { flag: ['texts', 'encrypt backups and the log archive to these public keys of age'] },
  partial: {
    check: must.beBoolean,
    flag: ['boolean', 'if some groups cannot be backed up, back up the others'],
  },
  checkpointTimeoutMs: {
    check: must.beInteger(1, TIMEOUT_MAX_MS),
    flag: ['ms', 'time limit for making each checkpoint of a backup; default: 5m without progress'],
  },
  s3: {},
};

const {
  everyMs: _everyMs,
  keep: _keep,
  logEveryMs: _logEveryMs,
  restore: _restore,
  ...sharedRows
} = backupScheduleRows;
const backupRows: Rows<BackupOptions> = { ...sharedRows, signal: {} };

export const s3Rows: Rows<S3Settings> = {
  endpoint: { flag: ['text', 'URL of the S3 storage; default: AWS_ENDPOINT_URL, or Amazon S3'] },
  region: { flag: ['text', 'S3 region; default: AWS_REGION'] },
  credentials: {
    flag: ['text', 'aws-sdk: get and renew S3 credentials as the AWS SDK does, in place of keys'],
  },
  accessKeyId: { flag: ['text', 'S3 access key id; default: AWS_ACCESS_KEY_ID'] },
  secretAccessKey: { flag: ['token', 'file with the S3 secret access key; default: AWS_SECRET_ACCESS_KEY'] },
  sessionToken: {},
};

export interface S3Address {
  readonly bucket: string;
  /** Empty, or ending with a slash: a prefix. */
  readonly key: string;
}

export const isS3 = (text: string): boolean => /^s3:/i.test(text);

/**
 * Parses an `s3://` address, or returns undefined if it is invalid. The names `.` and `..` are refused, since a URL
 * cannot express them.
 */
export const parseS3 = (text: string): S3Address | undefined => {
  const [, bucket, key = ''] =
    /^s3:\/\/([a-z\d][\w.-]{1,62})(?:\/([^\p{Cc}\p{Cs}]{0,900}))?$/iu.exec(text) ?? [];
  return bucket === undefined || /(^|\/)(\.\.?(\/|$)|\/)/.test(key) ? undefined : { bucket, key };
};

const S3_FORM = 'must have the form s3://bucket/name';

/** @throws GaiosError INVALID_ARGUMENT */
export const s3Address = (text: string): S3Address => {
  const address = parseS3(text);
  if (address === undefined) throw new GaiosError('INVALID_ARGUMENT', `an address in S3 ${S3_FORM}`);
  return address;
};

/** `s3://bucket/x`, `host:/backup` or `user@host:backup`. A time such as `backup-10:30` is a fine name. */
const REMOTE = /^(?:[\w+.-]+:[/\\~]|[^/@]+@[^/:]+:|s3:)/i;

/** Explains why a path is probably a mistake. Undefined if it can be a local folder. */
export const whyNoFolder = (path: string): string | undefined => {
  if (path.trim() === '') return 'is empty: give a folder';
  if (path.startsWith('~')) return 'begins with ~, which the shell has not expanded: give the full path';
  if (path !== '-' && !REMOTE.test(path)) return undefined;
  return `is not a folder on this computer; if you do mean a folder, write ./${path}`;
};

const VARIABLES = { accessKeyId: 'AWS_ACCESS_KEY_ID', secretAccessKey: 'AWS_SECRET_ACCESS_KEY' } as const;

export const scheduleViolations = (
  schedule: BackupSchedule,
  { dataDir, checkpoints, discover }: Partial<Record<'dataDir' | 'checkpoints' | 'discover', unknown>>,
): Violation[] =>
  collect('backups.', (add) => {
    checkFields(backupScheduleRows, schedule, add);
    checkDestination(schedule, add);
    const { to, restore, encryptTo } = schedule;
    if (restore === true && discover === undefined)
      add('restore', restore, 'has an effect only with `discover`');
    if (restore === true && encryptTo !== undefined)
      add(
        'restore',
        restore,
        'cannot be combined with `encryptTo`, since no node can read encrypted backups',
      );
    if (typeof to !== 'string') return add('to', undefined, 'is required: a folder, or s3://bucket/prefix');
    if (checkpoints === false) add('to', to, 'needs checkpoints, which are turned off');
    if (!isS3(to) && typeof dataDir === 'string' && isWithin(to, dataDir))
      add('to', to, 'is inside the data folder, and would be lost with it');
  });

export const backupViolations = (options: object): Violation[] =>
  collect('', (add) => {
    checkFields(backupRows, options, add);
    checkDestination(options, add);
    const { to } = options as { readonly to?: { readonly write?: unknown } | string };
    if (typeof to !== 'string' && typeof to?.write !== 'function')
      add('to', whatIs(to), 'must be a folder, s3://bucket/name, or a Writable');
  });

export const s3Violations = (s3: Partial<S3Settings>): Violation[] => collect('', (add) => checkS3(s3, add));

export const isWithin = (path: string, folder: string): boolean => {
  const way = relative(resolve(folder), resolve(path));
  return way.split('/')[0] !== '..' && !isAbsolute(way);
};

const checkDestination = ({ to, s3, encryptTo }: Partial<BackupSchedule>, add: Report): void => {
  const whyNoKeys = encryptTo === undefined ? undefined : whyNoPublicKeys(encryptTo);
  if (whyNoKeys !== undefined) add('encryptTo', undefined, whyNoKeys);
  if (typeof to !== 'string') return;
  // The address may contain a password.
  if (isS3(to) && parseS3(to) === undefined) add('to', undefined, S3_FORM);
  if (isS3(to)) return checkS3(s3 ?? {}, add);
  const why = whyNoFolder(to);
  if (why !== undefined) add('to', to, why);
};

const checkS3 = (s3: Partial<S3Settings>, add: Report): void => {
  checkFields(s3Rows, s3, (name, value, problem) => add(`s3.${name}`, value, problem));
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
  if (s3.credentials === undefined) checkKeys(s3, add);
  else checkAwsSdk(s3, add);
};

const KEYS = ['accessKeyId', 'secretAccessKey', 'sessionToken'] as const;
const AWS_SDK = '@aws-sdk/credential-provider-node';

const checkAwsSdk = (s3: S3Settings, add: Report): void => {
  // The value is not shown, since it may be a key in the wrong place.
  if (s3.credentials !== 'aws-sdk') return add('s3.credentials', undefined, 'must be aws-sdk');
  for (const name of KEYS.filter((each) => s3[each] !== undefined))
    add(`s3.${name}`, undefined, 'cannot be combined with the credentials of the AWS SDK');
  try {
    NodeModule.createRequire(import.meta.url).resolve(AWS_SDK);
  } catch {
    add('s3.credentials', undefined, `needs the package ${AWS_SDK}: install it beside gaios`);
  }
};

const checkKeys = (s3: S3Settings, add: Report): void => {
  for (const name of KEYS) {
    const value = s3[name];
    if (value === undefined && name !== 'sessionToken')
      add(`s3.${name}`, undefined, `is required; the gaios command also reads it from ${VARIABLES[name]}`);
    if (value !== undefined && (typeof value !== 'string' || !/^[ -~]+$/.test(value)))
      add(`s3.${name}`, undefined, 'must be one line of ASCII text');
  }
};

/** What the usual variables of S3 tools say. */
const s3OfVariables = (env: Readonly<Record<string, string | undefined>>): Partial<S3Settings> => {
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

/** Credentials belong together, so the variables do not complete a different access key. The AWS SDK reads them itself. */
export const withVariables = (
  given: Partial<S3Settings>,
  env: Readonly<Record<string, string | undefined>>,
): Partial<S3Settings> => {
  const { endpoint, region, ...credentials } = s3OfVariables(env);
  const isOther =
    given.credentials !== undefined ||
    (given.accessKeyId !== undefined && given.accessKeyId !== credentials.accessKeyId);
  return {
    ...(endpoint && { endpoint }),
    ...(region && { region }),
    ...(isOther ? {} : credentials),
    ...given,
  };
};
