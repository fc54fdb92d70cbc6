/**
 * The workload `platform`: a cluster that manages itself runs on a platform that knows nothing but readiness
 * (verify/README.md, "A cluster that manages itself"). Everything follows from the seed, so the faults and
 * operations of a scenario do not apply.
 */

import { SeededRandom } from '@gaios/testkit-base';
import type { BaseRunOptions, Scenario } from '@gaios/testkit-base/internal';
import { NOTHING_ELSE, type WorkloadReport } from '../harness/run.ts';
import type { Application } from './program.ts';
import { episodeNames, episodes, journalEpisodeNames, type Episode, type EpisodeName } from './episodes.ts';
import { drawFaults, faultNames } from './faults.ts';
import { groupIdxsOf, settle, stayCalm, type Outcome } from './goals.ts';
import type { Plan } from './plan.ts';
import { Platform } from './platform.ts';
import { absences, returns } from './recovery/repair-story.ts';
import { Site } from './site.ts';

export interface PlatformOptions extends Pick<BaseRunOptions, 'print'> {
  /** Overrides what the seed draws. */
  readonly given?: Partial<Plan>;
  /** The episodes, in place of drawn ones. They get further faults only with `hasFaults`. */
  readonly only?: readonly EpisodeName[];
  readonly hasFaults?: boolean;
  /** Another workload, which runs on the pods. */
  readonly application?: (platform: Platform) => Application;
}

/** The share of the runs that have journals, unless that is given. */
const JOURNALS_SHARE = 0.2;

export const journalSituations = [
  ...journalEpisodeNames,
  ...absences.map((absence) => `lost hosts are ${absence}`),
  ...returns.flatMap((moment) => (moment === 'never' ? [] : `lost hosts return ${moment}`)),
  'survivor left out',
  'repair typed again',
  'repair left pending',
  'group 0 repaired',
  'another group repaired',
  'old generation serves',
  'writes lost by a repair',
  'shut-out node stops',
  'wrong state',
  'wrong state stored',
];

export const platformSituations = [
  ...episodeNames,
  ...journalSituations,
  ...faultNames,
  'reused address',
  'IPv6',
  'no hairpin NAT',
  'virtual IP',
  'killed after the grace period',
  'forgotten node',
  'disk set aside',
  'ends whole',
  'ends lost',
  'ends split',
  'ends anew',
];

const drawEpisodes = ({ random, plan }: Site): EpisodeName[] => {
  const orderly = episodeNames.filter((name) => episodes[name].kind === 'orderly');
  const mistakes = episodeNames.filter((name) => episodes[name].kind === 'mistake');
  const names = [
    'rollout',
    'rollout',
    'rollout',
    ...orderly,
    ...(plan.isOrderly ? [] : [...mistakes, ...episodeNames]),
  ] as EpisodeName[];
  if (plan.hasJournals !== true)
    return Array.from({ length: random.pick([1, 2, 2, 3]) }, () => random.pick(names));
  const own: EpisodeName[] = ['repair of group 0', 'repair of group 0', 'image that drops commands'];
  if (plan.groupCount > 1)
    own.push('repair of group 0', 'repair of another group', 'repair of another group');
  if (plan.tuning.cleanSettleMs !== undefined) own.push('image that misreads checkpoints');
  // A later episode meets what the first has left behind.
  const later = random.pick([[], [], [random.pick(own)], [random.pick(names)]]);
  return [random.pick(own), ...later];
};

const play = async (platform: Platform, name: EpisodeName, hasFaults: boolean): Promise<void> => {
  const { site, callers } = platform;
  const episode: Episode = episodes[name];
  if (platform.application?.provoke !== undefined) {
    callers.orderlySinceMs = Infinity;
    await platform.application.provoke();
  }
  const addsFaults = hasFaults && episode.kind !== 'exact';
  if (episode.kind === 'orderly' && !addsFaults) await callers.beginOrderly();
  else callers.orderlySinceMs = Infinity;
  site.touch(`episode: ${name}`);
  site.count(name);
  if (addsFaults) drawFaults(platform, site.random.pick([3_000, 10_000, 25_000]));
  const over = episode.kind === 'orderly' || episode.kind === 'mistake' ? undefined : site.disturb();
  await episode.play(platform);
  over?.();
};

const playAll = async (platform: Platform, { only, hasFaults }: PlatformOptions): Promise<Outcome> => {
  const { site, controller } = platform;
  const drawsFaults = (chance: number): boolean =>
    hasFaults ?? (only === undefined && !site.plan.isOrderly && site.random.chance(chance));
  controller.scale(site.plan.pods);
  if (drawsFaults(0.3)) drawFaults(platform, 14_000);
  let outcome = await settle(platform);
  if (outcome !== 'whole') return outcome;
  await platform.callers.start();
  for (const name of only ?? drawEpisodes(site)) {
    await site.pass(0, 5_000);
    await play(platform, name, drawsFaults(journalEpisodeNames.includes(name) ? 0.3 : 0.7));
    outcome = await settle(platform);
    if (outcome === 'split' || outcome === 'anew') return outcome;
    const { lost } = platform.history;
    if (lost.has(0)) return outcome;
    const serving = groupIdxsOf(platform).filter((groupIdx) => !lost.has(groupIdx));
    await platform.callers.resume();
    await platform.callers.check(serving);
    await platform.writers.checkReplicas(serving);
    if (outcome === 'lost') return outcome;
  }
  await stayCalm(platform);
  await platform.callers.check(groupIdxsOf(platform));
  platform.callers.stop();
  await platform.application?.check();
  return 'whole';
};

/** It has a random stream of its own, so the other runs do not depend on it. */
const drawsJournals = (seed: number, { only, application }: PlatformOptions): boolean =>
  only?.some((name) => journalEpisodeNames.includes(name)) ??
  (application === undefined && new SeededRandom(seed + 1).fork().chance(JOURNALS_SHARE));

export const runPlatform = async (
  { seed }: Pick<Scenario, 'seed'>,
  options: PlatformOptions = {},
): Promise<WorkloadReport> => {
  const site = new Site(
    seed,
    { ...(drawsJournals(seed, options) && { hasJournals: true }), ...options.given },
    options.print,
  );
  const platform = new Platform(site, options.application);
  const startMs = site.nowMs;
  site.tell(JSON.stringify(site.plan));
  try {
    site.count(`ends ${await playAll(platform, options)}`);
  } catch (error) {
    site.failWith(error);
  }
  if (site.failure !== undefined && site.print !== undefined)
    for (const line of platform.lines) site.print(line);
  platform.end();
  const { calls, acknowledged } = platform.callers;
  return {
    ...NOTHING_ELSE,
    seed,
    failure: site.failure,
    traceHash: site.traceHash,
    simulatedMs: site.nowMs - startMs,
    executed: acknowledged,
    configurations: platform.history.changes.length,
    clients: { ...NOTHING_ELSE.clients, proposals: calls, acknowledged },
    happened: site.happened,
  };
};
