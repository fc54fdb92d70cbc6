/** docs/recipes.md as a user follows it, in a folder that has the package `gaios`. Needs a build. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { codeBlocks, Project, root } from '../install/project.ts';

const LONG_MS = 120_000;
const folder = mkdtempSync(join(tmpdir(), 'gaios-recipes-'));
const project = new Project(folder, { TMPDIR: folder });

beforeAll(async () => {
  const gaios = join(folder, 'node_modules/gaios');
  mkdirSync(gaios, { recursive: true });
  for (const name of Object.keys(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).dependencies))
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  project.write(
    'assemble.mjs',
    `import { assemble } from '${root}scripts/assemble.mjs'; assemble('${gaios}/dist');`,
  );
  await project.run(`cp ${root}package.json ${gaios} && node assemble.mjs`);
}, LONG_MS);

afterAll(async () => {
  await Project.killAll();
  rmSync(folder, { recursive: true, force: true });
});

test(
  'its code runs against `gaios dev` without a module, prints what it says, and ends',
  async () => {
    const dev = project.start('node node_modules/gaios/dist/bin.js dev --port 0');
    const [address] = /ws:\/\/\S+/.exec(await dev.prints(/ws:\/\/\S+\n/))!;
    project.write('main.mjs', codeBlocks('docs/recipes.md', 'js').join('\n'));
    expect(await project.run(`node main.mjs ${address}`)).toBe(
      'true bigint\n10.0.0.7:8080\nundefined\nann 1 true\n10 set 20\n',
    );
  },
  LONG_MS,
);

test('gaios/recipes/client is bundled for a browser, and loads without the globals of Node.js', async () => {
  const { outputFiles } = await build({
    stdin: { contents: "export * from 'gaios/recipes/client';", resolveDir: folder },
    bundle: true,
    platform: 'browser',
    target: 'es2022',
    globalName: 'recipes',
    write: false,
  });
  const names = runInNewContext(`${outputFiles[0].text}; Object.keys(recipes).join()`, {
    TextEncoder,
    TextDecoder,
  });
  expect(names).toBe('Election,Locks,Queue,ReplicatedMap');
});
