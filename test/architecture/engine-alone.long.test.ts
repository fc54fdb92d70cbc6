/** Proves that the engine needs nothing of packages/typed: a copy of the workspace without that folder builds and runs the examples. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { RespClient } from '../../examples/kv/test/support/resp-client.ts';
import { freePorts } from '../support/ports.ts';
import { packageFolders, root } from './workspace.ts';

const EXAMPLES = ['examples/echo', 'examples/kv', 'examples/store'];
/** The build takes half a minute on an idle machine. */
const BUILD_MS = 400_000;
const TOKEN = 'a token for the test of the store';

const NO_LINK = `
import { Handles } from '@gaios/handles/internal';
export const typedCaller = { Handles, optIn: { smId: 0, names: [] } };
export const importPlugin = () => Promise.resolve(undefined);`;

/** The store's README starts it with the command `gaios`, which needs typed machines. This program takes its place. */
const STORE_NODE = `
import { Node } from 'gaios/engine';
import { GROUPS } from './dist/rows.js';
import { expose, start, threads } from './dist/server.js';
const [dataDir, address, clientAddress, token] = process.argv.slice(2);
const clients = { address: clientAddress, token, expose };
start(await Node.run({ nodeId: 1, nodes: [{ nodeId: 1, address }], dataDir, groupCount: GROUPS, threads, clients }));
console.log('ready');`;

const copy = mkdtempSync(join(tmpdir(), 'gaios-alone-'));

const run = (args: readonly string[], options: object = {}): string =>
  execFileSync(process.execPath, args, { cwd: copy, encoding: 'utf8', timeout: BUILD_MS, ...options });

/** The links in `node_modules` are relative, so those to other packages stay within the copy. */
const copyPackage = (folder: string): void => {
  const filter = (path: string): boolean => !['dist', 'test'].includes(basename(path));
  cpSync(root + folder, join(copy, folder), { recursive: true, verbatimSymlinks: true, filter });
  const path = join(copy, folder, 'tsconfig.json');
  if (!existsSync(path)) return;
  const config = JSON.parse(readFileSync(path, 'utf8'));
  config.references = config.references?.filter((each) => !each.path.includes('/typed/'));
  writeFileSync(path, JSON.stringify(config));
};

beforeAll(() => {
  const packages = packageFolders().filter((folder) => /^(proto$|packages\/(?!typed\/))/.test(folder));
  for (const folder of [...packages, ...EXAMPLES]) copyPackage(folder);
  cpSync(`${root}tsconfig.base.json`, join(copy, 'tsconfig.base.json'));
  for (const shared of ['node_modules', 'scripts']) symlinkSync(root + shared, join(copy, shared));
  // These entries of `gaios` export typed machines.
  for (const entry of ['index', 'internal', 'migrate']) rmSync(join(copy, `packages/node/src/${entry}.ts`));
  writeFileSync(join(copy, 'packages/node/src/typed-link.ts'), NO_LINK);
  // A check of types would fail at the signature of `node.machine`. rules.ts covers all other imports of types.
  run(['node_modules/typescript/bin/tsc', '-b', '--noCheck', ...EXAMPLES]);
}, BUILD_MS);

afterEach(() => ServerProcess.killAll());
afterAll(() => rmSync(copy, { recursive: true, force: true }));

test('echo answers a line', async () => {
  const printed = run(['examples/echo/dist/main.js', String(await freePorts(3))], { input: 'hello\n' });
  expect(printed).toMatch(/node 1 answers ".*hello/i);
});

test('kv keeps a key in SQLite', async () => {
  const port = await freePorts(3);
  const flags = `--node-id 1 --nodes 1=127.0.0.1:${port} --resp-port ${port + 1} --admin-port ${port + 2}`;
  const main = [process.execPath, join(copy, 'examples/kv/dist/main.js'), 'serve', ...flags.split(' ')];
  const server = new ServerProcess([...main, '--machine', 'sqlite', '--data-dir', join(copy, 'kv-data')]);
  let client: RespClient | undefined;
  while (!server.hasEnded && (client = await RespClient.open(port + 1)) === undefined)
    await new Promise((resolve) => setTimeout(resolve, 100));
  if (client === undefined) throw new Error(`the server has ended:\n${server.err}`);
  expect(await client.send('SET', 'color', 'red')).toEqual({ kind: 'answer', value: 'OK' });
  expect(await client.send('GET', 'color')).toEqual({ kind: 'answer', value: 'red' });
});

test('store serves its client from a thread', async () => {
  const port = await freePorts(2);
  const [program, clientAddress] = [join(copy, 'examples/store/node.mjs'), `127.0.0.1:${port + 1}`];
  writeFileSync(program, STORE_NODE);
  const args = [join(copy, 'store-data'), `127.0.0.1:${port}`, clientAddress, TOKEN];
  await new ServerProcess([process.execPath, program, ...args]).prints('ready');
  const env = { GAIOS_CLIENTS: clientAddress, GAIOS_TOKEN: TOKEN };
  const call = (...words: string[]): unknown =>
    JSON.parse(run(['examples/store/dist/client.js', ...words], { env }));
  expect(call('put', 'color', 'red')).toEqual({ status: 'ok', version: 1 });
  expect(call('get', 'color')).toEqual({ version: 1, value: 'red' });
});
