/** Credentials from the AWS SDK. One mock on loopback is S3, STS and the container's endpoint. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { s3Violations, withVariables } from '../../src/api/backup-options.ts';

jest.setTimeout(60_000);

let server: Server;
let [url, folder] = ['', ''];
/** The access key and the session token of each request to S3. */
let signers: string[];
/** How long each of the next credentials lasts. Later ones last an hour. */
let lifetimesMs: number[];
let issued: number;
let expiredKey: string | undefined;

const issue = () => {
  const Expiration = new Date(Date.now() + (lifetimesMs.shift() ?? 3_600_000)).toISOString();
  return { AccessKeyId: `key${++issued}`, SecretAccessKey: 'secret', Token: `token${issued}`, Expiration };
};

const stsAnswer = ({ Token, ...rest }) => {
  const fields = Object.entries({ ...rest, SessionToken: Token }).map(
    ([name, text]) => `<${name}>${text}</${name}>`,
  );
  const result = `<AssumeRoleWithWebIdentityResult><Credentials>${fields.join('')}</Credentials></AssumeRoleWithWebIdentityResult>`;
  return `<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`;
};

beforeEach(async () => {
  [signers, lifetimesMs, issued, expiredKey] = [[], [], 0, undefined];
  folder = mkdtempSync(join(tmpdir(), 'gaios-aws-'));
  writeFileSync(join(folder, 'token'), 'a web identity');
  server = createServer(({ method, url: path, headers }, response) => {
    if (path === '/container') return response.end(JSON.stringify(issue()));
    if (method === 'POST') return response.end(stsAnswer(issue()));
    const [, key] = /Credential=(\w+)/.exec(headers.authorization);
    signers.push(`${key} ${String(headers['x-amz-security-token'])}`);
    if (key === expiredKey) return response.writeHead(400).end('<Error><Code>ExpiredToken</Code></Error>');
    return response.end('<ListBucketResult/>');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterEach(() => {
  server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});

/** Lists twice, in a process whose whole environment is given here, so that the SDK can find nothing but the mock. */
const listTwice = (variables: object, pauseMs = 0) => {
  const program = `import { Bucket } from '${new URL('../../src/adapters/s3.ts', import.meta.url).href}';
    const options = { endpoint: '${url}', region: 'eu-central-1', credentials: 'aws-sdk' };
    const clock = { setTimer: (ms, act) => ((timer) => ({ cancel: () => clearTimeout(timer) }))(setTimeout(act, ms > 5000 ? ms : 0)) };
    const bucket = new Bucket('bucket', options, { signal: new AbortController().signal, clock });
    await bucket.list('');
    await new Promise((resolve) => setTimeout(resolve, ${pauseMs}));
    await bucket.list('');`;
  const env = {
    HOME: folder,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: join(folder, 'config'),
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'credentials'),
    AWS_ENDPOINT_URL: url,
    AWS_ENDPOINT_URL_STS: url,
    ...variables,
  };
  const flags = ['--conditions=@gaios/source', '--import', 'tsx', '--input-type=module', '-e', program];
  return promisify(execFile)(process.execPath, flags, { env });
};

const ofContainer = () => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container` });

test('the credentials of a web identity are fetched once', async () => {
  const role = { AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/test' };
  await listTwice({ ...ofContainer(), ...role, AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'token') });
  expect(signers).toEqual(['key1 token1', 'key1 token1']);
});

test('the credentials of a container are renewed when they expire', async () => {
  lifetimesMs = [1_000];
  await listTwice(ofContainer(), 1_100);
  expect(signers.at(-1)).toBe('key2 token2');
});

test('credentials are renewed if S3 says that they have expired', async () => {
  expiredKey = 'key1';
  await listTwice(ofContainer());
  expect(signers).toEqual(['key1 token1', 'key2 token2', 'key2 token2']);
});

test('without credentials, nothing is sent, and the error says so', async () => {
  await expect(listTwice({})).rejects.toThrow(/bucket\/: the AWS SDK has no credentials: Could not load/);
  expect(signers).toEqual([]);
});

test('the SDK is used only if it is asked for, and never together with keys', () => {
  const refused = (s3) => s3Violations({ region: 'here', ...s3 }).map(({ option }) => option);
  expect(refused({})).toEqual(['s3.accessKeyId', 's3.secretAccessKey']);
  expect(refused({ credentials: 'aws' })).toEqual(['s3.credentials']);
  expect(refused({ credentials: 'aws-sdk', accessKeyId: 'id' })).toEqual(['s3.accessKeyId']);
  expect(refused(withVariables({ credentials: 'aws-sdk' }, { AWS_ACCESS_KEY_ID: 'id' }))).toEqual([]);
});
