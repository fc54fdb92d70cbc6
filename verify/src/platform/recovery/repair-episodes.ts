/** Episodes in which a group loses its quorum, and the operator repairs it online without knowing whether the hosts return. */

import { violated } from '@gaios/testkit-base/internal';
import { isolate, switchOn } from '../faults.ts';
import { groupIdxsOf, settle, spread } from '../goals.ts';
import { votersIn } from '../history.ts';
import type { Platform } from '../platform.ts';
import type { Pod } from '../pod.ts';
import type { Volume } from '../volume.ts';
import { repairOnline, restart } from './repair-operator.ts';
import { drawStory, type RepairStory } from './repair-story.ts';

/** How often the operator tries until there is a plan, and how often again in the end, until every group serves. */
const TRIES = 5;
/** How long the operator waits for the effect of a restart. */
const PATIENCE_MS = 15_000;

/** Takes these hosts away, and returns the function that brings them back. */
const takeAway = (platform: Platform, pods: readonly Pod[], how: RepairStory['absence']): (() => void) => {
  if (how === 'dead') {
    for (const pod of pods) pod.powerOff();
    return () => switchOn(platform, pods, platform.site.random.chance(0.3));
  }
  const hosts = pods.map(({ host }) => host);
  if (how === 'cut off') return isolate(platform, hosts);
  const clocks = pods.flatMap(({ program }) => program?.clock ?? []);
  const heals = hosts.map((host) => isolate(platform, [host]));
  for (const clock of clocks) clock.freeze();
  return () => {
    for (const heal of heals) heal();
    for (const clock of clocks) clock.thaw();
  };
};

const votersOf = ({ pods, history }: Platform, groupIdx: number): Pod[] => {
  const voters = votersIn(history.groups.get(groupIdx)?.members ?? []);
  return pods.filter(({ volume }) => voters.some((voter) => history.volumeOf(voter) === volume));
};

const majorityOf = (platform: Platform, groupIdx: number): Pod[] =>
  platform.site.shuffled(votersOf(platform, groupIdx)).slice(0, (platform.site.plan.replicas + 1) / 2);

/** A majority of another group without which group 0 keeps its quorum, if a few draws find one. */
const majorityBesideGroup0 = (platform: Platform): Pod[] => {
  const { random } = platform.site;
  const zero = votersOf(platform, 0);
  const drawn = Array.from({ length: 20 }, () => majorityOf(platform, random.pick(groupIdxsOf(platform))));
  return drawn.find((pods) => pods.some((pod) => !zero.includes(pod))) ?? drawn[0]!;
};

/** The hosts that the operator takes for dead. */
class LostHosts {
  readonly #platform: Platform;
  readonly #pods: readonly Pod[];
  readonly #returns: RepairStory['returns'];
  #bringBack: (() => void) | undefined;

  constructor(platform: Platform, pods: readonly Pod[], story: RepairStory) {
    this.#platform = platform;
    this.#pods = pods;
    this.#returns = story.returns;
    platform.site.count(`lost hosts are ${story.absence}`);
    this.#bringBack = takeAway(platform, pods, story.absence);
  }

  /** The pods on which the operator can type. */
  get others(): Pod[] {
    return this.#platform.pods.filter((pod) => this.#bringBack === undefined || !this.#pods.includes(pod));
  }

  /** The story has come this far. Resolves with whether the hosts have returned just now. */
  async reach(moment: RepairStory['returns']): Promise<boolean> {
    if (moment !== this.#returns || this.#bringBack === undefined) return false;
    const { site } = this.#platform;
    site.count(`lost hosts return ${moment}`);
    this.end();
    await site.pass(0, site.random.pick([500, 4_000, 25_000]));
    return true;
  }

  end(): void {
    if (this.#returns === 'never') for (const pod of this.#pods) pod.destroy([0, 3_000]);
    this.#bringBack?.();
    this.#bringBack = undefined;
  }
}

const restartAtOnce = async (platform: Platform, lost: LostHosts, pods: readonly Pod[]): Promise<void> => {
  await platform.site.pass(2_000);
  for (const pod of pods) restart(platform, pod);
  await lost.reach('during the restart');
};

const restartByHand = async (
  platform: Platform,
  lost: LostHosts,
  named: readonly Pod[],
  { repeats }: RepairStory,
): Promise<void> => {
  const { site } = platform;
  let due = [...named];
  for (let left = 2 * named.length; left > 0 && due.length > 0; left--) {
    const pod = due.shift()!;
    pod.powerOff();
    await lost.reach('during the restart');
    pod.powerOn();
    await site.pass(0, 10_000);
    await lost.reach('between two restarts');
    if (!repeats) continue;
    site.count('repair typed again');
    const again = await repairOnline(platform, due.length > 0 ? due : lost.others);
    due = [...new Set([...(again ?? []), ...due])];
  }
  for (const pod of due) restart(platform, pod);
};

const repair = async (platform: Platform, lost: LostHosts, story: RepairStory): Promise<void> => {
  const { site } = platform;
  const read = async (): Promise<void> => {
    await site.pass(0, 3_000);
    await lost.reach('before the confirmation');
  };
  await lost.reach('before the plan');
  let named: Pod[] | undefined;
  for (let left = TRIES; left > 0 && named === undefined; left--) {
    await site.pass(0, 4_000);
    named = await repairOnline(platform, lost.others, read);
  }
  if (named === undefined) return;
  // An operator who sees the cluster serve again may leave it at that.
  if ((await lost.reach('before the restart')) && site.random.chance(0.3))
    return site.count('repair left pending');
  await (story.restartsByHand
    ? restartByHand(platform, lost, named, story)
    : restartAtOnce(platform, lost, named));
};

/** The pods of a former generation of the cluster that cannot follow into the present one. Their message says to stop them for good. */
const shutOutPods = ({ pods, history }: Platform): Pod[] => {
  const { gid, members = [] } = history.groups.get(0) ?? {};
  const mayFollow = ({ hasPendingRepair, disk }: Volume): boolean =>
    hasPendingRepair && members.some(({ storageId }) => storageId === disk.storageId);
  return pods.filter(
    ({ volume }) => (volume.historyIdOf(0) ?? gid) !== gid && !mayFollow(volume) && volume.loss === undefined,
  );
};

/** The replica of a node that has left the group is of no use, but the plan must say so. */
const hasCopy = ({ programs, history, withoutCopy }: Platform, groupIdx: number): boolean => {
  const { members = [] } = history.groups.get(groupIdx) ?? {};
  return programs.some(
    ({ volume }) =>
      volume.hasServed &&
      volume.historyIdOf(groupIdx) !== undefined &&
      (!withoutCopy.includes(groupIdx) || members.some((member) => history.volumeOf(member) === volume)),
  );
};

/** Once the faults are over, the operator goes on until each group serves of which a node has a copy. @throws SimViolation */
const finish = async (platform: Platform): Promise<void> => {
  const { site, history, generations, writers } = platform;
  const lack = (): string | undefined => (site.disturbedMs === Infinity ? 'a fault lasts' : undefined);
  await site.until('liveness', lack, site.within(120_000));
  await site.pass(generations.meetMs + 10_000);
  for (let left = TRIES; !generations.isSplit && history.clusters.size === 1; left--) {
    const shutOut = shutOutPods(platform);
    if (shutOut.some(({ refusal }) => refusal !== undefined)) site.count('shut-out node stops');
    for (const pod of shutOut) pod.destroy([0, 3_000]);
    const silent = writers.silentSince(site.nowMs - 3_000).filter((groupIdx) => hasCopy(platform, groupIdx));
    if (silent.length + shutOut.length === 0) return;
    if (left === 0) violated('operator', `the repairs do not get group ${silent[0]} to serve`);
    const named = silent.length === 0 ? [] : await repairOnline(platform, platform.pods);
    for (const pod of named ?? platform.pods.filter(({ volume }) => volume.hasPendingRepair))
      restart(platform, pod);
    await site.pass(PATIENCE_MS);
  }
};

const play = async (platform: Platform, choose: () => Pod[]): Promise<void> => {
  const { site, controller, callers, writers, generations } = platform;
  const story = { ...drawStory(site.random), ...site.plan.story };
  site.tell(JSON.stringify(story));
  callers.pause();
  writers.isWriting = true;
  await site.pass(1_000, 3_000);
  const over = site.disturb();
  const pods = choose();
  const heal = story.lags ? takeAway(platform, pods, 'cut off') : undefined;
  if (story.lags) await site.pass(1_000, 5_000);
  const lost = new LostHosts(platform, pods, story);
  heal?.();
  if (story.replaces) controller.scale(controller.wanted + pods.length);
  const survivors = site.shuffled(lost.others).filter(({ volume }) => volume.hasServed);
  if (story.missesSurvivor && survivors.length > 1) {
    site.count('survivor left out');
    const back = site.disturb();
    const bringBack = takeAway(platform, survivors.slice(0, 1), site.random.pick(['dead', 'cut off']));
    site.after([8_000, 30_000], () => {
      bringBack();
      back();
    });
  }
  await site.pass(2_000, 8_000);
  await repair(platform, lost, story);
  await site.pass(3_000, site.random.pick([5_000, 30_000]));
  await lost.reach('after the repair');
  lost.end();
  over();
  await finish(platform);
  writers.isWriting = false;
  generations.checkSetAside();
  writers.checkLost();
};

export const repairEpisodes = {
  'repair of group 0': {
    kind: 'mistake',
    play: (platform: Platform): Promise<void> => play(platform, () => majorityOf(platform, 0)),
  },

  'repair of another group': {
    kind: 'mistake',
    play: async (platform: Platform): Promise<void> => {
      const { site, controller } = platform;
      controller.scale(Math.max(controller.wanted, site.plan.replicas + 1));
      if ((await settle(platform)) !== 'whole') return;
      await spread(platform);
      await play(platform, () => majorityBesideGroup0(platform));
    },
  },
} as const;
