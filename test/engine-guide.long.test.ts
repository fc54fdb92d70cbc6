/** The programs on `gaios/engine` in the README and in docs/engine.md print what these pages say. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect, test } from '@jest/globals';
import { codeBlocks, freePorts, Project, root, typeCheck } from './install/project.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-engine-guide-'));
symlinkSync(join(root, 'examples/echo/node_modules'), join(folder, 'node_modules'));
const project = new Project(folder);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const save = async (page, change = (text) => text) => {
  for (const block of codeBlocks(page, 'js').map(await freePorts()))
    project.write(/^\/\/ (\w+\.mjs)/.exec(block)[1], change(block));
};

test('the counter of the README keeps its count', async () => {
  await save('README.md');
  expect(await project.run('node counter.mjs && node counter.mjs')).toBe('visits: 1\nvisits: 2\n');
}, 120_000);

test('a fourth node joins the warehouse, and both callbacks report', async () => {
  const calls = `const node = first;\n${codeBlocks('docs/requests.md', 'js').join('')}`;
  await save('docs/engine.md', (text) => text.replace('await Promise.all([...nodes', `${calls}$&`));
  expect(await project.run('node main.mjs 2>reports')).toBe(codeBlocks('docs/engine.md', 'text')[0]);
  const reports = await project.run('cat reports');
  for (const groupIdx of [0, 1, 2]) {
    expect(reports).toMatch(new RegExp(`node 1, group ${groupIdx}: master [123]`));
    expect(reports).toMatch(
      new RegExp(`node 1, group ${groupIdx}: 3 members[^]*node 1, group ${groupIdx}: 4 members`),
    );
  }
}, 120_000);

/** The guide is JavaScript. These are the declarations that TypeScript demands beyond the types of parameters. */
const ANNOTATIONS = [
  [/(execute\(\w+, \{.*?\})\)/g, "$1: import('gaios/engine').ExecuteContext<any>)"],
  ['(TILL, {})', '(TILL, {} as { before?: number })'],
  ['const nodes = [1', "const nodes: import('gaios/engine').NodeAddress[] = [1"],
  ['gaios/client', join(root, 'packages/typed/client/dist/index.js')],
] as const;

test('the programs of the guide compile as strict TypeScript', async () => {
  const files = new Set<string>();
  for (const block of codeBlocks('docs/engine.md', 'js')) {
    const file = `${/^\/\/ (\w+)\.mjs/.exec(block)[1]}.mts`;
    project.write(
      file,
      ANNOTATIONS.reduce((text, [plain, typed]) => text.replace(plain, typed), block),
    );
    files.add(file);
  }
  const command = typeCheck(`--noImplicitAny false --skipLibCheck ${[...files].join(' ')}`);
  expect(await project.run(`${command} || true`)).toBe('');
}, 120_000);

/** The lines of a diff, without its first one, as they were before it (`-`) or are after it (`+`). */
const sideOf = (diff, side) =>
  diff
    .split('\n')
    .slice(1, -1)
    .filter((line) => line[0] !== (side === '+' ? '-' : '+'))
    .map((line) => line.slice(1))
    .join('\n');
const secondVersion = (text) =>
  codeBlocks('docs/engine.md', 'diff').reduce(
    (each, diff) => each.replace(sideOf(diff, '-'), sideOf(diff, '+')),
    text,
  );

test.each([
  ['first', (text) => text, codeBlocks('docs/engine.md', 'text')[1]],
  ['second', secondVersion, expect.stringMatching(/\n0\n$/)],
])(
  '`gaios dev` serves the %s version on threads, and the client calls it',
  async (_, change, printed) => {
    await save('docs/engine.md', change);
    const command = [join(root, 'packages/cli/dist/main.js'), 'dev', 'server.mjs', '--port', '0', '--json'];
    const dev = spawn(process.execPath, command, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
    const closed = once(dev, 'close');
    try {
      let nodes;
      for await (const line of createInterface({ input: dev.stdout }))
        if (({ nodes } = JSON.parse(line)).nodes) break;
      dev.stdout.resume();
      const client = codeBlocks('docs/engine.md', 'js')
        .at(-1)
        .replace('gaios/client', join(root, 'packages/typed/client/dist/index.js'))
        .replace(/connect\('.*'\)/, `connect('${nodes[0].clients}')`);
      project.write('client.mjs', change(client));
      expect(await project.run('node client.mjs')).toEqual(printed);
    } finally {
      dev.kill('SIGINT');
    }
    expect(await closed).toEqual([0, null]);
  },
  120_000,
);
