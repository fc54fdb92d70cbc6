/** `gaios build`, and modules that name a release. No node is started. */

import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { GAIOS } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'gaios-build-')));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, 'node_modules'));
symlinkSync(fileURLToPath(new URL('../../../../node', import.meta.url)), join(folder, 'node_modules/gaios'));

const saved = (name: string, text: string): string => {
  writeFileSync(join(folder, name), `import { StrictMachine } from 'gaios';\n${text}`);
  return join(folder, name);
};

const machines = saved(
  'machines.mjs',
  `export class Base extends StrictMachine { state = {}; }
   export class Counter extends Base { static smId = 1; static groups = 2; }`,
);
const NAMES_RELEASE = `export const machines = new URL('./machines.mjs', import.meta.url);`;

const check = (module: string, more: string[] = [], env = {}) =>
  gaios(
    [
      'serve',
      module,
      '--check',
      '--json',
      '--node-id=1',
      '--nodes=1=127.0.0.1:7100',
      `--data-dir=${folder}/data`,
      ...more,
    ],
    { env },
  );

test('a built file is the release of its module, and can be served', async () => {
  const built = JSON.parse((await gaios(['build', machines, '--label', 'v1', '--json'])).out);
  expect(built).toMatchObject({ file: join(folder, 'machines.release'), label: 'v1', machines: ['Counter'] });
  expect(JSON.parse((await check(built.file)).out)).toMatchObject({ release: built.hash, label: 'v1' });

  const server = saved('server.mjs', NAMES_RELEASE);
  const labelled = async (more: string[]) =>
    JSON.parse((await check(server, more, { GAIOS_LABEL: 'v2' })).out);
  expect(await labelled([])).toMatchObject({ release: built.hash, label: 'v2' });
  expect(await labelled(['--label', 'v3'])).toMatchObject({ release: built.hash, label: 'v3' });

  writeFileSync(built.file, readFileSync(built.file).subarray(0, -1));
  expect(await check(built.file)).toMatchObject({
    code: 2,
    out: expect.stringContaining('cut short or altered'),
  });
});

test.each([
  ['a.mjs', 'export const fee = process.env.FEE;', /a\.mjs:2: a release sees no environment/],
  ['b.mjs', NAMES_RELEASE, /b\.mjs:2: this is the module of the server/],
  [
    'c.mjs',
    'export class C extends StrictMachine { static smId = 1; static migrations = [1]; state = {}; }',
    /C\.migrations must be/,
  ],
])('the build of %s fails, and writes nothing', async (name, text, message) => {
  const { code, err } = await gaios(['build', saved(name, text)]);
  expect(code).not.toBe(0);
  expect(err).toMatch(message);
  expect(readdirSync(folder).filter((each) => each.startsWith(name.slice(0, 2)))).toEqual([name]);
});

test('the build does not overwrite a module', async () => {
  expect(await gaios(['build', machines, '--out', machines])).toMatchObject({ code: 2 });
  expect(readFileSync(machines, 'utf8')).toContain('class Counter');
});

test('classes are served beside a release, and its own are served once', async () => {
  const server = saved(
    'beside.mjs',
    `${NAMES_RELEASE} export * from './machines.mjs'; export class Old extends StrictMachine { static smId = 2; state = {}; }`,
  );
  expect(JSON.parse((await check(server)).out)).toMatchObject({ machines: 'Counter, Old' });
  expect((await check(server, ['--group-count=1'])).out).toContain('--group-count 2');
});

test('another class cannot take the id of a released one', async () => {
  const server = saved(
    'clash.mjs',
    `${NAMES_RELEASE} export class Other extends StrictMachine { static smId = 1; }`,
  );
  expect((await check(server)).out).toContain('Other has the smId 1, which Counter has in the release');
});

test('an export `machines` that names no module is ignored', async () => {
  const server = saved('list.mjs', `export * from './machines.mjs'; export const machines = [];`);
  expect(JSON.parse((await check(server, ['--group-count=2'])).out)).not.toHaveProperty('release');
  expect((await check(server, ['--label=v1'])).out).toContain('does not export `machines`');
});

test('a strict class without a release is served with a warning', async () => {
  expect(await check(machines, ['--group-count=2'])).toMatchObject({
    code: 0,
    err: expect.stringMatching(/^warning: .* serves Counter without a release.*export const machines/),
  });
  const server = saved('quiet.mjs', `${NAMES_RELEASE} export * from './machines.mjs';`);
  expect(await check(server)).toMatchObject({ code: 0, err: '' });
});

test('the build refuses migrations that a constructor reads from files', async () => {
  const module = saved(
    'reads.mjs',
    `import fs from 'node:fs'; import { StrictSqliteMachine } from 'gaios/sqlite';
     export class Shop extends StrictSqliteMachine { static smId = 1; migrations = [fs.readFileSync('${folder}/1.sql', 'utf8')]; }`,
  );
  writeFileSync(join(folder, '1.sql'), 'CREATE TABLE orders (cents INTEGER)');
  expect(await gaios(['build', module])).toMatchObject({
    code: 2,
    err: expect.stringMatching(/reads\.mjs:3: the release reads .*Import each/),
  });
  expect(existsSync(join(folder, 'reads.release'))).toBe(false);
});

/** A server whose modules find files by their own place, and whose library has a CommonJS dependency of its own. */
const SERVER_PROJECT = {
  'package.json': '{ "type": "module", "sideEffects": false }',
  'src/machines.js': `export { Counter } from '../../machines.mjs';`,
  'src/server.js': `import './parts/settings.js';
    import { facts } from 'library';
    console.log(facts, /\\w+.server.\\w+:\\d+:\\d+/.exec(new Error().stack)[0]);
    export * from './machines.js';
    export const later = () => import('not-installed');\nexport const machines = new URL('./machines.js', import.meta.url);`,
  'src/parts/settings.js': `import { readFileSync } from 'node:fs';
    import sql from './1.sql';
    const urls = [new URL('a.txt', import.meta.url), new URL(import.meta.resolve('./a.txt'))];
    console.log(sql, ...[...urls, import.meta.dirname + '/a.txt'].map((each) => readFileSync(each, 'utf8')));`,
  'src/parts/a.txt': 'found',
  'src/parts/1.sql': 'SELECT 1',
  'node_modules/library/package.json':
    '{ "type": "module", "exports": { "module": "./for-bundlers.js", "default": "./index.js" } }',
  'node_modules/library/index.js': `import old from 'old';
    class Counter {}
    export const facts = [old, Counter.name, import.meta.filename.split('/').at(-2)].join();`,
  'node_modules/library/node_modules/old/index.js': `module.exports = require('path').basename(__dirname);`,
  'node_modules/library/node_modules/old/package.json': '{}',
};

test('a built server does what its sources do, also after its project has moved', async () => {
  const [first, moved] = [join(folder, 'first'), join(folder, 'moved #%')];
  for (const [name, text] of Object.entries(SERVER_PROJECT)) {
    mkdirSync(dirname(join(first, name)), { recursive: true });
    writeFileSync(join(first, name), text);
  }
  const checked = (cwd: string, module: string): string =>
    execFileSync(
      GAIOS[0],
      [
        GAIOS[1],
        'serve',
        module,
        ...'--check --node-id=1 --nodes=1=127.0.0.1:7100 --data-dir=../data'.split(' '),
      ],
      { cwd, env: {}, encoding: 'utf8' },
    );
  const fromSources = checked(first, 'src/server.js');
  expect(fromSources).toMatch(
    /^SELECT 1 found found found\nold,Counter,library src\/server\.js:3:\d+\n.*release: /s,
  );

  const build = ['build', join(first, 'src/server.js'), '--out', join(first, 'dist/server.mjs')];
  expect(await gaios(build)).toMatchObject({ code: 0, err: '' });
  // It may replace its own file.
  expect(await gaios(build)).toMatchObject({ code: 0, err: '' });
  expect(readdirSync(join(first, 'dist'))).toEqual(['server.mjs', 'server.mjs.map', 'server.release']);
  renameSync(first, moved);
  for (const name of ['src/machines.js', 'src/server.js', 'node_modules/library/index.js'])
    rmSync(join(moved, name));
  expect(checked(moved, 'dist/server.mjs')).toBe(fromSources);
});

test('a server of state machines on bytes is built without a release', async () => {
  const server = saved(
    'bytes.mjs',
    `import { StateMachine } from 'gaios/engine';
     export class Echo extends StateMachine { smId = 1; execute(value) { return value; } }
     export const expose = [1];`,
  );
  const out = join(folder, 'bytes/server.mjs');
  const build = (...flags: string[]) => gaios(['build', server, '--out', out, ...flags]);
  expect(await build('--label', 'v1')).toMatchObject({
    code: 2,
    err: expect.stringContaining('names a release'),
  });
  expect(await build()).toEqual({ code: 0, out: `${out}: the server\n`, err: '' });
  expect(JSON.parse((await build('--json')).out)).toEqual({ server: out, warnings: [] });
  expect(readdirSync(dirname(out))).toEqual(['server.mjs', 'server.mjs.map']);
  rmSync(server);
  expect(JSON.parse((await check(out)).out)).toMatchObject({ machines: 'Echo' });
});

test.each([
  ['none.mjs', `export * from './machines.mjs';`, 'name the module of the server'],
  ['path.mjs', `export const machines = './machines.mjs', expose = [];`, 'needs exactly one line'],
  ['threads.mjs', `${NAMES_RELEASE} export const threads = {};`, 'exports `threads` cannot be built'],
  ['missing.mjs', `${NAMES_RELEASE}\nimport 'nothing';`, 'missing.mjs:3: Could not resolve "nothing"'],
  ['script.cjs', NAMES_RELEASE, 'only ES modules'],
])('the server %s is not built', async (name, text, message) => {
  const built = await gaios(['build', saved(name, text), '--out', join(folder, 'out/server.mjs')]);
  expect(built).toMatchObject({ code: 2, err: expect.stringContaining(message) });
  expect(readdirSync(folder)).not.toContain('out');
});

test.each([
  ['computed', 'name', /^warning: \S*computed\.mjs:3: this imports a module by a computed name/],
  // The bundler takes this for a pattern of files, which does not match a source that ends in `.ts`.
  ['pattern', '`./job-${name}.js`', /^warning: \S*pattern\.mjs: this imports a module by a computed name/],
])('the build of the server %s warns of an import of %s', async (name, imported, warning) => {
  const server = saved(
    `${name}.mjs`,
    `${NAMES_RELEASE}\nexport const start = (name) => import(${imported});`,
  );
  expect(await gaios(['build', server, '--out', join(folder, name, 'server.mjs')])).toMatchObject({
    code: 0,
    err: expect.stringMatching(warning),
  });
});

test('a server is built although its file begins with a byte order mark', async () => {
  const server = join(folder, 'marked.mjs');
  writeFileSync(server, `\uFEFF${NAMES_RELEASE}\r\n`);
  expect(await gaios(['build', server, '--out', join(folder, 'marked/server.mjs')])).toMatchObject({
    code: 0,
    err: '',
  });
});

test.each(['broken/server.js', 'outer.mjs'])(
  'a package.json that is not valid JSON is named: %s',
  async (entry) => {
    mkdirSync(join(folder, 'broken'), { recursive: true });
    writeFileSync(join(folder, 'broken/package.json'), '{ "type": "module", }');
    writeFileSync(join(folder, 'broken/server.js'), 'export const stateMachines = () => [];');
    writeFileSync(join(folder, 'outer.mjs'), `export * from './broken/server.js';`);
    const { code, err } = await gaios([
      'build',
      join(folder, entry),
      '--out',
      join(folder, 'broken/out/server.mjs'),
    ]);
    expect([code, err]).toEqual([2, expect.stringMatching(/broken\/package\.json.*JSON/)]);
    expect(err).not.toMatch(/^ +at /m);
  },
);

test('a server that begins with #! can be built again', async () => {
  const server = join(folder, 'program.mjs');
  writeFileSync(server, `#!/usr/bin/env node\r\n${NAMES_RELEASE}\r\n`);
  const build = () => gaios(['build', server, '--out', join(folder, 'program/server.mjs')]);
  expect([await build(), await build()]).toMatchObject([{ code: 0 }, { code: 0 }]);
});
