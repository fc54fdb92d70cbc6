/** A real S3 server on loopback: SeaweedFS, with one user who may do everything. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../support/ports.ts';
import { ServerProcess } from './server-process.ts';

const { AwsClient } = createRequire(new URL('../../packages/backups/package.json', import.meta.url))(
  'aws4fetch',
);

export const BUCKET = 'backups';
export const KEYS = { accessKeyId: 'tester', secretAccessKey: 'a/secret+of-this-test' };

export interface S3Server {
  readonly endpoint: string;
  /** A signed request to the bucket, past Gaios. */
  readonly ask: (path: string, init?: RequestInit) => Promise<Response>;
  readonly stop: () => Promise<void>;
}

export const startS3 = async (): Promise<S3Server> => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-s3-'));
  const credentials = [{ accessKey: KEYS.accessKeyId, secretKey: KEYS.secretAccessKey }];
  const identities = [{ name: 'tester', credentials, actions: ['Admin', 'Read', 'List', 'Write'] }];
  writeFileSync(join(folder, 'users.json'), JSON.stringify({ identities }));
  const flags: Record<string, string | number> = {
    dir: folder,
    ip: '127.0.0.1',
    'ip.bind': '127.0.0.1',
    'master.telemetry': 'false',
    'master.volumeSizeLimitMB': 64,
    'volume.max': 30,
    'volume.minFreeSpace': 0,
    'filer.localSocket': join(folder, 'filer.sock'),
    s3: 'true',
    's3.config': join(folder, 'users.json'),
    's3.localSocket': join(folder, 's3.sock'),
    's3.port.iceberg': 0,
  };
  for (const part of ['master', 'volume', 'filer', 's3'])
    for (const port of ['port', 'port.grpc']) flags[`${part}.${port}`] = await freePort();
  const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
  const server = new ServerProcess(
    ['weed', `-logdir=${folder}`, 'server', ...args],
    { HOME: folder, TMPDIR: folder },
    folder,
  );
  const endpoint = `http://127.0.0.1:${flags['s3.port']}`;
  const client = new AwsClient({ ...KEYS, service: 's3', region: 'us-east-1', retries: 0 });
  const ask = (path, init?) => client.fetch(`${endpoint}/${BUCKET}${path}`, init);
  const stop = async () => {
    await server.signal('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  };
  const puts = (path, body?) =>
    ask(path, { method: 'PUT', body }).then(
      ({ ok, status }) => ok || status === 409,
      () => false,
    );
  for (
    const untilMs = Date.now() + 120_000;
    !((await puts('')) && (await puts('/ready', 'x')));
    await sleep(200)
  ) {
    if (!server.hasEnded && Date.now() < untilMs) continue;
    await stop();
    throw new Error(`SeaweedFS has not started:\n${server.err}`);
  }
  return { endpoint, ask, stop };
};
