/** What `npm install` in a clone gives, and what can then be packed. */

import { expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { clone, command, expectThreeNodes, install, TOOLS, lazy, LONG_MS, namesIn } from './installation.ts';

const installedClone = lazy(async () => {
  const project = await clone();
  await project.run('npm install');
  return project;
});

needs('git')(
  'npm install in a clone provides SQLite, and changes no file of the repository',
  async () => {
    const project = await installedClone();
    const use = `new (require('better-sqlite3'))().prepare('SELECT 6 * 7').pluck().get()`;
    expect(await project.run(`cd packages/storage-sqlite && node -p "${use}"`)).toBe('42\n');
    expect(await project.run('git status --porcelain')).toBe('');
  },
  LONG_MS,
);

needs('git')(
  'the separate packages work, and export the same names',
  async () => {
    const built = await installedClone();
    await built.run(`npm_config_yes=true ${command(TOOLS, '-r pack')}`);
    const project = await install('from-archives', command(TOOLS, '*.tgz'));
    await expectThreeNodes(project, '@gaios/sm-sqlite');
    expect(await project.run('npx --no -- gaios --help')).toContain('Usage: gaios');
    const name = (await built.run('npm pack --silent')).trim();
    expect(await namesIn(project, '@gaios/sm-sqlite', '@gaios/testkit')).toEqual(
      await namesIn(
        await install('from-archive', `npm install ${built.folder}/${name} zod`),
        'gaios/sqlite',
        'gaios/testkit',
      ),
    );
  },
  LONG_MS,
);
