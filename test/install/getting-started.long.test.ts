/** The project that `gaios init` makes, from its first test to its image. */

import { join } from 'node:path';
import { needs } from '../support/needs.ts';
import { containerOf, expectWallet, FOR_IMAGES } from './containers.ts';
import { followGuide } from './guide.ts';
import { command, env, fromArchive, LONG_MS, scratch } from './installation.ts';
import { Project } from './project.ts';

needs(...FOR_IMAGES)(
  'the project of gaios init follows the guide to its second release, and its image serves',
  async () => {
    await (await fromArchive()).run(`npx --no -- gaios init '../My Wallet' --install`);
    const project = new Project(join(scratch, 'My Wallet'), env);
    // From a lockfile, npm would run node-gyp even for the SQLite that comes compiled.
    await project.run('npm ci');
    await followGuide(project);

    const container = await containerOf('docker build --build-arg', project);
    const [, module] = /module=(\S+)/.exec(command('deploy/helm/gaios/README.md', '--set module='))!;
    await container.start(['serve', module, '--check']).prints(/are valid[^]*release: /);
    await expectWallet(container);
  },
  LONG_MS,
);
