/** Backups to a real S3 server, by command and on a schedule. */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, jest } from '@jest/globals';
import { Bucket, LogArchive, openArchiveStore, openSeries } from '@gaios/backups/internal';
import { AGE_KEYS, writeKeyFile } from '../../../../test/support/age-keys.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { until } from '@gaios/test-harness/sockets';
import { needs } from '../../../../test/support/needs.ts';
import { openStore, writeCheckpoint } from '@gaios/test-harness/checkpoint-folders';
import { temporaryFolder } from '@gaios/test-harness/repair-folders';
import { BUCKET, KEYS, startS3, type S3Server } from '@gaios/test-harness/s3-server';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(240_000);

const directory = temporaryFolder();
const at = (...names: string[]) => join(directory, ...names);
/** Three parts. */
const STATE = randomBytes(17 * 1024 * 1024);
let started: Promise<S3Server> | undefined;

const server = () => (started ??= writeCheckpoint(at('data'), { instanceId: 7, bytes: STATE }).then(startS3));

afterAll(async () => {
  await (await started)?.stop();
  await ServerProcess.killAll();
  fs.rmSync(directory, { recursive: true });
});

const envOf = (endpoint: string) => ({
  AWS_ENDPOINT_URL: endpoint,
  AWS_ACCESS_KEY_ID: KEYS.accessKeyId,
  AWS_SECRET_ACCESS_KEY: KEYS.secretAccessKey,
});

const run = async (args: string[], env = {}) =>
  gaios(['checkpoint', ...args], { env: { ...envOf((await server()).endpoint), ...env } });

const upload = (name: string, env = {}) => run(['export', at('data'), '--to', `s3://${BUCKET}/${name}`], env);

const names = async (prefix: string) =>
  new Bucket(
    BUCKET,
    { ...KEYS, endpoint: (await server()).endpoint },
    { signal: new AbortController().signal },
  ).list(prefix);

/** Stands between the command and the server. `meddle` returns true if it has dealt with the request itself. */
const withProxy = async <T>(
  meddle: (incoming: IncomingMessage, response: ServerResponse) => unknown,
  act: (env: { AWS_ENDPOINT_URL: string }) => Promise<T>,
  downloadMax = Infinity,
) => {
  const { endpoint } = await server();
  const proxy = createServer((incoming, response) => {
    if (meddle(incoming, response)) return;
    const { method, headers, url } = incoming;
    const passed = request(endpoint + url, { method, headers }, (answer) => {
      let bytes = 0;
      answer.on('data', ({ length }) => (bytes += length) > downloadMax && response.destroy());
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
      response.on('close', () => answer.destroy());
    });
    incoming.pipe(passed.on('error', () => response.destroy()));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    return await act({ AWS_ENDPOINT_URL: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` });
  } finally {
    proxy.close().closeAllConnections();
  }
};

const isPart = ({ url }: IncomingMessage, number: number) => url!.includes(`partNumber=${number}&`);

needs('weed')('a backup goes to S3, is restored from there, and is not overwritten', async () => {
  const name = "März 1/a+b (it's 100%).tar";
  expect(await upload(name)).toMatchObject({
    code: 0,
    out: expect.stringContaining(`s3://${BUCKET}/${name}`),
  });
  expect(await names('März 1/')).toEqual(["a+b (it's 100%).tar"]);
  const imported = await run([
    'import',
    '--as',
    'production',
    `s3://${BUCKET}/${name}`,
    '--node',
    '1=a:1',
    '--out',
    at('new'),
  ]);
  expect(imported).toMatchObject({ code: 0, err: '' });
  const { folder } = (await openStore(at('new', 'node-1'))).newest(0)!;
  expect(fs.readFileSync(join(folder, 'sm-1/deep/state')).equals(STATE)).toBe(true);
  expect(await upload(name)).toMatchObject({ code: 1, err: expect.stringContaining('already exists') });
});

needs('weed')('a refusal names its cause, and no secret', async () => {
  const wrong = await upload('x.tar', { AWS_SECRET_ACCESS_KEY: 'not-the-secret' });
  expect(wrong).toMatchObject({
    code: 1,
    err: expect.stringMatching(/S3_FAILED.*check the secret access key/),
  });
  expect(wrong.err).not.toContain('not-the-secret');
  expect((await run(['verify', `s3://${BUCKET}/none.tar`])).err).toContain('NoSuchKey');
  expect((await run(['verify', `s3://${BUCKET}/none/`])).err).toContain(
    'contains no complete scheduled backup',
  );
  const without = await upload('x.tar', { AWS_ACCESS_KEY_ID: '' });
  expect(without).toMatchObject({ code: 2, err: expect.stringContaining('--s3-access-key-id is required') });
});

needs('weed')('a part that is lost on the way is sent again', async () => {
  let lost = 0;
  const lose = (incoming, response) => isPart(incoming, 2) && lost++ === 0 && response.destroy();
  expect(await withProxy(lose, (env) => upload('again.tar', env))).toMatchObject({ code: 0 });
  expect([lost, (await run(['verify', `s3://${BUCKET}/again.tar`])).code]).toEqual([2, 0]);
});

needs('weed')('an upload that fails leaves neither an object nor parts', async () => {
  const error = '<Error><Code>InternalError</Code><Message>later</Message></Error>';
  for (const meddle of [
    (incoming, response) =>
      isPart(incoming, 2) && incoming.resume().on('end', () => response.writeHead(403).end(error)),
    // S3 reports this failure with status 200.
    (incoming, response) =>
      incoming.method === 'POST' && incoming.url.includes('uploadId') && response.end(error),
  ]) {
    const ran = await withProxy(meddle, (env) => upload('failed/x.tar', env));
    expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('InternalError: later') });
  }
  expect(await names('failed/')).toEqual([]);
  expect(await (await (await server()).ask('?uploads')).text()).not.toContain('failed/x.tar');
});

needs('weed')('an upload whose process is killed leaves no object', async () => {
  let command: ServerProcess;
  await withProxy(
    (incoming) => isPart(incoming, 3) && command.signal('SIGKILL'),
    ({ AWS_ENDPOINT_URL }) => {
      const args = ['checkpoint', 'export', at('data'), '--to', `s3://${BUCKET}/killed/x.tar`];
      command = new ServerProcess([...GAIOS, ...args], envOf(AWS_ENDPOINT_URL));
      return expect(command.ended).resolves.toBe('SIGKILL');
    },
  );
  expect(await names('killed/')).toEqual([]);
});

needs('weed')(
  'a download that breaks off goes on, one that cannot restores nothing, and a redirect is not followed',
  async () => {
    await upload('whole.tar');
    const args = [
      'import',
      '--as',
      'production',
      `s3://${BUCKET}/whole.tar`,
      '--node',
      '1=a:1',
      '--out',
      at('never'),
      '--partial',
    ];
    const resumed = await withProxy(
      () => false,
      (env) => run(['verify', `s3://${BUCKET}/whole.tar`], env),
      3_000_000,
    );
    expect(resumed).toMatchObject({ code: 0, err: expect.stringMatching(/was interrupted.*; trying again/) });
    const cut = await withProxy(
      ({ headers }, response) => headers.range !== undefined && response.writeHead(403).end(),
      (env) => run(args, env),
      1_000_000,
    );
    expect(cut).toMatchObject({ code: 1, err: expect.stringMatching(/S3_FAILED.*status 403/) });
    const seen: string[] = [];
    const redirect = (incoming, response) =>
      seen.push(incoming.url) && response.writeHead(307, { location: '/elsewhere' }).end();
    expect((await withProxy(redirect, (env) => run(args, env))).err).toContain('status 307');
    expect(seen).toEqual([`/${BUCKET}/whole.tar`]);
    expect(fs.readdirSync(directory).filter((name) => name.startsWith('never'))).toEqual([]);
  },
);

needs('weed')('a listing goes on after its first page', async () => {
  const { ask } = await server();
  const all = Array.from({ length: 1_002 }, (_, index) => String(1_000 + index));
  for (let from = 0; from < all.length; from += 50)
    await Promise.all(
      all.slice(from, from + 50).map((name) => ask(`/many/${name}`, { method: 'PUT', body: '' })),
    );
  expect(await names('many/')).toEqual(all);
});

needs('weed')(
  'gaios serve keeps its backups in S3, reports their age, and the newest is restored',
  async () => {
    const { endpoint, ask } = await server();
    await ask('/nightly/notes.txt', { method: 'PUT', body: 'not a backup' });
    const admin = `127.0.0.1:${await freePort()}`;
    fs.writeFileSync(at('s3-secret'), `${KEYS.secretAccessKey}\r\n`);
    fs.writeFileSync(
      at('gaios.yaml'),
      `nodeId: 1
nodes: 1=127.0.0.1:${await freePort()}
dataDir: served
adminAddress: ${admin}
backups:
  to: s3://${BUCKET}/nightly
  everyMs: 1s
  keep: 2
s3:
  endpoint: ${endpoint}
  accessKeyId: ${KEYS.accessKeyId}
  secretAccessKeyFile: s3-secret
`,
    );
    const served = new ServerProcess([...GAIOS, 'serve', '--config', at('gaios.yaml')]);
    const made = () => [...served.out.matchAll(/nightly\/([^"]+\.tar)/g)].map(([, name]) => name);
    await until('four backups', () => made().length >= 4, {
      limitMs: 200_000,
      facts: () => served.out + served.err,
    });
    expect(await (await fetch(`http://${admin}/metrics`)).text()).toMatch(
      /^gaios_backup_age_seconds [\d.]+$/m,
    );
    expect(await served.signal('SIGTERM')).toBe(0);
    expect(served.out).not.toContain(KEYS.secretAccessKey);
    const kept = await names('nightly/');
    // The node may have stopped between a backup and the deletion of the oldest.
    expect([3, 4]).toContain(kept.length);
    expect(kept).toEqual(expect.arrayContaining([made().at(-1), 'notes.txt']));
    const imported = await run([
      'import',
      '--as',
      'production',
      `s3://${BUCKET}/nightly`,
      '--node',
      '1=a:1',
      '--out',
      at('newest'),
    ]);
    expect(imported).toMatchObject({ code: 0, err: expect.stringContaining(kept.at(-2)!) });
  },
);

needs('weed')('the log archive finds its newest piece in S3, and removes the old ones', async () => {
  const s3 = { ...KEYS, endpoint: (await server()).endpoint };
  const store = openArchiveStore(`s3://${BUCKET}/a b`, s3, { signal: new AbortController().signal });
  const archive = new LogArchive(store, 7);
  const pieces = [998, 999, 1_000, 1_001].map((sequence) => ({ sequence, atMs: 1e12, nodeId: 1 }));
  const entries = { groupIdx: 0, life: 0, instanceId: 0, checksum: 0, values: [STATE.subarray(0, 300_000)] };
  for (const name of pieces)
    await archive.write(name, { runs: [entries], positions: [], ended: [], skips: [] });
  for (const seen of [undefined, ...pieces]) expect(await archive.newest(seen)).toEqual(pieces[3]);
  expect((await archive.readHeader(pieces[3])).runs).toMatchObject([{ groupIdx: 0 }]);
  expect(entries.values[0].equals((await archive.read(pieces[3])).runs[0].values[0])).toBe(true);
  await archive.recordStart({ backup: 'monday', sequence: 1_001, gap: '' });
  await archive.prune(['monday'], () => false);
  const left = [];
  for await (const name of archive.list()) left.push(name);
  expect(left).toEqual([pieces[3]]);
  expect(await names('a b/')).toEqual([]);
});

needs('weed')('an encrypted backup has a summary beside it, which goes with it', async () => {
  const [key, name] = [AGE_KEYS[0], '2026-03-01T06-00-00Z-gid7-node1.tar'];
  const { ask, endpoint } = await server();
  expect(await upload(`secret/${name}`, { GAIOS_BACKUPS_ENCRYPT_TO: key.publicKey })).toMatchObject({
    code: 0,
  });
  expect(await names('secret/')).toEqual([name, `${name}.json`]);
  const stored = Buffer.from(await (await ask(`/secret/${name}`)).arrayBuffer());
  expect(stored.includes(STATE.subarray(0, 32))).toBe(false);
  const verify = (...flags: string[]) => run(['verify', `s3://${BUCKET}/secret`, ...flags]);
  const flag = ['--decrypt-with', writeKeyFile(directory, key)];
  expect(await verify()).toMatchObject({ code: 0, out: expect.stringContaining('matches its hash') });
  expect(await verify(...flag)).toMatchObject({ code: 0, out: expect.stringContaining('intact') });
  await ask(`/secret/${name}`, { method: 'PUT', body: stored.subarray(0, 100_000) });
  for (const { code, out, err } of [await verify(), await verify(...flag)])
    expect([code, out + err]).toEqual([1, expect.stringContaining('DAMAGED')]);

  await ask('/secret/gaios-encrypted', { method: 'PUT', body: '' });
  expect((await upload('secret/plain.tar')).err).toContain('holds encrypted backups');
  const ports = { signal: new AbortController().signal };
  const series = openSeries(`s3://${BUCKET}/secret`, { ...KEYS, endpoint }, ports);
  await series.remove((await series.list())[0]);
  expect(await names('secret/')).toEqual(['gaios-encrypted']);
});
