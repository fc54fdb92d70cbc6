/** The benchmarks compare with releases too, and share the built checkouts with these tests. */

import { readFileSync } from 'node:fs';
import { buildRelease, FIRST_RELEASE } from '../../bench/src/harness/release.ts';

export { buildRelease };

export const COMMITS = {
  '0.1.0': FIRST_RELEASE,
  '0.2.0': '6f5b8442',
  '0.3.0': 'b164368d',
  '0.4.0': '5276a2d9',
  '0.5.0': '0bc09a2a',
  '0.6.0': 'e355d73c',
  '0.7.0': '62843ede',
  '0.8.0': '98342ec5',
  '0.9.0': '2864887b',
  '0.10.0': '39ddb822',
  '0.11.0': 'a127a1c9',
  '0.12.0': '2e2f8ce8',
};

/**
 * Builds the releases that these test files name as `COMMITS['0.1.0']`. It builds one after the other, so that only the first
 * compiles SQLite.
 */
export const buildReleasesOf = async (testFiles: readonly string[]): Promise<void> => {
  const sources = testFiles.map((file) => readFileSync(file, 'utf8')).join('');
  for (const [version, commit] of Object.entries(COMMITS))
    if (sources.includes(`COMMITS['${version}']`)) await buildRelease(commit);
};
