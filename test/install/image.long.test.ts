/** The image that is built from the repository. */

import { expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { containerOf, expectServes, FOR_IMAGES, images } from './containers.ts';
import { clone, LONG_MS } from './installation.ts';

needs('git', ...FOR_IMAGES)(
  'the image of deploy/Dockerfile serves the recipes',
  async () => {
    const container = await containerOf('docker build -f', await clone());
    await expectServes(container, 'gaios map set limit 7', 'gaios map get limit', '7');
    const withoutOptions = await (await images()).container(container.tag);
    expect(await withoutOptions.start().exitCode).toBe(2);
  },
  LONG_MS,
);
