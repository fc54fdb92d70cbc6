/** `gaios init`. test/install runs the project that it writes. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { newFolder } from './log/support.ts';
import { gaios } from './support.ts';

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

test('nothing is written into a folder that has files, or without a source of Gaios', async () => {
  const folder = newFolder();
  expect(await gaios(['init', folder])).toMatchObject({ code: 2, err: expect.stringContaining('--gaios') });
  expect(await gaios(['init', folder, '--gaios', SOURCE, '--template', 'common'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('memory, sqlite'),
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
  const main = fileURLToPath(new URL('../dist/main.js', import.meta.url));
  const args = [main, 'init', folder, '--gaios', SOURCE, '--install'];
  const { status, stderr } = spawnSync(process.execPath, args, { env: { PATH }, encoding: 'utf8' });
  expect(status).toBe(1);
  expect(stderr).toMatch(/may print nothing.*\nFrom a git URL/);
  expect(stderr).toContain(reason);
  expect(stderr).toContain(`run \`npm install\` in ${folder}`);
  expect(readdirSync(folder)).toContain('package.json');
});
