/** What a cluster must reach by itself once the faults end (verify/README.md, "A cluster that manages itself"). */

import type { Configuration } from '@gaios/core';
import { violated } from '@gaios/testkit-base/internal';
import { describe, votersIn } from './history.ts';
import type { Platform } from './platform.ts';
import type { Pod } from './pod.ts';
import type { Site } from './site.ts';

/** How long the cluster may take for a step, after the platform's last action. */
const STEP_MS = 45_000;
/** For how long a group must seem lost. A change that was chosen before may still come to light. */
const LOST_MS = 20_000;
const CALM_MS = 15_000;

/** Unless the cluster is whole, the run ends. `split`: two clusters run. `anew`: only a second one does. */
export type Outcome = 'whole' | 'lost' | 'split' | 'anew';

/** Why the group does not have `replicas` live voters. */
export const lackOfVoters = (platform: Platform, groupIdx: number): string | undefined => {
  const { history, site, programs } = platform;
  const configuration = history.groups.get(groupIdx);
  if (configuration === undefined) return `group ${groupIdx} is not bootstrapped`;
  const live = votersIn(configuration.members).filter(({ storageId }) =>
    programs.some(({ volume, isEnding }) => volume.disk.storageId === storageId && !isEnding),
  );
  const isWhole = live.length >= site.plan.replicas && configuration.outgoing === undefined;
  return isWhole
    ? undefined
    : `group ${groupIdx} has ${describe(configuration)}, and ${live.length} are live`;
};

export const groupIdxsOf = ({ site }: Platform): number[] =>
  Array.from({ length: site.plan.groupCount }, (_, at) => at);

export const first = <T>(items: readonly T[], lack: (item: T) => string | undefined): string | undefined => {
  for (const item of items) {
    const found = lack(item);
    if (found !== undefined) return found;
  }
  return undefined;
};

/** The deadline of a step of the cluster, which moves with each fault and each action of the platform. */
export const healingEndMs = (site: Site) => (): number => {
  const { largeGroups, tuning, graceMs } = site.plan;
  const limitMs = STEP_MS + graceMs + (largeGroups.length > 0 ? tuning.replaceAfterMs : 0);
  return site.disturbedMs === Infinity ? Infinity : site.touchedMs + limitMs;
};

/** Waits until the faults are over, the platform is done, and every group that can be whole is. @throws SimViolation */
export const settle = async (platform: Platform): Promise<Outcome> => {
  const { site, history, controller } = platform;
  let wholeMs = site.nowMs;
  const lack = (): string | undefined => {
    const { lost } = history;
    if (lost.size === 0) wholeMs = site.nowMs;
    if (site.disturbedMs === Infinity) return 'a fault lasts';
    if (isSplit(platform)) return lackOfWarning(platform);
    if (lost.size === 0)
      return first(groupIdxsOf(platform), (groupIdx) => lackOfVoters(platform, groupIdx)) ?? controller.lack;
    if (site.nowMs < Math.max(wholeMs, site.disturbedMs) + LOST_MS) return 'a group seems lost';
    // Every change needs group 0.
    const others = lost.has(0) ? [] : groupIdxsOf(platform).filter((groupIdx) => !lost.has(groupIdx));
    const hasNodes = platform.programs.filter(({ isEnding }) => !isEnding).length >= site.plan.replicas;
    return (
      first(hasNodes ? others : [], (groupIdx) => lackOfVoters(platform, groupIdx)) ?? lackOfAlarm(platform)
    );
  };
  await site.until('healing', lack, healingEndMs(site));
  if (isSplit(platform)) return 'split';
  for (const [groupIdx, excuse] of history.lost) {
    const group = `group ${groupIdx} has ${describe(history.groups.get(groupIdx)!)}`;
    if (excuse === undefined) violated('lost', `${group}, and most of them are gone without a chance event`);
    site.tell(`${group}, and is lost, because ${excuse}`);
  }
  if (history.clusters.size > 1) return 'anew';
  return history.lost.size > 0 ? 'lost' : 'whole';
};

/** Whether nodes of two clusters run. */
const isSplit = ({ programs, history, generations }: Platform): boolean =>
  generations.isSplit || new Set(programs.flatMap(({ volume }) => history.groupsOf(volume) ?? [])).size > 1;

/** A repaired cluster knows the nodes of the old one as those that it has shut out. */
const TWO_CLUSTERS = /different cluster|has lost in a repair/;

const lackOfWarning = ({ nodes }: Platform): string | undefined =>
  first(nodes, (node) =>
    node.status().notices.some((notice) => TWO_CLUSTERS.test(notice))
      ? undefined
      : `there are two clusters, and node ${node.nodeId} does not say so`,
  );

const lackOfAlarm = ({ nodes }: Platform): string | undefined =>
  first(nodes, (node) =>
    node.status().autopilot?.waitsFor.length === 0
      ? `a group is lost, and node ${node.nodeId} does not say so`
      : undefined,
  );

/** Waits until the lost nodes are forgotten, and the groups are spread. @throws SimViolation */
export const spread = async (platform: Platform): Promise<void> => {
  const { site, history, controller } = platform;
  const lack = (): string | undefined =>
    controller.lack ??
    first([...history.groups], ([groupIdx, each]) => lackOfPlace(platform, groupIdx, each)) ??
    lackOfBalance(platform) ??
    first(platform.nodes, (node) => {
      const { autopilot } = node.status();
      return autopilot?.state === 'idle'
        ? undefined
        : `node ${node.nodeId} says ${JSON.stringify(autopilot)}`;
    });
  await site.until('placement', lack, () => site.touchedMs + site.plan.tuning.replaceAfterMs + STEP_MS);
};

/** Once the groups are spread, nothing may change. @throws SimViolation */
export const stayCalm = async (platform: Platform): Promise<void> => {
  const { site, history } = platform;
  await spread(platform);
  const { length } = history.changes;
  // A node that has returned counts for the balance only after this time.
  const steadyMs = site.touchedMs + site.plan.tuning.replaceAfterMs;
  await site.pass(Math.max(CALM_MS, steadyMs + CALM_MS / 2 - site.nowMs));
  const change = history.changes[length];
  if (change !== undefined) violated('calm', `group ${change.groupIdx} has changed in a calm cluster`);
};

const lackOfPlace = (platform: Platform, groupIdx: number, group: Configuration): string | undefined => {
  const { history, pods, site } = platform;
  const { replicas } = site.plan;
  const has = `group ${groupIdx} has ${describe(group)}`;
  if (
    group.outgoing !== undefined ||
    group.members.length !== (groupIdx === 0 || site.plan.isEverywhere ? pods.length : replicas)
  )
    return `${has}, among ${pods.length} nodes`;
  const moved = group.members.find((member) =>
    pods.every(
      ({ program }) => program?.address !== member.address || program.volume !== history.volumeOf(member),
    ),
  );
  return moved && `${has}, and node ${moved.nodeId} is not at ${moved.address}`;
};

/** Looks for a move that spreads a group over the zones, and then for a chain of moves that evens out the load. */
const lackOfBalance = ({ history, pods }: Platform): string | undefined => {
  const zoneOf = (pod: Pod): string => pod.volume.zone ?? pod.name;
  const votes = new Map(pods.map((pod) => [pod, 0]));
  /** The pods that could take a vote of each pod, without harm to the zones. */
  const takers = new Map(pods.map((pod) => [pod, new Set<Pod>()]));
  for (const [groupIdx, { members }] of history.groups) {
    const voters = pods.filter(({ volume }) =>
      votersIn(members).some((each) => history.volumeOf(each) === volume),
    );
    for (const from of voters) {
      const beside = (pod: Pod): number =>
        voters.filter((each) => each !== from && zoneOf(each) === zoneOf(pod)).length;
      votes.set(from, votes.get(from)! + 1);
      for (const to of pods.filter((pod) => !voters.includes(pod))) {
        if (beside(to) < beside(from)) return `group ${groupIdx} has too many voters in ${zoneOf(from)}`;
        if (beside(to) === beside(from)) takers.get(from)!.add(to);
      }
    }
  }
  return first(pods, (from) => {
    const reached = new Set([from]);
    for (const pod of reached) for (const taker of takers.get(pod)!) reached.add(taker);
    const to = [...reached].find((pod) => votes.get(pod)! + 1 < votes.get(from)!);
    return to && `${from.name} has ${votes.get(from)} votes, and ${to.name} has ${votes.get(to)}`;
  });
};
