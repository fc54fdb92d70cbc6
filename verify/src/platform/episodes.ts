/** What happens to a cluster in a run. Each episode begins with a cluster that is whole, and leaves the healing to it. */

import { violated } from '@gaios/testkit-base/internal';
import { autopilotOf } from 'gaios/node/internal';
import { isolate, spoilDns, switchOn } from './faults.ts';
import { first, groupIdxsOf, healingEndMs, lackOfVoters, spread } from './goals.ts';
import { votersIn } from './history.ts';
import { hostEpisodes } from './host-episodes.ts';
import { CANARY, type Image } from './images.ts';
import { misreadingEpisodes } from './recovery/misreading-episodes.ts';
import { operate, rollOut } from './operator.ts';
import { canaryGroupOf } from './plan.ts';
import type { Platform } from './platform.ts';
import type { Pod } from './pod.ts';
import { repairEpisodes } from './recovery/repair-episodes.ts';

export interface Episode {
  /**
   * `orderly`: the platform's daily work, in which no call may fail. `mistake`: calls may fail, but it excuses no loss.
   * `exact`: its checks allow no further faults.
   */
  readonly kind: 'orderly' | 'mistake' | 'fault' | 'exact';
  play(platform: Platform): void | Promise<void>;
}

const PODS_MAX = 9;
/** The manual promises that a spare has the votes of a lost node by then. */
const SPARE_MS = 10_000;
/** The most times that a flapping node may cause votes to move, and the members to change, for each group. */
const FLAPPING = { moves: 2, changes: 10 };

/** The pods in a random order, those with a vote in some group first. */
const votersFirst = ({ site, history, pods }: Platform): Pod[] => {
  const voters = votersIn(history.groups.get(site.random.below(site.plan.groupCount))?.members ?? []);
  const votes = ({ volume }: Pod): number =>
    Number(voters.some(({ storageId }) => storageId === volume.disk.storageId));
  return site.shuffled(pods).toSorted((a, b) => votes(b) - votes(a));
};

const scaleUp = ({ site, controller }: Platform): void =>
  controller.scale(Math.min(PODS_MAX, controller.wanted + site.random.pick([1, 1, 1, 2, 2, 3, 6])));

/** The operator notices that the rollout does not go on, and takes it back. */
const badImage = (flaw: NonNullable<Image['flaw']>): Episode => ({
  kind: 'mistake',
  play: async (platform) => {
    rollOut(platform, { flaw });
    await platform.site.pass(10_000, 30_000);
    rollOut(platform, {});
  },
});

/** Proposes a value that the present image cannot execute. Resolves with what an image must know to cure that. */
const stall = async ({ site, controller, nodes }: Platform): Promise<number> => {
  const knows = controller.image.knows + 1;
  const canary = nodes[0]?.stateMachine(CANARY, { groupIdx: canaryGroupOf(site.plan) });
  canary?.propose(Uint8Array.of(knows)).catch(() => {});
  await site.pass(1_000, 8_000);
  return knows;
};

const plainEpisodes = {
  rollout: { kind: 'orderly', play: (platform) => rollOut(platform) },

  'incompatible image': badImage('incompatible'),

  'crashing image': badImage('crashing'),

  cure: { kind: 'mistake', play: async (platform) => rollOut(platform, { knows: await stall(platform) }) },

  /** The platform goes on with its work for a while before anybody has corrected the code. */
  'lasting stall': {
    kind: 'mistake',
    play: async (platform) => {
      const { site, controller, history } = platform;
      const knows = await stall(platform);
      const work = site.random.pick([badImage('incompatible'), { play: rollOut }, { play: scaleUp }]);
      await work.play(platform);
      const isBroken = (): boolean => history.lost.size > 0 || history.clusters.size > 1;
      // A stall of group 0 does hold up new nodes.
      if (canaryGroupOf(site.plan) === 0) await site.pass(5_000, 20_000);
      else await site.until('stall', () => (isBroken() ? undefined : controller.lack), healingEndMs(site));
      rollOut(platform, { knows });
    },
  },

  'deleted pods': {
    kind: 'mistake',
    play: async (platform) => {
      const { site, controller } = platform;
      controller.pullMs = site.random.pick([0, 6_000]);
      for (const pod of votersFirst(platform).slice(0, (site.plan.replicas + 1) / 2)) {
        if (!pod.isTerminating) controller.delete(pod);
        await site.pass(site.random.pick([0, 2, 500]));
      }
      await site.pass(1_000);
      controller.pullMs = 0;
    },
  },

  'scale up and back': {
    kind: 'orderly',
    play: async (platform) => {
      const { site, controller } = platform;
      const { wanted } = controller;
      scaleUp(platform);
      await site.pass(1_000, 4_000);
      controller.scale(wanted);
    },
  },

  'scale up': { kind: 'orderly', play: scaleUp },

  'scale down': {
    kind: 'orderly',
    play: async (platform) => {
      const { site, controller, history } = platform;
      const { replicas } = site.plan;
      if (controller.wanted === replicas) {
        scaleUp(platform);
        // New pods do not get ready if a fault has cost a group its quorum. `settle` judges that loss.
        await site.until(
          'healing',
          () => (history.lost.size > 0 ? undefined : controller.lack),
          () => site.touchedMs + 90_000,
        );
        await site.pass(0, 10_000);
      }
      controller.scale(site.random.pick([replicas, controller.wanted - 1]));
    },
  },

  'lost node': {
    kind: 'exact',
    play: async (platform) => {
      const { site, pods } = platform;
      const hasSpare = pods.length > site.plan.replicas;
      votersFirst(platform)[0]!.destroy(hasSpare ? [SPARE_MS, 2 * SPARE_MS] : [0, SPARE_MS]);
      if (!hasSpare) return;
      const small = groupIdxsOf(platform).filter((groupIdx) => !site.plan.largeGroups.includes(groupIdx));
      const lack = (): string | undefined => first(small, (groupIdx) => lackOfVoters(platform, groupIdx));
      await site.until('spare', lack, site.within(SPARE_MS));
      await site.pass(SPARE_MS);
    },
  },

  /** The second node still has a quorum when it is stopped. With spares, a small group has to survive that. */
  'stop after a loss': {
    kind: 'exact',
    play: async (platform) => {
      const { site, controller, pods } = platform;
      const { replicas, largeGroups } = site.plan;
      const [lost, stopped] = votersFirst(platform);
      lost!.destroy([5_000, 15_000], { isExcuse: pods.length === replicas || largeGroups.length > 0 });
      await site.pass(0, site.random.pick([500, 7_000]));
      controller.evict(stopped!);
    },
  },

  'two nodes killed': {
    kind: 'fault',
    play: async (platform) => {
      const { site } = platform;
      const two = votersFirst(platform).slice(0, 2);
      const destroyed = two.slice(0, site.random.pick([0, 0, 1, 1, 1, 2]));
      for (const pod of destroyed) pod.destroy([0, 10_000]);
      const others = two.filter((pod) => !destroyed.includes(pod));
      for (const pod of others) pod.powerOff();
      await site.pass(10_000, 15_000);
      switchOn(platform, others, site.random.chance(0.5));
    },
  },

  'all nodes move': {
    kind: 'fault',
    play: async (platform) => {
      const { site, pods } = platform;
      for (const pod of pods) pod.powerOff();
      await site.pass(0, 5_000);
      switchOn(platform, pods, true);
      await site.pass(5_000);
    },
  },

  ...hostEpisodes,

  'all nodes stop': {
    kind: 'fault',
    play: async ({ site, controller }) => {
      const { wanted } = controller;
      // Without disks, that is the loss of everything, which has its own episode.
      controller.scale(site.plan.hasDisks ? 0 : site.plan.replicas - 1);
      const lack = (): string | undefined =>
        controller.pods.length > controller.wanted ? 'pods are left' : undefined;
      await site.until('stop', lack, site.within(2 * site.plan.graceMs));
      controller.scale(wanted);
    },
  },

  /** With backups, the new nodes must refuse to start. Without, nothing is left of the old cluster, and they bootstrap one. */
  'all disks lost': {
    kind: 'exact',
    play: async (platform) => {
      const { site, controller, bucket, history } = platform;
      const { hasBackups } = site.plan;
      const lackOfBackup = (): string | undefined =>
        hasBackups && bucket.firstMs === Infinity ? 'there is no backup' : undefined;
      await site.until('liveness', lackOfBackup, site.within(60_000));
      controller.kept.length = 0;
      for (const pod of platform.pods) pod.destroy([0, 5_000]);
      const lack = (): string | undefined => {
        if (!hasBackups) return history.clusters.size > 1 ? undefined : 'no new cluster is bootstrapped';
        return platform.pods.some(({ refusal }) => refusal === 'BACKUPS_EXIST')
          ? undefined
          : 'no node names the backups';
      };
      await site.until('bootstrap', lack, site.within(60_000));
      await site.pass(10_000);
    },
  },

  'long absence': {
    kind: 'fault',
    play: async (platform) => {
      const { site } = platform;
      const pod = votersFirst(platform)[0]!;
      const heal = site.random.chance(0.5) ? isolate(platform, [pod.host]) : undefined;
      if (heal === undefined) pod.powerOff();
      await site.pass(site.plan.tuning.replaceAfterMs - 2_000, site.plan.tuning.replaceAfterMs + 8_000);
      if (heal === undefined) switchOn(platform, [pod], site.random.chance(0.5));
      heal?.();
      await site.pass(5_000);
    },
  },

  /** Enough empty nodes to bootstrap a cluster, while those with the data cannot answer, or DNS leaves them out. */
  'new nodes alone': {
    kind: 'fault',
    play: async (platform) => {
      const { site, controller, pods } = platform;
      const { wanted } = controller;
      const hosts = pods.map(({ host }) => host);
      const ways =
        site.plan.hidesAndCuts === true
          ? ['hidden and cut']
          : ['off', 'off', 'cut', 'cut', 'hidden', 'hidden and cut'];
      const how = site.random.pick(ways);
      site.tell(`the nodes with data are ${how}`);
      if (how === 'off') for (const pod of pods) pod.powerOff();
      const hide = (all: readonly number[]): number[] => all.filter((host) => !hosts.includes(host));
      const ends = [
        how.includes('cut') && isolate(platform, hosts),
        how.includes('hidden') && spoilDns(platform, hide),
      ];
      controller.scale(wanted + site.plan.replicas);
      await site.pass(10_000, 20_000);
      for (const end of ends) if (end) end();
      switchOn(platform, pods, false);
      await site.pass(5_000);
    },
  },

  removal: {
    kind: 'exact',
    play: async (platform) => {
      const { site, history } = platform;
      const pod = votersFirst(platform)[0]!;
      const { nodeId, storageId } = pod.volume.disk;
      pod.powerOff();
      // From then on, the cluster may forget the node before the operator removes it.
      const lostMs = site.nowMs + site.plan.tuning.replaceAfterMs;
      await site.pass(0, 3_000);
      history.removing = storageId;
      let isRemoved = false;
      for (const groupIdx of groupIdxsOf(platform).toReversed()) {
        await operate(platform, `node ${nodeId} is out of group ${groupIdx}`, async (node) => {
          if (history.groups.get(groupIdx)?.members.every((member) => member.nodeId !== nodeId)) return;
          const { steps } = await node.removeMember(groupIdx, nodeId);
          isRemoved = groupIdx === 0 && steps.length > 0 && site.nowMs < lostMs;
        });
      }
      await site.pass(1_000, 5_000);
      if (isRemoved) history.removed.add(pod.volume);
      switchOn(platform, [pod], site.random.chance(0.5));
      await site.pass(15_000);
      history.removing = undefined;
      if (pod.refusal === 'NOT_A_MEMBER') pod.destroy([0, 0]);
      else if (isRemoved) violated('removal', `node ${nodeId} was removed, and does not say so`);
    },
  },

  pause: {
    kind: 'exact',
    play: async (platform) => {
      const { site, history } = platform;
      const pause = (isPaused: boolean): Promise<void> =>
        operate(platform, `the autopilot is ${isPaused ? 'paused' : 'resumed'}`, (node) =>
          autopilotOf(node)!.setPaused(isPaused, { timeoutMs: 5_000 }),
        );
      await pause(true);
      // Changes that are under way are completed.
      await site.pass(5_000);
      const { length } = history.changes;
      votersFirst(platform)[0]!.destroy([0, 3_000]);
      await site.pass(10_000, 25_000);
      const change = history.changes[length];
      if (change !== undefined) violated('pause', `group ${change.groupIdx} has changed during a pause`);
      await pause(false);
    },
  },

  'flapping node': {
    kind: 'exact',
    play: async (platform) => {
      const { site, history } = platform;
      // The moves that follow from earlier episodes must not count.
      await spread(platform);
      const { length } = history.changes;
      const pod = votersFirst(platform)[0]!;
      const [isCut, downMs, upMs] = [
        site.random.chance(0.5),
        site.random.pick([3_000, 9_000]),
        site.random.pick([3_000, 12_000]),
      ];
      for (let flap = 0; flap < 6; flap++) {
        const heal = isCut ? isolate(platform, [pod.host]) : undefined;
        if (heal === undefined) pod.powerOff();
        await site.pass(downMs * 0.7, downMs);
        if (heal === undefined) pod.powerOn();
        heal?.();
        await site.pass(upMs * 0.8, upMs);
      }
      for (const groupIdx of groupIdxsOf(platform)) {
        const changes = history.changes.slice(length).filter((change) => change.groupIdx === groupIdx);
        const moves = changes.filter(({ movesVote }) => movesVote).length;
        if (moves > FLAPPING.moves || changes.length > FLAPPING.changes)
          violated(
            'flapping',
            `group ${groupIdx} has had ${changes.length} changes, of which ${moves} move a vote`,
          );
      }
    },
  },
} satisfies Record<string, Episode>;

/** They need a plan with `hasJournals`. */
const journalEpisodes = { ...repairEpisodes, ...misreadingEpisodes } satisfies Record<string, Episode>;

export const episodes = { ...plainEpisodes, ...journalEpisodes };

export type EpisodeName = keyof typeof episodes;

export const episodeNames = Object.keys(plainEpisodes) as EpisodeName[];

export const journalEpisodeNames = Object.keys(journalEpisodes) as EpisodeName[];
