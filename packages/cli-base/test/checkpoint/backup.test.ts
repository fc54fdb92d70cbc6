/** `gaios backup` against a mock of an admin port that sends what no sound node does. */

import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { checkpointId, sha256Of } from '@gaios/checkpoint';
import { manifestCodec } from '@gaios/proto';
import { run } from '../../../cli/src/index.ts';

const CONTENT = Buffer.from('0123456789');

const sealedWith = (path: string) => {
  const file = { size: CONTENT.length, sha256: sha256Of(CONTENT) };
  const body = manifestCodec.encode({
    groupIdx: 0,
    gid: 1,
    instanceId: 1,
    checksum: 0,
    configuration: Uint8Array.of(1),
    machines: [{ smId: 1, instanceId: 1 }],
    files: [
      { smId: 0, path: 'framework', ...file },
      { smId: 1, path, ...file },
    ],
    bytesTotal: 2 * CONTENT.length,
  });
  const sha256 = sha256Of(body);
  return { id: checkpointId(1, sha256), sealed: manifestCodec.seal({ body, sha256 }) };
};

const backUpFrom = async (id: string, send: (response: ServerResponse) => unknown) => {
  const directory = mkdtempSync(join(tmpdir(), 'gaios-backup-'));
  const answers: Record<string, unknown> = {
    '/status': { groups: [{ groupIdx: 0, gid: 1, state: 'running', clusterVersion: 2 }], notices: [] },
    '/checkpoint/holds': { done: {} },
    '/checkpoint/directory': { done: { entries: [], instanceId: 1, nowMs: 1 } },
    '/checkpoint/prepare': { done: { holdMsMax: 4_000 } },
    '/checkpoint/moment': { done: { groups: [1], used: [] } },
    '/challenge': { challenge: 'c' },
    '/checkpoint/create': { done: { groupIdx: 0, id, instanceId: 1, bytes: 2 * CONTENT.length } },
  };
  const server = createServer(({ url = '' }, response) => {
    if (url in answers) response.end(JSON.stringify(answers[url]));
    else send(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    writeFileSync(join(directory, 'secret'), 'a secret of more than sixteen bytes');
    const env = {
      GAIOS_ADMIN: `127.0.0.1:${(server.address() as AddressInfo).port}`,
      GAIOS_SECRET_FILE: join(directory, 'secret'),
    };
    let said = '';
    const say = (text: string) => void (said += text);
    const io = { out: say, err: say, isTerminal: true, env, signal: new AbortController().signal };
    expect(await run(['backup', '--to', join(directory, 'backup')], io)).toBe(1);
    expect(readdirSync(directory)).toEqual(['secret']);
    return said;
  } finally {
    server.close();
    rmSync(directory, { recursive: true });
  }
};

const begin = (response: ServerResponse, sealed: Uint8Array, length = sealed.length) => {
  response.writeHead(200, { 'content-type': 'application/octet-stream', 'gaios-manifest-bytes': length });
  response.write(sealed);
  return response;
};

test('a file name that leaves the folder is refused', async () => {
  const { id, sealed } = sealedWith('../../../../outside');
  const said = await backUpFrom(id, (response) =>
    begin(response, sealed).end(Buffer.concat([CONTENT, CONTENT])),
  );
  expect(said).toMatch(/CHECKPOINT_(BAD_NAME|DAMAGED).*not normalised/);
});

test('an id that is a path is refused', async () => {
  expect(await backUpFrom('../../outside', (response) => response.end())).toMatch(
    /did not answer with a checkpoint/,
  );
});

test('a manifest beyond the limit is refused before it is read', async () => {
  const { id, sealed } = sealedWith('file');
  expect(await backUpFrom(id, (response) => begin(response, sealed, 2 ** 40))).toMatch(
    /did not answer with a checkpoint/,
  );
});

test('an answer that ends early is no backup, and the bar shows how far it got', async () => {
  const { id, sealed } = sealedWith('file');
  const said = await backUpFrom(id, async (response) => {
    begin(response, sealed);
    // The bar appears only if the work takes a moment.
    await sleep(150);
    response.end(CONTENT);
  });
  expect(said).toMatch(/\rfetching \[#{15} {15}\] 50 % of 20 B\n.*ended before the checkpoint was complete/);
});

test('a node of an earlier release is named as such', async () => {
  const { id } = sealedWith('file');
  const refusal = JSON.stringify({ error: 'only GET and HEAD are answered here' });
  expect(await backUpFrom(id, (response) => response.writeHead(405).end(refusal))).toMatch(
    /runs an older release that does not have/,
  );
});
