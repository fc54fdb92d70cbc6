/** `gaios init`. test/install runs the project that it writes. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { newFolder } from '@gaios/test-harness/log-folders';
import { gaios } from '@gaios/test-harness/command';

const SOURCE = 'git+file:///a "quoted" $& path';

test.each([
  ['My Wället (2)', 'my-w-llet-2'],
  ['gaios', 'my-service'],
])('the project in %s is named %s', async (name, packageName) => {
  const folder = join(newFolder(), name);
  mkdirSync(join(folder, '.git'), { recursive: true });
  const { code, out } = await gaios(['init', folder, '--gaios', SOURCE, '--json']);
  expect(code).toBe(0);
  expect(JSON.parse(out).files).toEqual(
    expect.arrayContaining(['.gitignore', 'Dockerfile', 'src/machines.ts']),
  );
  expect(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))).toMatchObject({
    name: packageName,
    dependencies: { gaios: SOURCE },
  });
  // Otherwise npm would not build the package of a git URL.
  expect(readFileSync(join(folder, '.npmrc'), 'utf8')).toContain('ignore-scripts=false');
});

const projectOf = async (template: string) => {
  const folder = newFolder();
  const { out } = await gaios(['init', folder, '--gaios', SOURCE, '--template', template]);
  return { folder, out, read: (file: string) => readFileSync(join(folder, file), 'utf8') };
};

test.each(['memory', 'sqlite', 'engine'])(
  'the template %s has the files and scripts that the command names, and may import a .ts file as the manual does',
  async (template) => {
    const { folder, out, read } = await projectOf(template);
    const scripts = [...out.matchAll(/npm run (\w+)/g)].map(([, name]) => name);
    expect(Object.keys(JSON.parse(read('package.json')).scripts)).toEqual(expect.arrayContaining(scripts));
    expect(read(/src\/\w+\.ts|README\.md/.exec(out)[0])).not.toBe('');

    writeFileSync(join(folder, 'seats.ts'), 'export class Seats {}');
    writeFileSync(join(folder, 'seats.test.ts'), `export { Seats } from './seats.ts';`);
    const only = { extends: './tsconfig.json', compilerOptions: { types: [] }, include: ['seats*'] };
    writeFileSync(join(folder, 'only.json'), JSON.stringify(only));
    const tsc = fileURLToPath(new URL('../../../../node_modules/typescript/bin/tsc', import.meta.url));
    const checked = spawnSync(process.execPath, [tsc, '-p', 'only.json'], { cwd: folder, encoding: 'utf8' });
    expect(checked).toMatchObject({ status: 0, stdout: '' });
  },
);

test('the template engine imports only the engine, the client, the testkit and zod, and has one number of groups', async () => {
  const { folder, read } = await projectOf('engine');
  const sources = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('.ts'));
  const imported = sources.flatMap((file) => read(file).match(/(?<= from ')(?!\.|node:)[^']+/g) ?? []);
  expect(new Set(imported)).toEqual(
    new Set([
      'zod',
      ...['engine', 'client', 'testkit', 'testkit/cluster', 'testkit/sim'].map((name) => `gaios/${name}`),
    ]),
  );
  const [, groups] = /GROUPS = (\d+)/.exec(read('src/protocol.ts'));
  expect(read('gaios.yaml')).toContain(`groupCount: ${groups} `);
  expect(read('Dockerfile')).toContain(` GAIOS_GROUP_COUNT=${groups}\n`);
});

test('nothing is written into a folder that has files, or without a source of Gaios', async () => {
  const folder = newFolder();
  expect(await gaios(['init', folder])).toMatchObject({ code: 2, err: expect.stringContaining('--gaios') });
  expect(await gaios(['init', folder, '--gaios', SOURCE, '--template', 'common'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('memory, sqlite, engine'),
  });
  writeFileSync(join(folder, 'notes'), 'mine');
  for (const target of [folder, join(folder, 'notes')])
    expect(await gaios(['init', target, '--gaios', SOURCE])).toMatchObject({
      code: 2,
      err: expect.stringContaining('is not an empty folder'),
    });
  expect(readdirSync(folder)).toEqual(['notes']);
});

test.each([
  ['is missing', undefined, 'npm could not be started'],
  ['fails', '#!/bin/sh\nexit 7\n', 'npm ended with 7'],
])('if npm %s, --install keeps the project and says how to go on', (_, npm, reason) => {
  const [folder, PATH] = [newFolder(), newFolder()];
  if (npm !== undefined) writeFileSync(join(PATH, 'npm'), npm, { mode: 0o755 });
  const main = fileURLToPath(new URL('../../../cli/dist/main.js', import.meta.url));
  const args = [main, 'init', folder, '--gaios', SOURCE, '--install'];
  const { status, stderr } = spawnSync(process.execPath, args, { env: { PATH }, encoding: 'utf8' });
  expect(status).toBe(1);
  expect(stderr).toMatch(/may print nothing.*\nFrom a git URL/);
  expect(stderr).toContain(reason);
  expect(stderr).toContain(`run \`npm install\` in ${folder}`);
  expect(readdirSync(folder)).toContain('package.json');
});
