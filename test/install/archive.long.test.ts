/** One installation: packs the build, installs the archive, and runs a cluster with it. */

import { expect, test } from '@jest/globals';
import { archive, expectThreeNodes, expectWholePackage, fromArchive, LONG_MS } from './installation.ts';
import { root } from './project.ts';

test(
  'the archive gives the whole package, and publint has no remark',
  async () => {
    const project = await fromArchive();
    await expectWholePackage(project);
    await expectThreeNodes(project, 'gaios/sqlite', 'large');
    expect(await project.run(`${root}node_modules/.bin/publint --strict ${await archive()}`)).toContain(
      'All good',
    );
  },
  LONG_MS,
);

test(
  'the archive has fewer than 700 files, since each file slows an installation down',
  async () => {
    const files = (await (await fromArchive()).run(`tar -tzf ${await archive()}`)).trim().split('\n');
    expect(files).toContain('package/dist/index.d.ts');
    expect(files.length).toBeLessThan(700);
  },
  LONG_MS,
);
