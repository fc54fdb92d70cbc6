/** A fixed sample of `pnpm worlds`: what the last release served is still served. */

import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { buildRelease, COMMITS } from '../../test/compatibility/release.ts';
import { share } from '../../test/support/share.ts';
import { playWorld } from '../src/worlds/search.ts';
import { thisCheckout, Version } from '../src/worlds/version.ts';

const [name, commit] = Object.entries(COMMITS).at(-1);
const seedsFrom = (first, length) => Array.from({ length }, (_, at) => first + at);
/** After all disks have stalled, one handle has a backlog, and the links are narrow. */
const BACKLOG_SEED = 1_799_566_439_392;
const seeds = [BACKLOG_SEED, ...seedsFrom(20_001, 24), ...seedsFrom(1_001, share(0, 200))];
const version = new Version({ name: 'this checkout', checkout: thisCheckout });
let release;

beforeAll(async () => {
  release = new Version({ name, commit, checkout: await buildRelease(commit) });
}, 900_000);

afterAll(() => {
  version.close();
  release?.close();
});

test(`no world is worse than on ${name}`, async () => {
  const search = { version, releases: [release], flags: `--against ${name}` };
  const outcomes = [];
  for (const seed of seeds) outcomes.push(await playWorld(search, seed));
  expect(outcomes.flatMap(({ report }) => report ?? []).join('\n')).toBe('');
  // A world that the release has not served shows little.
  expect(outcomes.filter(({ servedBy }) => servedBy.length > 0).length).toBeGreaterThan(seeds.length / 2);
}, 1_800_000);
