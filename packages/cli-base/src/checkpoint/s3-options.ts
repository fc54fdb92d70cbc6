/** The options of commands for S3. They have the names of the server's settings, so a command works in its environment. */

import type { Command } from 'commander';
import type { S3Settings } from '@gaios/backups/internal';
import { isS3, s3Violations, withVariables } from '@gaios/backups/internal';
import { tokenIn } from '../credential-files.ts';
import { usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';

export interface S3Flags {
  readonly s3Endpoint?: string;
  readonly s3Region?: string;
  readonly s3Credentials?: string;
  readonly s3AccessKeyId?: string;
  readonly s3SecretAccessKeyFile?: string;
}

export const withS3 = (command: Command): Command =>
  command
    .option('--s3-endpoint <url>', 'URL of the S3 storage (or AWS_ENDPOINT_URL; default: Amazon S3)')
    .option('--s3-region <name>', 'S3 region (or AWS_REGION)')
    .option('--s3-credentials <source>', 'aws-sdk: get S3 credentials as the AWS SDK does, in place of keys')
    .option('--s3-access-key-id <id>', 'S3 access key id (or AWS_ACCESS_KEY_ID)')
    .option(
      '--s3-secret-access-key-file <file>',
      'file with the S3 secret access key (or put the key in AWS_SECRET_ACCESS_KEY)',
    );

const FLAGS: Readonly<Record<string, string>> = {
  's3.endpoint': '--s3-endpoint',
  's3.region': '--s3-region',
  's3.credentials': '--s3-credentials',
  's3.accessKeyId': '--s3-access-key-id',
  's3.secretAccessKey': '--s3-secret-access-key-file',
  's3.sessionToken': 'AWS_SESSION_TOKEN',
};

/** Undefined if `location` is not in S3. @throws CliError usage */
export const s3Of = (location: string, flags: S3Flags, { env }: CliIo): S3Settings | undefined => {
  if (!isS3(location)) return undefined;
  const setting = (flag: string | undefined, variable: string): string | undefined =>
    (flag ?? env[`GAIOS_S3_${variable}`])?.trim() || undefined;
  const file = setting(flags.s3SecretAccessKeyFile, 'SECRET_ACCESS_KEY_FILE');
  const given = Object.entries({
    endpoint: setting(flags.s3Endpoint, 'ENDPOINT'),
    region: setting(flags.s3Region, 'REGION'),
    credentials: setting(flags.s3Credentials, 'CREDENTIALS'),
    accessKeyId: setting(flags.s3AccessKeyId, 'ACCESS_KEY_ID'),
    secretAccessKey: file === undefined ? undefined : tokenIn(file, '--s3-secret-access-key-file'),
  });
  const s3 = withVariables(Object.fromEntries(given.filter(([, value]) => value !== undefined)), env);
  const problems = s3Violations(s3).map(({ option, problem }) => `${FLAGS[option]} ${problem}`);
  if (problems.length > 0) throw usageError(problems.join('\n'));
  return s3;
};
