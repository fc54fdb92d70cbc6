/** Plays worlds on a version and on releases, and reports what has become worse. */

import { compare } from './compare.ts';
import { describe } from './describe.ts';
import { drawWorld } from './draw.ts';
import type { Version } from './version.ts';
import type { Result } from './world.ts';

export interface Search {
  readonly version: Version;
  readonly releases: readonly Version[];
  /** The flags that select these versions, for the command that replays a world. */
  readonly flags: string;
}

export interface Outcome {
  /** The releases that have served the world with time to spare. */
  readonly servedBy: readonly Version[];
  readonly results: ReadonlyMap<Version, Result>;
  /** Undefined if nothing has become worse. */
  readonly report: string | undefined;
}

export const playWorld = async ({ version, releases, flags }: Search, seed: number): Promise<Outcome> => {
  const world = drawWorld(seed);
  const results = new Map<Version, Result>();
  for (const each of [...releases, version]) results.set(each, await each.play(world));
  const verdicts = releases.map((release) => ({
    release,
    ...compare(world, results.get(release)!, results.get(version)!),
  }));
  const findings = verdicts.flatMap(({ release, findings: own }) =>
    own.map((it) => `against ${release.name}, ${it}`),
  );
  const lines = [...findings, ...describe(world), `replay: pnpm worlds ${flags} --seed ${seed}`];
  return {
    servedBy: verdicts.filter(({ wasServed }) => wasServed).map(({ release }) => release),
    results,
    report: findings.length === 0 ? undefined : [`world ${seed} is worse`, ...lines].join('\n  '),
  };
};
