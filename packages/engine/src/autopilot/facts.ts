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
  readonly isFull: boolean;
  /** The groups that cannot execute on it. */
  readonly unfit: readonly number[];
  /** The directory names it as a member of another group. */
  readonly isListed: boolean;
}

export interface GroupFacts extends Omit<GroupReport, 'version' | 'problem'> {
  readonly kind: string;
  /** 0 if no leader has reported. The members are then those of the directory. */
  readonly leader: number;
}

export interface Facts {
  readonly replicas: number;
  readonly isPaused: boolean;
  readonly nodes: readonly NodeFacts[];
  /** All founded groups. The first is group 0. */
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

/** Answers questions about the facts. */
export class Cluster {
  readonly facts: Facts;
  readonly #nodes: ReadonlyMap<number, NodeFacts>;
  readonly #voters: ReadonlySet<number>;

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

  /** Whether the node could become a voter of the group now. */
  canTake(node: NodeFacts, group: GroupFacts): boolean {
    const { nodeId, state, isBound, isFull, unfit } = node;
    const isFit =
      state === 'up' && isBound && !isFull && !unfit.includes(0) && !unfit.includes(group.groupIdx);
    return isFit && runsKind(node, group) && !group.voters.includes(nodeId);
  }

  /**
   * A node that is only restarting should not cause a large copy. So a large group goes only to a node that has it
   * already, or that is new or a spare, until its voter is lost or its quorum is about to be.
   */
  needOf(group: GroupFacts): Need {
    const { voters, learners, isSmall } = group;
    const absent = URGENCY.flatMap((state) => voters.filter((nodeId) => this.stateOf(nodeId) === state));
    const missing = Math.max(0, this.facts.replicas - voters.length);
    if (absent.length + missing === 0) return { absent, missing, candidates: [] };
    const isUrgent =
      missing > 0 ||
      absent.some((nodeId) => this.stateOf(nodeId) === 'lost') ||
      !this.hasMajority(group, 'up');
    const isCheap = ({ nodeId, phase }: NodeFacts): boolean =>
      isSmall || learners.includes(nodeId) || phase === 'new' || !this.#voters.has(nodeId);
    const candidates = this.facts.nodes.filter(
      (node) => this.canTake(node, group) && (isUrgent || isCheap(node)),
    );
    return { absent, missing, candidates };
  }
}

export const runsKind = ({ kinds }: NodeFacts, { kind }: GroupFacts): boolean =>
  kind === '' || kinds?.includes(kind) !== false;

export const membersOf = ({ voters, learners, outgoing }: GroupFacts): number[] => [
  ...voters,
  ...learners,
  ...outgoing,
];
