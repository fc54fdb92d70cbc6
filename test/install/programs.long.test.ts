/** The programs of the README and of docs/server.md in an installed project, as they are and as bundles. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { freeDevPort } from '../support/ports.ts';
import {
  command,
  embeddingPrograms,
  failureOf,
  fromArchive,
  TOOLS,
  LONG_MS,
  scratch,
} from './installation.ts';
import { threeNodes } from './programs.ts';
import { codeBlocks, freePorts, Project, root } from './project.ts';

/** The class of the README, and the programs that run it. */
const embedded = (): string[] => [codeBlocks('README.md', 'js')[1], ...embeddingPrograms()];

test(
  'a program that embeds its node runs alone, and then three times',
  async () => {
    const folder = (await fromArchive()).within('readme');
    const blocks = embedded().map(await freePorts());
    expect(blocks).toHaveLength(3);
    const [seats, one, three] = blocks as [string, string, string];
    folder.write('seats.mjs', seats);
    folder.write('main.mjs', one);
    expect(await folder.run('node main.mjs && node main.mjs')).toBe('98 98\n96 96\n');

    folder.write('main.mjs', one.slice(0, one.indexOf('const nodes')) + three);
    const printed = await Promise.all(
      [1, 2, 3].map((id) => folder.start(`node main.mjs ${id}`).prints(/\n/)),
    );
    expect(printed.toSorted()).toEqual(['94\n', '96\n', '98\n']);
  },
  LONG_MS,
);

test(
  'a client follows the typed machine of the README',
  async () => {
    const folder = (await fromArchive()).within('live');
    folder.write('seats.mjs', embedded()[0]);
    folder.write('server.mjs', "export const machines = new URL('./seats.mjs', import.meta.url);");
    const dev = folder.start(`npx --no -- gaios dev server.mjs --port ${await freeDevPort()}`);
    const [address] = /ws:\/\/\S+/.exec(await dev.prints(/ws:\/\/\S+\n/))!;
    folder.write(
      'client.mjs',
      `import { connect } from 'gaios/client';
      const seats = (await connect('${address}')).machine(1);
      await seats.book(2);
      for await (const free of seats.live('free')) console.log(free);`,
    );
    const first = folder.start('node client.mjs');
    await first.prints(/\n/);
    folder.start('node client.mjs');
    expect(await first.prints(/\n.*\n/)).toBe('98\n96\n');
  },
  LONG_MS,
);

/** Bundles with the guide's command, and moves the bundle to a folder in which only SQLite is installed. */
const deployBundle = async (
  project: Project,
  name: string,
  change = (line: string) => line,
): Promise<Project> => {
  await project.run(change(command(TOOLS, 'npx esbuild').replace('npx ', `${root}node_modules/.bin/`)));
  const deployed = new Project(join(scratch, name));
  await deployed.run(`mv ${project.folder}/out/* . && mkdir node_modules
    ln -s ${project.folder}/node_modules/better-sqlite3 node_modules`);
  return deployed;
};

const bundle = async (name: string, change?: (line: string) => string): Promise<Project> => {
  const project = await fromArchive();
  project.write('serve.js', (await freePorts())(threeNodes('gaios/sqlite')));
  return deployBundle(project, name, change);
};

test(
  'a bundle runs a built release without esbuild',
  async () => {
    const project = await fromArchive();
    const [seats, main] = embedded().map(await freePorts()) as [string, string];
    project.write('seats.mjs', seats);
    project.write('serve.js', main.replace(`URL('./seats.mjs'`, `URL('./seats.release'`));
    await project.run('npx --no -- gaios build seats.mjs --out out/seats.release');
    expect(await (await deployBundle(project, 'released')).run('node serve.mjs')).toBe('98 98\n');
  },
  LONG_MS,
);

test(
  'a bundle loads a SQLite checkpoint, also minified and as CommonJS',
  async () => {
    expect(await (await bundle('bundle')).run('node serve.mjs')).toBe('200 from a checkpoint\n');
    const asCommonJs = (line: string): string =>
      line
        .replace('=esm', '=cjs')
        .replace('.mjs', '.cjs')
        .replace(/--banner.*/, '--minify');
    expect(await (await bundle('commonjs', asCommonJs)).run('node serve.cjs')).toBe(
      '200 from a checkpoint\n',
    );
  },
  LONG_MS,
);

test(
  'what a bundle lacks shows at the start',
  async () => {
    const large = await bundle('large');
    expect(await failureOf(large, 'node serve.mjs large')).toMatch(
      /largeValueMode needs a file that a bundle lacks/,
    );

    const inlined = await bundle('inlined', (line) => line.replace('--external:better-sqlite3', ''));
    expect(await failureOf(inlined, 'node serve.mjs')).toContain('bundle with --external:better-sqlite3');
    rmSync(join(inlined.folder, 'node_modules'), { recursive: true });
    expect(await failureOf(inlined, 'node serve.mjs')).toContain('bundle with --external:better-sqlite3');
  },
  LONG_MS,
);
