/**
 * The setup of the model checker: the nodes, what they know at the start, what they want to propose, and how often each
 * thing may happen. All ports are pure functions, so that a step depends only on its input.
 */

import type * as core from '@gaios/core';
import {
  makeBallot,
  type Configuration,
  type Member,
  type ReplicaOptions,
  type ReplicaTuning,
} from '@gaios/core';
import {
  changesConfiguration,
  decodeBatch,
  encodeBatch,
  SYSTEM_SM_ID,
  type GroupMeta,
  type LogRecord,
} from '@gaios/sm-base';
import { crc32 } from 'node:zlib';
import { storageIdOf } from '../lab/lab.ts';

/** The core to check: the real one, or one loaded from mutated sources (mutation/loader.ts). */
export type Core = typeof core;

/** What a node wants to get chosen: a text, or a change to these voters (and to this old side, if joint). */
export type Wish =
  | string
  | {
      readonly voters: readonly number[];
      readonly outgoing?: readonly number[];
      /** The learners, which have no bound disk. */
      readonly learners?: readonly number[];
      readonly fromVersion: number;
    };

export interface ModelBounds {
  /** Instances that may be proposed above the bootstrap instance. */
  readonly instances: number;
  /** Campaigns of all nodes together; each uses at most one ballot. */
  readonly ballots: number;
  readonly crashes: number;
  /** Explicit losses. Letters that never arrive are explored in any case, and have the same effect. */
  readonly drops: number;
  /** Deliveries that leave the letter under way. */
  readonly duplicates: number;
  /** Times that all timers of a node run out, or that a node loses contact with its leader. */
  readonly timeouts: number;
}

/** What the directory says about a node that leaves and returns. The script must get both versions chosen. */
export interface Returning {
  readonly nodeId: number;
  /** The version that removes it. */
  readonly removedAt: number;
  /** The version that has it as a learner again. */
  readonly joinsAt: number;
}

export interface ModelSetup {
  readonly voters: readonly number[];
  /** Members that do not vote at first. They know the bootstrap instance, too. */
  readonly learners: readonly number[];
  /** Nodes that may campaign, and how often. All others only answer. */
  readonly campaigns: ReadonlyMap<number, number>;
  /** What each node proposes when it starts. */
  readonly wishes: ReadonlyMap<number, readonly Wish[]>;
  /** Whether a node proposes it again, as new values, after each restart. */
  readonly wishesAgain: boolean;
  /** How often a node may lose its disk, at any moment. It returns with an empty disk, which is not bound. */
  readonly wipes: ReadonlyMap<number, number>;
  /**
   * How often each node may propose a duty of a leader (duties.ts of config-sm) while it leads: binding the present
   * disk of a member, or leaving a joint configuration. It does not wait until members have caught up, because no rule
   * depends on that.
   */
  readonly duties: number;
  /** How often a node may make a checkpoint, at any moment, and truncate its log behind it (checkpoints.ts). */
  readonly cleans: ReadonlyMap<number, number>;
  /** The nodes that these checkpoints are sent to. */
  readonly receivers: readonly number[];
  /** This node may delete its replica once, and leaders may readmit and promote it as duties (returns.ts). */
  readonly returning?: Returning | undefined;
  /** How often a node may begin a linearizable read, at any moment (reads.ts). */
  readonly reads?: ReadonlyMap<number, number> | undefined;
  /** Nodes that stay down once they are down. */
  readonly gone: readonly number[];
  readonly bounds: ModelBounds;
  /** Writes reach the disk in separate steps. Otherwise they do so within the turn that requests them. */
  readonly unsynced: boolean;
  /**
   * How letters travel. With `apart`, every letter travels on its own. With `whole`, preparatory letters are answered
   * at once. These report no promise, no acceptance and nothing chosen. So a campaign takes one step together with the
   * answers to its dry run, for every choice of voters that can decide it. A request to learn takes one step as well,
   * up to the values that are sent. All that `whole` leaves out is that such an answer may be stale.
   */
  readonly talk: 'apart' | 'whole';
  /** Whether dead letters are removed (dead.ts). Only tests of this reduction turn it off. */
  readonly buries: boolean;
  readonly windowInstances: number;
  /**
   * Voters whose votes are not needed receive proposals later, when a timer runs out (proposer/thrifty.ts of `@gaios/core`).
   */
  readonly trails: boolean;
  /** Disks start empty, and instance 1 has to be chosen first. Otherwise it is chosen, and every node knows it. */
  readonly fresh: boolean;
  /**
   * Puts the first disks of the voters on record, so that a majority bootstraps a `fresh` group. The nodes in `unaware`
   * lack the record, as those of an earlier version do.
   */
  readonly record?: { readonly unaware: readonly number[] } | undefined;
}

export const HISTORY_ID = 7;
/**
 * The clock stands still until a timeout moves it past all deadlines. These are one unit ahead, or ten for voters that
 * trail.
 */
export const LATER_MS = 1;
export const PAST_ALL_MS = 20 * LATER_MS;

const tuning: Omit<ReplicaTuning, 'announceDelayMs'> = {
  windowInstances: 2,
  windowBytes: 1 << 20,
  // One proposal per instance, so that a few proposals are enough for pipelining.
  batchCount: 1,
  batchBytes: 1 << 16,
  batchDelayMs: 0,
  queueBytes: 1 << 16,
  retryMinMs: LATER_MS,
  retryMaxMs: LATER_MS,
  campaignTimeoutMs: LATER_MS,
  acceptAheadInstances: 64,
  pageBytes: 1 << 16,
  learnWindowBytes: 1 << 16,
};

const memberAs =
  (role: Member['role'], storageId: (nodeId: number) => string) =>
  (nodeId: number): Member => ({ nodeId, address: `n${nodeId}`, role, storageId: storageId(nodeId) });

const initialMembers = ({ voters, learners }: ModelSetup): Member[] => [
  ...voters.map(memberAs('voter', () => '')),
  ...learners.map(memberAs('learner', () => '')),
];

const chain = (checksum: number, value: Uint8Array): number => crc32(value, checksum);

export const nodesOf = ({ voters, learners }: ModelSetup): number[] =>
  [...voters, ...learners].toSorted((a, b) => a - b);

/** The highest instance whose `Accept`s are delivered. */
export const lastInstance = (setup: ModelSetup): number => setup.bounds.instances + (setup.fresh ? 0 : 1);

/** The tuning of every replica. */
export const tuningOf = ({ windowInstances, trails }: ModelSetup): ReplicaTuning => ({
  ...tuning,
  windowInstances,
  announceDelayMs: trails ? LATER_MS : 0,
});

export const optionsOf = (
  setup: ModelSetup,
  nodeId: number,
  boot: number,
  incarnation: number,
): ReplicaOptions => ({
  groupIdx: 0,
  self: { nodeId, storageId: storageIdOf(nodeId, incarnation), boot },
  initialMembers: initialMembers(setup),
  founders:
    setup.record?.unaware.includes(nodeId) === false
      ? setup.voters.map((voter) => ({ nodeId: voter, storageId: storageIdOf(voter) }))
      : undefined,
  historyIdProposal: HISTORY_ID,
  tuning: tuningOf(setup),
  drainBeforePropose: false,
  ports: { frame: encodeBatch, unframe: decodeBatch, changesConfiguration, chain },
});

/** Instance 1 as the voter with the lowest id would have proposed it, with every disk bound. */
export interface Bootstrap {
  readonly record: LogRecord;
  readonly meta: GroupMeta;
}

export const bootstrapOf = (core: Core, setup: ModelSetup): Bootstrap => {
  const proposer = Math.min(...setup.voters);
  const ballot = makeBallot(1, proposer);
  const members = initialMembers(setup).map((member) => ({
    ...member,
    storageId: storageIdOf(member.nodeId),
  }));
  const storageId = storageIdOf(proposer);
  const payload = core.encodeChange({ gid: HISTORY_ID, fromVersion: 0, members });
  const proposal = { nodeId: proposer, storageId, boot: 1, seq: 0, floor: 0, smId: SYSTEM_SM_ID, payload };
  const value = encodeBatch({ timeMs: 0, proposals: [proposal] });
  const configuration: Configuration = { gid: HISTORY_ID, version: 1, members };
  return {
    record: { instanceId: 1, ballot, chosen: true, value },
    meta: {
      promised: ballot,
      promisedTo: storageId,
      chosenUpTo: 1,
      checksum: chain(0, value),
      minChosen: 1,
      configuration: core.encodeConcluded({ configuration, ballot }),
    },
  };
};

/** The machine and the payload of a wish, as its node proposes it. */
export const requestOf = (core: Core, nodeId: number, boot: number, wish: Wish): core.ProposalRequest => {
  if (typeof wish === 'string') {
    const text = boot === 1 ? wish : `${wish}'${boot}`;
    return { smId: 1, payload: Uint8Array.from(text, (char) => char.charCodeAt(0)) };
  }
  const member = memberAs('voter', (voter) => storageIdOf(voter));
  const members = [...wish.voters.map(member), ...(wish.learners ?? []).map(memberAs('learner', () => ''))];
  const change = { gid: HISTORY_ID, fromVersion: wish.fromVersion, members };
  const outgoing = wish.outgoing?.map(member);
  const payload = core.encodeChange(outgoing === undefined ? change : { ...change, outgoing });
  return { smId: SYSTEM_SM_ID, payload };
};
