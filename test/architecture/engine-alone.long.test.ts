/** Proves that the engine needs nothing of packages/typed: a copy of the workspace without that folder builds the command, and runs the examples. */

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
/** The build takes a minute on an idle machine. */
const BUILD_MS = 400_000;
const TOKEN = 'a token for the test of the store';

/** The types that the signatures of `node.machine`, `node.allGroups` and `node.perform` name, with their parameters. */
const NO_TYPES = `
export type AnyMachine = object;
export type MachineClass<_M = AnyMachine> = never;
export type StrictClass = { readonly prototype: never };
export type Handle<_M> = never;
export type AllGroupsHandle<_M> = never;
export type KeylessMachine<_Class> = never;
export type NodeHandleOptionsOf<_Class> = [];
export type KeylessOptionsOf<_Class, _Where> = [];
export type AllGroupsOptionsOf<_Class, _Where> = [];
export type EffectsOf<_M> = Record<string, never>;
export type EffectResultOf<_Effect> = never;
export type MachineHandles = Handles & Record<'machine' | 'allGroups', (...given: unknown[]) => never>;`;

const NO_LINK = `
import { Handles } from '@gaios/handles/internal';
import type { Plugin } from '@gaios/operations/internal';
import type { TypedCaller } from '@gaios/services/internal';
${NO_TYPES}
export const typedCaller: TypedCaller = { Handles, optIn: { smId: 0, names: [] } };
export const importPlugin = (): Promise<Plugin | undefined> => Promise.resolve(undefined);`;

const copy = mkdtempSync(join(tmpdir(), 'gaios-alone-'));
const GAIOS = join(copy, 'packages/cli/dist/main.js');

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
  writeFileSync(join(copy, 'packages/cli/src/typed-link.ts'), 'export const plugIn = (): void => {};');
  run(['node_modules/typescript/bin/tsc', '-b', 'packages/cli', ...EXAMPLES], { stdio: 'inherit' });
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

test('gaios serve runs the store, which serves its client from a thread', async () => {
  const port = await freePorts(2);
  const clientAddress = `127.0.0.1:${port + 1}`;
  const [module, tokenFile] = [join(copy, 'examples/store/dist/server.js'), join(copy, 'token')];
  writeFileSync(tokenFile, TOKEN, { mode: 0o600 });
  const flags = `--node-id 1 --nodes 1=127.0.0.1:${port} --clients-address ${clientAddress}`.split(' ');
  const paths = ['--data-dir', join(copy, 'store-data'), '--clients-token-file', tokenFile];
  await new ServerProcess([process.execPath, GAIOS, 'serve', module, ...flags, ...paths]).prints('node runs');
  const env = { GAIOS_CLIENTS: clientAddress, GAIOS_TOKEN: TOKEN };
  const call = (...words: string[]): unknown =>
    JSON.parse(run(['examples/store/dist/client.js', ...words], { env }));
  expect(call('put', 'color', 'red')).toEqual({ status: 'ok', version: 1 });
  expect(call('get', 'color')).toEqual({ version: 1, value: 'red' });
});

test('the command has only what serves a StateMachine, and says so where it needs more', () => {
  const names = [...run([GAIOS, '--help']).matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name);
  expect(names).toEqual(
    expect.arrayContaining(['serve', 'dev', 'machine', 'log', 'call', 'watch', 'export']),
  );
  expect(names.filter((name) => /^(build|sql|import|map|queue|lock)$/.test(name))).toEqual([]);
  expect(() => run([GAIOS, 'serve', '--check'], { stdio: 'pipe' })).toThrow('needs typed machines');
});
