/** What the leader of group 0 knows when it decides, and the rules that follow from it for one group. Pure. */

import type { GroupReport, Phase } from './messages.ts';

/**
 * - `stopping`: up, and has announced that it stops.
 * - `down`: not reached for less than `silentAfterMs`. Nothing is done about it yet.
 * - `silent`: not reached for longer, or gone after it has announced its stop.
 * - `lost`: not reached for `replaceAfterMs`.
 */
export type NodeState = 'up' | 'stopping' | 'down' | 'silent' | 'lost';

/** A member of group 0. */
export interface NodeFacts {
  readonly nodeId: number;
  readonly address: string;
  readonly zone: string | undefined;
  /** The kinds of groups that it can run, besides ''. Undefined: all. */
  readonly kinds: readonly string[] | undefined;
  readonly state: NodeState;
  /** Undefined if the node is up, and runs without `discover`. */
  readonly phase: Phase | undefined;
  /** Group 0 has bound its disk, so it has caught up there once, and can start other groups. */
  readonly isBound: boolean;
  /** It has been up for so long that it should get its share of the groups. */
  readonly isSteady: boolean;
  /** It serves, and if it was absent lately, it had announced that. So it is not flapping. */
  readonly isReliable: boolean;
  /** Until then, `kinds` means nothing. A node can announce them only after its disk is bound. */
  readonly hasAnnouncedKinds: boolean;
  readonly isFull: boolean;
  /** It asks for every group. Undefined if the leader has not heard from it. */
  readonly isEverywhere: boolean | undefined;
  /** The groups that it cannot run. */
  readonly unfit: readonly number[];
  /** Those of them in which it has got as far as the voters, which are stalled. */
  readonly sharedStalls: readonly number[];
  /** The directory names it as a member of another group. */
  readonly isListed: boolean;
  /** For a new node: the groups that were created after it came. There may be further ones for ever, so it is not tried on them. */
  readonly laterGroups?: readonly number[] | undefined;
}

export interface GroupFacts extends Omit<GroupReport, 'version' | 'problem' | 'gid'> {
  readonly kind: string;
  /** 0 if no leader has reported. The members are then those of the directory. */
  readonly leader: number;
}

export interface Facts {
  readonly replicas: number;
  readonly isPaused: boolean;
  readonly nodes: readonly NodeFacts[];
  /** All bootstrapped groups. The first is group 0. */
  readonly groups: readonly GroupFacts[];
  /** The addresses of the empty nodes that ask to join. */
  readonly joining: readonly string[];
  /** The ids of nodes that have left so recently that their processes may still be connected. */
  readonly recentIds: readonly number[];
}

/** What a group needs in order to have its voters again. */
export interface Need {
  /** The voters to replace, the most urgent first. */
  readonly absent: readonly number[];
  /** How many voters it has fewer than `replicas`. */
  readonly missing: number;
  /** The nodes that may get a vote now. */
  readonly candidates: readonly NodeFacts[];
}

const URGENCY: readonly NodeState[] = ['lost', 'silent', 'stopping'];

/** A few kinds stand for different code. Many are the names of tenants, and no node may have room for all of them. */
const KINDS_SAMPLED = 4;

/** Answers questions about the facts. */
export class Cluster {
  readonly facts: Facts;
  readonly #nodes: ReadonlyMap<number, NodeFacts>;
  readonly #voters: ReadonlySet<number>;
  readonly #samples = new Map<number, readonly number[]>();
  #areAllVotersUp: boolean | undefined;

  constructor(facts: Facts) {
    this.facts = facts;
    this.#nodes = new Map(facts.nodes.map((node) => [node.nodeId, node]));
    this.#voters = new Set(facts.groups.flatMap(({ voters }) => voters));
  }

  /** Why the cluster makes no change at all, if that is so. */
  get whyIdle(): string | undefined {
    if (this.facts.isPaused) return 'the autopilot is paused. To let it go on, run `gaios autopilot resume`';
    const manual = this.facts.nodes.filter(({ state, phase }) => state === 'up' && phase === undefined);
    if (manual.length === 0) return undefined;
    return `node ${manual.map(({ nodeId }) => nodeId).join(', ')} runs without the option \`discover\`, and the autopilot works only if all nodes have it`;
  }

  /** In the groups that have a leader. */
  get areAllVotersUp(): boolean {
    return (this.#areAllVotersUp ??= this.facts.groups.every(
      ({ leader, voters }) => leader === 0 || voters.every((nodeId) => this.stateOf(nodeId) === 'up'),
    ));
  }

  node(nodeId: number): NodeFacts | undefined {
    return this.#nodes.get(nodeId);
  }

  /** A node that has left group 0 is not coming back. */
  stateOf(nodeId: number): NodeState {
    return this.#nodes.get(nodeId)?.state ?? 'lost';
  }

  /** Whether the voters in these states are a majority. */
  hasMajority({ voters }: GroupFacts, ...states: readonly NodeState[]): boolean {
    return voters.filter((nodeId) => states.includes(this.stateOf(nodeId))).length * 2 > voters.length;
  }

  /** Whether the node could get a replica of the group now. */
  canRun(node: NodeFacts, group: GroupFacts): boolean {
    const { state, isBound, isFull } = node;
    if (awaitsKinds(node, group)) return false;
    const isFit = !isUnfit(node, group) || sharesStall(node, group);
    return state === 'up' && isBound && !isFull && isFit && runsKind(node, group);
  }

  /** Whether the node could become a voter of the group now. */
  canTake(node: NodeFacts, group: GroupFacts): boolean {
    if (group.returning.includes(node.nodeId) && !this.canReadmit(group)) return false;
    return this.canRun(node, group) && !group.voters.includes(node.nodeId);
  }

  /** Whether the group's leader could bind a former disk again. It needs a read of group 0 for that. */
  canReadmit({ mayReadmit, leader }: GroupFacts): boolean {
    return mayReadmit || this.node(leader)?.unfit.includes(0) !== true;
  }

  /** Whether the node needs a replica of the group, with or without a vote. */
  wants(node: NodeFacts, group: GroupFacts): boolean {
    return node.isEverywhere ? runsKind(node, group) : this.samplesOf(node).includes(group.groupIdx);
  }

  /** A learner whose disk has left the group before can propose only when that disk is bound again. */
  awaitsReadmission(nodeId: number, group: GroupFacts): boolean {
    const node = group.returning.includes(nodeId) ? this.node(nodeId) : undefined;
    return node !== undefined && this.wants(node, group) && this.canRun(node, group);
  }

  /**
   * The groups on which a new node proves its code, unless it runs all. Of the groups with data of the same machines, it
   * takes the cheapest one of a few kinds. It also takes every stalled group, since it may bring the cure.
   */
  samplesOf(node: NodeFacts): readonly number[] {
    if (node.phase !== 'new' || node.isEverywhere) return [];
    const known = this.#samples.get(node.nodeId);
    if (known !== undefined) return known;
    const costOf = (group: GroupFacts): number =>
      membersOf(group).includes(node.nodeId) ? 0 : group.isSmall ? 1 : 2;
    const kindsByMachines = new Map<string, string[]>();
    const samples: number[] = [];
    for (const group of this.facts.groups.toSorted((a, b) => costOf(a) - costOf(b))) {
      const { groupIdx, machines, kind, isStalled } = group;
      if (!runsKind(node, group) || (isLater(node, group) && !isStalled)) continue;
      const kinds = kindsByMachines.get(machines) ?? [];
      const isNovel = !isStalled && machines !== '' && kinds.length < KINDS_SAMPLED && !kinds.includes(kind);
      if (isNovel) kindsByMachines.set(machines, [...kinds, kind]);
      if (isNovel || isStalled) samples.push(groupIdx);
    }
    this.#samples.set(node.nodeId, samples);
    return samples;
  }

  needOf(group: GroupFacts): Need {
    const { voters, leader, isStalled } = group;
    const absent = URGENCY.flatMap((state) => voters.filter((nodeId) => this.stateOf(nodeId) === state));
    const missing = Math.max(0, this.facts.replicas - voters.length);
    if (absent.length + missing > 0)
      return { absent, missing, candidates: this.#candidates(group, absent, missing) };
    if (!isStalled) return { absent, missing, candidates: [] };
    // One voter that executes is enough to lead a stalled group again.
    const replaced = voters.find((id) => this.stateOf(id) === 'down') ?? leader;
    return { absent: [replaced], missing, candidates: this.#cures(group) };
  }

  /** Only a new node may have other code. The others would copy a stalled group in vain. */
  #cures(group: GroupFacts): NodeFacts[] {
    const mayDiffer = ({ nodeId, phase }: NodeFacts): boolean =>
      phase === 'new' || group.learners.includes(nodeId);
    return this.facts.nodes.filter(
      (node) => this.canTake(node, group) && !isUnfit(node, group) && mayDiffer(node),
    );
  }

  #candidates(group: GroupFacts, absent: readonly number[], missing: number): NodeFacts[] {
    const able = this.facts.nodes.filter((node) => this.canTake(node, group));
    const learns = ({ nodeId }: NodeFacts): boolean => group.learners.includes(nodeId);
    // A node that serves with every group needs no copy at all.
    const current = able.filter((node) => node.isEverywhere && node.phase === 'serving' && learns(node));
    if (current.length >= absent.length + missing) return current;
    const isUrgent =
      missing > 0 ||
      absent.some((nodeId) => this.stateOf(nodeId) === 'lost') ||
      !this.hasMajority(group, 'up');
    if (isUrgent || group.isSmall) return able;
    // A node that is only restarting should not cause a large copy, except to a new node or a spare.
    return able.filter((node) => learns(node) || node.phase === 'new' || !this.#voters.has(node.nodeId));
  }
}

export const isReached = ({ state }: NodeFacts): boolean => state === 'up' || state === 'stopping';

export const isUnfit = ({ unfit }: NodeFacts, { groupIdx }: GroupFacts): boolean =>
  unfit.includes(0) || unfit.includes(groupIdx);

/**
 * Whether the node's copy of a stalled group is as good as a voter's. During an election, nobody reports the stall. A node
 * whose group 0 is stalled can start no other group, so it is no substitute for a voter.
 */
export const sharesStall = (
  { unfit, sharedStalls }: NodeFacts,
  { groupIdx, isStalled, leader }: GroupFacts,
): boolean => (isStalled || leader === 0) && sharedStalls.includes(groupIdx) && !unfit.includes(0);

export const isLater = ({ laterGroups }: NodeFacts, { groupIdx }: GroupFacts): boolean =>
  laterGroups?.includes(groupIdx) === true;

/** Whether the node has yet to say if it runs the kind of this group. */
export const awaitsKinds = ({ hasAnnouncedKinds }: NodeFacts, { kind }: GroupFacts): boolean =>
  kind !== '' && !hasAnnouncedKinds;

export const runsKind = ({ kinds }: Pick<NodeFacts, 'kinds'>, { kind }: Pick<GroupFacts, 'kind'>): boolean =>
  kind === '' || kinds?.includes(kind) !== false;

export const membersOf = ({ voters, learners, outgoing }: GroupFacts): number[] => [
  ...voters,
  ...learners,
  ...outgoing,
];
