import { expect, test } from '@jest/globals';
import { bucketUrl } from '../../../backups/src/adapters/s3-requests.ts';
import { readOptions } from './read-options.ts';

const read = (args: string[], env = {}) =>
  readOptions({ args: ['--node-id=1', '--nodes=1=127.0.0.1:7100', '--data-dir=/srv/data', ...args], env })
    .backups;

const AWS = {
  AWS_ACCESS_KEY_ID: 'id',
  AWS_SECRET_ACCESS_KEY: 'hush',
  AWS_SESSION_TOKEN: 'token',
  AWS_REGION: 'eu-west-1',
};

test('the variables of S3 tools count only for a backup to S3, and settings win', () => {
  expect(read(['--backups-to=/srv/data-backups', '--backups-every-ms=6h'], AWS)).toEqual({
    to: '/srv/data-backups',
    everyMs: 21_600_000,
  });
  expect(read(['--backups-to=s3://bucket/x', '--s3-region=auto'], AWS)).toEqual({
    to: 's3://bucket/x',
    s3: { region: 'auto', accessKeyId: 'id', secretAccessKey: 'hush', sessionToken: 'token' },
  });
});

test.each([
  [['--backups-keep=3'], 'backups.to: is required'],
  [['--backups-to=/b', '--backups-keep=0'], '--backups-keep: 0 must be an integer from 1'],
  [['--backups-to=/b', '--backups-every-ms=24'], 'must be an integer from 1000'],
  [['--backups-to=/srv/data/b'], 'is inside the data folder'],
  [['--backups-to=/b', '--checkpoints=false'], 'needs checkpoints'],
  [['--backups-to=gs://bucket/x'], 'is not a folder on this computer'],
  [['--backups-to=s3://id:hush@bucket/x'], 'must have the form s3://bucket/name'],
  [['--backups-to=s3://bucket/../x'], 'must have the form s3://bucket/name'],
  [['--backups-to=s3://bucket', '--s3-endpoint=s3.example.com:9000'], '--s3-endpoint: must be a URL'],
  [['--backups-to=s3://bucket', '--s3-endpoint=https://id:hush@s3.example.com'], 'without credentials'],
  [['--backups-to=s3://bucket', '--s3-access-key-id=other'], 's3.secretAccessKey: is required'],
])('%j is refused', (args, said) => {
  expect(() => read(args, AWS)).toThrow(said);
  expect(() => read(args, AWS)).not.toThrow('hush');
});

test('credentials alone do not choose a server', () => {
  expect(() => read(['--backups-to=s3://bucket'], { ...AWS, AWS_REGION: '' })).toThrow(
    's3.endpoint: is required',
  );
});

test.each([
  ['b-1', { endpoint: 'https://s3.example.com/' }, 'https://s3.example.com/b-1'],
  ['b-1', { region: 'eu-west-1' }, 'https://b-1.s3.eu-west-1.amazonaws.com'],
  ['b.1', { region: 'eu-west-1' }, 'https://s3.eu-west-1.amazonaws.com/b.1'],
])('the address of bucket %s with %j', (bucket, options, url) => {
  expect(bucketUrl(bucket, { accessKeyId: '', secretAccessKey: '', ...options })).toBe(url);
});

test('the variables of AWS may be in quotes, like those of Gaios, and empty quotes set nothing', () => {
  const plain = { ...AWS, GAIOS_BACKUPS_TO: 's3://bucket', GAIOS_ZONE: '' };
  const quoted = Object.fromEntries(Object.entries(plain).map(([name, value]) => [name, `"${value}"`]));
  expect(read([], quoted)).toEqual(read([], plain));
});
