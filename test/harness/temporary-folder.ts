/** Importing this gives each test a new folder. It is removed after the test's own hooks, which may still end what writes to it. */

import { rmSync } from 'node:fs';
import { afterAll, beforeEach } from '@jest/globals';
import { temporaryFolder } from './repair-folders.ts';

export let directory: string;

const remove = (): void => {
  if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
};

beforeEach(() => {
  remove();
  directory = temporaryFolder();
});
afterAll(remove);
