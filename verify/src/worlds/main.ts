/** The command `pnpm worlds`. It exits with 1 if a world has become worse. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { describe } from './describe.ts';
import { drawWorld } from './draw.ts';
import { playWorld, type Search } from './search.ts';
import { thisCheckout, Version } from './version.ts';

const usage = `pnpm worlds --runs R     plays so many worlds on this checkout and on a release, and reports those that are worse
pnpm worlds --seed N     replays one world, and prints all results

  --from N               first seed of a search (default: from the time of day)
  --against VERSION      the release, such as 0.7.0; may be repeated (default: the last one)
  --version VERSION      plays this release in place of this checkout
  --checkout FOLDER      plays another built checkout in place of this one`;

/** Lies outside of this package, so the compiler does not know it. */
const { COMMITS, buildRelease } = (await import(
  new URL('../../../test/compatibility/release.ts', import.meta.url).href
)) as { COMMITS: Record<string, string>; buildRelease: (commit: string) => Promise<string> };

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const refuse = (why: string): never => {
  process.stderr.write(`${why}\n\n${usage}\n`);
  process.exit(2);
};

const integerOf = (flag: string, text: string): number =>
  /^[1-9]\d{0,14}$/.test(text) ? Number(text) : refuse(`${flag} must be a positive integer, not "${text}"`);

const releaseOf = async (name: string): Promise<Version> => {
  const commit =
    COMMITS[name] ?? refuse(`${name} is not a release; these are: ${Object.keys(COMMITS).join(', ')}`);
  return new Version({ name, commit, checkout: await buildRelease(commit) });
};

const replay = async (search: Search, seed: number): Promise<boolean> => {
  const { results, report } = await playWorld(search, seed);
  print(report ?? [`world ${seed} is no worse`, ...describe(drawWorld(seed))].join('\n  '));
  for (const [{ name }, { periods, ...rest }] of results) {
    print(`${name}: ${JSON.stringify(rest)}`);
    for (const tallies of periods)
      for (const [at, tally] of tallies.entries()) print(`  workload ${at + 1}: ${JSON.stringify(tally)}`);
  }
  return report === undefined;
};

const searchFrom = async (search: Search, first: number, count: number): Promise<boolean> => {
  const { version, releases } = search;
  const served: Version[] = [];
  let worse = 0;
  for (let seed = first; seed < first + count; seed++) {
    const { servedBy, report } = await playWorld(search, seed);
    served.push(...servedBy);
    if (report === undefined) continue;
    worse++;
    print(report);
  }
  const counts = releases.map((it) => `${it.name} served ${served.filter((each) => each === it).length}`);
  const seconds = Math.round([version, ...releases].reduce((sum, { cpuMs }) => sum + cpuMs, 0) / 1000);
  print(`${count} worlds from ${first}, in ${seconds} CPU seconds: ${counts.join(', ')}; ${worse} are worse`);
  return worse === 0;
};

const parseFlags = () => {
  const text = { type: 'string' } as const;
  const options = { runs: text, seed: text, from: text, version: text, checkout: text };
  try {
    return parseArgs({ options: { ...options, against: { ...text, multiple: true } } }).values;
  } catch (error) {
    return refuse((error as Error).message);
  }
};

const {
  runs,
  seed,
  from,
  version: played,
  checkout,
  against = Object.keys(COMMITS).slice(-1),
} = parseFlags();
if ((runs === undefined) === (seed === undefined)) refuse('give either --runs or --seed');
if (played !== undefined && checkout !== undefined) refuse('give either --version or --checkout');
if (checkout !== undefined && !existsSync(join(checkout, 'packages/testkit/dist')))
  refuse(`${checkout} is not a built checkout of Gaios`);
const count = integerOf('--runs', runs ?? '1');
const first = seed === undefined ? integerOf('--from', from ?? `${Date.now()}`) : integerOf('--seed', seed);

const releases: Version[] = [];
for (const name of against) releases.push(await releaseOf(name));
const version =
  played === undefined
    ? new Version({ name: checkout ?? 'this checkout', checkout: resolve(checkout ?? thisCheckout) })
    : await releaseOf(played);
const flags = [
  ...(played === undefined ? [] : [`--version ${played}`]),
  ...(checkout === undefined ? [] : [`--checkout ${checkout}`]),
  ...against.map((name) => `--against ${name}`),
];
const search = { version, releases, flags: flags.join(' ') };
try {
  const isNoWorse = await (seed === undefined ? searchFrom(search, first, count) : replay(search, first));
  process.exitCode = isNoWorse ? 0 : 1;
} finally {
  for (const each of [version, ...releases]) each.close();
}
