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
/** Returns the status and the code with which S3 refuses a key. */
let refusalOf: (key: string) => [number, string] | undefined;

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
  [signers, lifetimesMs, issued, refusalOf] = [[], [], 0, () => undefined];
  folder = mkdtempSync(join(tmpdir(), 'gaios-aws-'));
  writeFileSync(join(folder, 'token'), 'a web identity');
  server = createServer(({ method, url: path, headers }, response) => {
    if (path === '/container') return response.end(JSON.stringify(issue()));
    if (method === 'POST') return response.end(stsAnswer(issue()));
    const [, key] = /Credential=(\w+)/.exec(headers.authorization);
    signers.push(`${key} ${String(headers['x-amz-security-token'])}`);
    const [status, code] = refusalOf(key) ?? [];
    if (status !== undefined) return response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`);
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
const listTwice = (variables: object, pauseMs = 0, setUp = '') => {
  const program = `import { Bucket } from '${new URL('../../src/adapters/s3.ts', import.meta.url).href}';
    const options = { endpoint: '${url}', region: 'eu-central-1', credentials: 'aws-sdk' };
    const clock = { setTimer: (ms, act) => ((timer) => ({ cancel: () => clearTimeout(timer) }))(setTimeout(act, ms > 5000 ? ms : 0)) };
    const bucket = new Bucket('bucket', options, { signal: new AbortController().signal, clock });
    ${setUp}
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
  refusalOf = (key) => (key === 'key1' ? [400, 'ExpiredToken'] : undefined);
  await listTwice(ofContainer());
  expect(signers).toEqual(['key1 token1', 'key2 token2', 'key2 token2']);
});

const writeProfile = (key: string) =>
  writeFileSync(join(folder, 'credentials'), `[default]\naws_access_key_id=${key}\naws_secret_access_key=x`);

test('a credentials file is read again after S3 has refused its key', async () => {
  const refusals = {
    denied: [403, 'AccessDenied', 'expired'],
    expired: [400, 'ExpiredToken', 'deleted'],
    deleted: [403, 'InvalidAccessKeyId', 'valid'],
  };
  refusalOf = (key) => {
    if (key in refusals) writeProfile(refusals[key][2]);
    return refusals[key];
  };
  writeProfile('denied');
  await listTwice({}, 0, `await bucket.list('').catch(() => {});`);
  expect(signers.map((each) => each.split(' ')[0])).toEqual([...Object.keys(refusals), 'valid', 'valid']);
});

test('after a request for credentials has hung, the next attempt makes a new one', async () => {
  const keys = JSON.stringify({ Version: 1, AccessKeyId: 'second', SecretAccessKey: 'x', SessionToken: 't' });
  // The first process hangs until the second one runs.
  const script = `cd ${folder}; if mkdir first; then while [ -d first -a ! -e second ]; do sleep 0.1; done; fi; touch second; echo '${keys}'`;
  writeFileSync(join(folder, 'keys.sh'), script);
  writeFileSync(join(folder, 'config'), `[default]\ncredential_process = sh ${folder}/keys.sh`);
  const endFirstWait = `const { existsSync } = await import('node:fs');
    const { setTimer } = clock;
    clock.setTimer = (ms, act) => {
      clock.setTimer = setTimer;
      const timer = setInterval(() => existsSync('${folder}/first') && act(), 10);
      return { cancel: () => clearInterval(timer) };
    };`;
  await listTwice({}, 0, endFirstWait);
  expect(signers).toEqual(['second t', 'second t']);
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
