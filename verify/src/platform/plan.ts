/** What a run of the workload `platform` is made of. All of it follows from the seed. */

import type { SeededRandom } from '@gaios/testkit-base';
import type { ForwardingPlan } from '../nat/forwarding.ts';
import type { RepairStory } from './recovery/repair-story.ts';

/** Only this many groups have machines and callers, so that a run with many groups stays cheap. */
export const USED_GROUPS = 5;

export const FAST_BYTES_PER_MS = 20_000;

export interface Plan {
  readonly replicas: number;
  /** The number of pods at first. */
  readonly pods: number;
  readonly groupCount: number;
  readonly isEverywhere: boolean;
  /** The group with the machine that a bad image cannot run, modulo the number of groups. */
  readonly canaryAt: number;
  /** The groups that hold so much that the autopilot does not copy them at once. */
  readonly largeGroups: readonly number[];
  /** The rate of each link, once the large groups are filled. A large group takes one to four seconds to copy. */
  readonly bytesPerMs: number;
  /** 0: the nodes have no zones. */
  readonly zones: number;
  /** Volumes outlast their pods, as in a StatefulSet. */
  readonly hasDisks: boolean;
  /** The chance that a new pod gets the address of a former one. */
  readonly reusesAddresses: number;
  /** Overrides what the seed draws for forwarded ports and the virtual IP. */
  readonly forwarding?: ForwardingPlan;
  /** In the episode 'new nodes alone', DNS always hides the nodes with data, and the network cuts them off. */
  readonly hidesAndCuts?: boolean;
  /** Whether the program closes its node at SIGTERM. If not, it is killed after the grace period. */
  readonly closesAtSignal: boolean;
  readonly graceMs: number;
  readonly hasBackups: boolean;
  /** The log of group 0 takes a few seconds to execute. */
  readonly isSlow: boolean;
  /** Whether the readiness probe asks the node. If not, a pod is ready once `Node.run` has resolved. */
  readonly asksNode: boolean;
  /** The run has no fault at all. Its client then knows only the addresses of the first pods. */
  readonly isOrderly: boolean;
  /** Each group also has a journal, and the run has an online repair or an image that gets the journal wrong. */
  readonly hasJournals?: boolean;
  /** Overrides what the seed draws for each repair. */
  readonly story?: Partial<RepairStory>;
  readonly tuning: {
    readonly heartbeatIntervalMs: number;
    readonly silentAfterMs: number;
    readonly replaceAfterMs: number;
    readonly smallGroupBytes?: number;
    readonly checkpointEveryInstances?: number;
    readonly holdLogCount?: number;
    readonly cleanSettleMs?: number;
  };
}

/** Heartbeats take most of the time of a run, so most runs have fewer than the default. All wait less for lost nodes. */
export const drawPlan = (random: SeededRandom): Plan => {
  const replicas = random.pick([3, 3, 3, 3, 3, 5]);
  const groupCount = random.pick([1, 1, 2, 3, 5]);
  const hasDisks = random.chance(0.35);
  const isLarge = random.chance(0.3);
  const hasCheckpoints = !isLarge && random.chance(0.4);
  const closesAtSignal = random.chance(0.7);
  const hasBackups = random.chance(0.15);
  return {
    replicas,
    pods: replicas + random.pick([0, 0, 0, 1, 2]),
    groupCount,
    largeGroups: isLarge ? [random.below(groupCount)] : [],
    bytesPerMs: isLarge ? random.pick([300, 1_000]) : FAST_BYTES_PER_MS,
    zones: random.pick([0, 0, 2, 3]),
    hasDisks,
    reusesAddresses: random.pick([0, 0.5, 1]),
    closesAtSignal,
    graceMs: random.pick([30_000, closesAtSignal ? 90_000 : 20_000]),
    hasBackups,
    isSlow: !hasBackups && !hasCheckpoints && random.chance(0.25),
    asksNode: hasDisks || random.chance(0.5),
    isOrderly: random.chance(0.15),
    tuning: {
      heartbeatIntervalMs: random.pick([100, 250, 330, 330, 330, 330, 330, 330]),
      silentAfterMs: random.pick([5_000, 5_000, 5_000, 2_000]),
      replaceAfterMs: random.pick([15_000, 20_000, 40_000]),
      smallGroupBytes: 1_000_000,
      ...(hasCheckpoints && { checkpointEveryInstances: 40, holdLogCount: 10 }),
    },
    isEverywhere: random.chance(0.5),
    canaryAt: random.below(USED_GROUPS),
  };
};

/** Changes a plan so that groups have different voters, and new replicas come from checkpoints, more often. */
export const withJournals = (plan: Plan, random: SeededRandom): Plan => ({
  ...plan,
  hasJournals: true,
  isOrderly: false,
  groupCount: Math.max(plan.groupCount, random.pick([1, 2, 3])),
  pods: Math.max(plan.pods, plan.replicas + random.pick([0, 1])),
  ...(random.chance(0.5) && {
    largeGroups: [],
    bytesPerMs: FAST_BYTES_PER_MS,
    isSlow: false,
    tuning: { ...plan.tuning, checkpointEveryInstances: 40, holdLogCount: 10, cleanSettleMs: 5_000 },
  }),
});

export const canaryGroupOf = ({ canaryAt, groupCount }: Plan): number => canaryAt % groupCount;
