/** Importing this gives each test a new folder, which is removed after it. */

import { rmSync } from 'node:fs';
import { afterEach, beforeEach } from '@jest/globals';
import { temporaryFolder } from './repair-folders.ts';

export let directory: string;

beforeEach(() => void (directory = temporaryFolder()));
afterEach(() => rmSync(directory, { recursive: true, force: true }));
