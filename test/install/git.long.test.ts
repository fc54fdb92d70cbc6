/** Installs Gaios from a git URL, for which npm builds a clone. */

import { join } from 'node:path';
import { expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { isFull } from '../support/share.ts';
import {
  clone,
  command,
  env,
  expectWholePackage,
  install,
  INSTALLING,
  LONG_MS,
  scratch,
} from './installation.ts';
import { Project } from './project.ts';

/** The project that the one command of the README makes. */
const fromGit = async (): Promise<Project> => {
  await clone();
  // npx keeps what it installs, so it gets a cache of its own.
  const parent = new Project(scratch, { ...env, npm_config_cache: join(scratch, 'cache') });
  await parent.run(command('README.md', 'npx --yes git+').replace('chat', `'My Chat'`));
  return new Project(join(scratch, 'My Chat'), env);
};

needs('git')(
  'the git URL gives the whole package',
  async () => {
    expect(command('docs/engine.md', 'npx --yes git+')).toBe(command('README.md', 'npx --yes git+'));
    const project = await fromGit();
    expect(await project.run('npm test')).toMatch(/pass [1-9]\d+\n.*fail 0\n/);
    await expectWholePackage(project);
  },
  LONG_MS,
);

if (isFull)
  needs('git')(
    'an existing project can depend on the git URL',
    async () => {
      await clone();
      await expectWholePackage(await install('from-git', command(INSTALLING, 'npm install git+')));
    },
    LONG_MS,
  );

if (isFull)
  needs('git')(
    'the project of the guide to typed machines passes its tests',
    async () => {
      await clone();
      const parent = new Project(scratch, { ...env, npm_config_cache: join(scratch, 'cache') });
      await parent.run(command('docs/typed/getting-started.md', 'npx --yes git+'));
      expect(await new Project(join(scratch, 'wallet'), env).run('npm test')).toMatch(
        /pass [1-9]\d*\n.*fail 0\n/,
      );
    },
    LONG_MS,
  );
