/** What `gaios build` accepts can also be imported by the server and by tests. Needs a build. */

import { execFile } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { project, type Files } from './project.ts';

const LONG_MS = 120_000;
const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const node = async (cwd: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(process.execPath, args, { cwd, env: { PATH: process.env.PATH } })).stdout;
const check = (cwd: string, module: string): Promise<string> =>
  node(
    cwd,
    pathOf('../../../cli/dist/main.js'),
    'serve',
    module,
    '--check',
    '--node-id=1',
    '--nodes=1=127.0.0.1:7100',
    '--data-dir=data',
  );

const withGaios = (files: Files): string => {
  const folder = project(files);
  symlinkSync(pathOf('../../../node'), join(folder, 'node_modules/gaios'));
  return folder;
};

const SHOP = `import { StrictMachine } from 'gaios'; import sql from './1.sql';
  export class Shop extends StrictMachine { static smId = 1; static sql = sql; state = {}; }`;
const SQL = '\uFEFFa\r\nb';

test.each(['module', 'commonjs'])(
  'each package of type %s has its own aliases, wherever the server starts',
  async (type) => {
    const manifest = JSON.stringify({ type, exports: './src/index.ts' });
    const tsconfig =
      '{ "compilerOptions": { "experimentalDecorators": true, "paths": { "@/*": ["./src/*"] } } }';
    const folder = withGaios({
      'rules/package.json': manifest,
      'rules/tsconfig.json': tsconfig,
      'rules/src/index.ts': `export { value as fee } from '@/values';`,
      'rules/src/values.ts': 'export const value: number = 2;',
      'app/package.json': manifest,
      'app/tsconfig.json': tsconfig,
      'app/src/values.ts': 'export const value: number = 40; class A { a(@(() => {}) b) {} }',
      'app/src/1.sql': SQL,
      'app/src/machines.ts': `${SHOP} import { fee } from 'rules'; import { value } from '@/values'; export const sum = fee + value;`,
      'app/src/server.ts': `import { Shop, sum } from './machines.js'; console.log(sum, Shop.sql); export const machines = './machines.ts';`,
    });
    symlinkSync('../rules', join(folder, 'node_modules/rules'));
    expect(await check(folder, 'app/src/server.ts')).toMatch(/^42 a\nb\n/);
    expect(await check(join(folder, 'app'), 'src/server.ts')).toMatch(/^42 a\nb\n/);
  },
  LONG_MS,
);

test(
  'JavaScript imports a .sql file in the server, and elsewhere with gaios/register',
  async () => {
    const folder = withGaios({
      '1.sql': SQL,
      'machines.mjs': SHOP,
      'server.mjs': `import { Shop } from './machines.mjs'; console.log(Shop.sql); export const machines = './machines.mjs';`,
      'a.test.mts': `import assert from 'node:assert'; import sql from './1.sql'; assert.equal(sql as string, 'a\\nb');`,
    });
    const register = ['--import', pathOf('../dist/register.js')];
    expect(await check(folder, 'server.mjs')).toMatch(/^a\nb\n/);
    expect(await node(folder, ...register, 'server.mjs')).toBe('a\nb\n');
    expect(
      await node(
        folder,
        pathOf('../../../cli/node_modules/tsx/dist/cli.mjs'),
        ...register,
        '--test',
        'a.test.mts',
      ),
    ).toContain('pass 1');
  },
  LONG_MS,
);
