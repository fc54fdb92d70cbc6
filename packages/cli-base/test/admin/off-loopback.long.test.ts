/** An admin port that is not on loopback. Each case is a process with a network of its own, which has one more address. */

import { execFile } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { needs } from '../../../../test/support/needs.ts';

const [secret, adminToken] = ['the secret of the nodes', 'the token of the monitoring'];
const built = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);

const program = (options: object): string => `
  import { Node } from ${built('../../../node/dist/index.js')};
  import { AdminClient } from ${built('../../dist/admin/client.js')};
  const nodes = [{ nodeId: 1, address: '127.0.0.1:7100' }];
  const options = ${JSON.stringify(options)};
  const node = await Node.run({ nodeId: 1, nodes, dataDir: 'data', adminAddress: '0.0.0.0:7200', ...options });
  await node.readBarrier(0);
  const answers = {};
  for (const path of ['/live', '/ready', '/metrics', '/status', '/console', '/challenge'])
    answers[path] = (await fetch('http://192.0.2.1:7200' + path)).status;
  const headers = { authorization: 'Bearer ${adminToken}' };
  answers.token = (await fetch('http://192.0.2.1:7200/status', { headers })).status;
  answers.tunnel = (await fetch('http://127.0.0.1:7200/console/overview')).status;
  for (const [name, secret] of [['secret', '${secret}'], ['other', 'another ${secret}']]) {
    const client = new AdminClient('192.0.2.1:7200', { secrets: [Buffer.from(secret)] });
    answers[name] = await client.status().then(({ state }) => state, ({ message }) => message);
  }
  console.log(JSON.stringify(answers));
  await node.close();`;

/** Runs `gaios status` against a port that speaks only plain HTTP, and reports the credentials that arrive there. */
const plainProgram = `
  import { execFile } from 'node:child_process';
  import { writeFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  let seen;
  const server = createServer((request, response) => {
    seen.add(request.headers.authorization);
    response.end('{}');
  }).listen(7200);
  writeFileSync('secret', '${secret}');
  writeFileSync('token', '${adminToken}');
  const status = (flags, env) => new Promise((resolve) => {
    seen = new Set();
    const args = ['status', '--admin', '192.0.2.1:7200', '--secret-file', 'secret', '--token-file', 'token', ...flags];
    execFile(process.execPath, [new URL(${built('../../../cli/dist/main.js')}).pathname, ...args], { env }, (_, out, err) =>
      resolve({ seen: [...seen], said: out + err }));
  });
  const variable = { GAIOS_ALLOW_PLAIN_HTTP: 'true' };
  console.log(JSON.stringify([await status([], {}), await status(['--allow-plain-http'], {}), await status([], variable)]));
  server.close();`;

/** Gives the commands a token and plain addresses, and reports the tokens that arrive at the node's two ports. */
const tokenProgram = (options: object): string => `
  import { subscribe } from 'node:diagnostics_channel';
  import { writeFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  import { execFile } from 'node:child_process';
  import { Node, StateMachine } from ${built('../../../node/dist/index.js')};
  class Echo extends StateMachine { smId = 1; execute() {} query(text) { return text; } }
  const [server, nodes] = [createServer(), [{ nodeId: 1, address: '127.0.0.1:7100' }]];
  const node = await Node.run({
    nodeId: 1, nodes, dataDir: 'data', adminAddress: '0.0.0.0:7200', secret: '${secret}', stateMachines: () => [new Echo()],
    clients: { server, path: '/', token: '${adminToken}', expose: [1] }, ...${JSON.stringify(options)},
  });
  await node.readBarrier(0);
  server.listen(7300, '0.0.0.0');
  let isSent;
  subscribe('http.server.request.start', ({ request }) => (isSent ||= 'authorization' in request.headers));
  writeFileSync('token', '${adminToken}');
  const run = (line) => new Promise((resolve) => {
    isSent = false;
    const args = [new URL(${built('../../../cli/dist/main.js')}).pathname, ...line.split(' '), '--token-file', 'token'];
    execFile(process.execPath, args, (error, _, err) => resolve({ isSent, hasFailed: error !== null, err }));
  });
  console.log(JSON.stringify([await run('status --admin 192.0.2.1:7200'), await run('call 1 read 7 --clients 192.0.2.1:7300')]));
  await node.close();
  server.close();`;

const answersOf = (options: object): Promise<unknown> => outputOf(program(options));

const outputOf = async (source: string): Promise<unknown> => {
  const folder = mkdtempSync(join(directory, 'node-'));
  writeFileSync(join(folder, 'main.mjs'), source);
  const script = 'ip link set lo up && ip address add 192.0.2.1/32 dev lo && exec "$0" main.mjs';
  const command = ['--map-root-user', '--net', 'sh', '-c', script, process.execPath];
  return JSON.parse((await promisify(execFile)('unshare', command, { cwd: folder })).stdout);
};

const probes = { '/live': 200, '/ready': 200 };
const command = { secret: 'running', other: '192.0.2.1:7200 has a different secret. Check --secret-file' };

needs('namespaces', 'ip')('with a secret, plain HTTP gets only the probes', async () => {
  const refused = { '/metrics': 403, '/status': 403, '/console': 403, '/challenge': 403, token: 403 };
  expect(await answersOf({ secret })).toEqual({
    ...probes,
    ...command,
    ...refused,
    tunnel: 200,
  });
});

needs('namespaces', 'ip')('adminPublicMetrics opens the metrics, and nothing else', async () => {
  const answers = await answersOf({ secret, adminPublicMetrics: true });
  expect(answers).toMatchObject({ '/metrics': 200, '/status': 403, '/console': 403, '/challenge': 403 });
});

needs('namespaces', 'ip')(
  'the command sends a port without TLS nothing, unless it is allowed to',
  async () => {
    const allowed = { seen: [`Bearer ${adminToken}`] };
    expect(await outputOf(plainProgram)).toMatchObject([
      { seen: [], said: expect.stringContaining('add --allow-plain-http') },
      allowed,
      allowed,
    ]);
  },
);

needs('namespaces', 'ip')(
  'the command sends its token in plain text only to a port that takes it so',
  async () => {
    const refused = { isSent: false, hasFailed: true, err: expect.stringContaining('encryptedNetwork') };
    expect(await outputOf(tokenProgram({}))).toMatchObject([refused, refused]);
    const served = { isSent: true, hasFailed: false };
    expect(await outputOf(tokenProgram({ adminToken, encryptedNetwork: true }))).toMatchObject([
      served,
      served,
    ]);
  },
  120_000,
);

needs('namespaces', 'ip')('with encryptedNetwork, the token reads in plain HTTP', async () => {
  const answers = {
    '/metrics': 401,
    '/status': 401,
    '/console': 200,
    '/challenge': 200,
    token: 200,
    tunnel: 401,
  };
  expect(await answersOf({ secret, adminToken, encryptedNetwork: true })).toEqual({
    ...probes,
    ...command,
    ...answers,
  });
});

needs('namespaces', 'ip')('encryptedNetwork does not open a port that has no token', async () => {
  expect(await answersOf({ secret, encryptedNetwork: true })).toMatchObject({
    '/metrics': 401,
    '/status': 401,
    token: 401,
  });
});

needs('namespaces', 'ip')(
  'a port that would take a token in plain text, or show values to everybody, is refused',
  async () => {
    await expect(answersOf({ secret, adminToken })).rejects.toThrow(
      'adminToken would cross the network in plain text',
    );
    await expect(answersOf({ secret, adminShowsValues: true })).rejects.toThrow('must be on loopback with');
  },
);
