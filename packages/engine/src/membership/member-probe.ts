/**
 * Collects what a node knows about the other members of a group (`GroupFacts`). The node asks them in rounds, and only
 * while it is changing the membership or has a duty as the leader. A round ends when every peer that is up has
 * answered, or after an interval.
 */

import type { Identity } from '@gaios/sm-base';
import { decodeMembership, type FactMessageOf, type GroupFacts, type NodeFacts } from '@gaios/config-sm';
import type { Configuration } from '@gaios/core';

/** How many intervals an answer stays valid. */
const FRESH_INTERVALS = 3;

export interface MemberProbeHost {
  /** The last instance that counts as executed by a node. */
  progressOf(nodeId: number, facts: FactMessageOf<'Facts'>): number;
  nowMs(): number;
  /** The node and disk at the other end of a connection; undefined if the node is not up. */
  speaker(nodeId: number): Identity | undefined;
  /** The facts of this node itself. */
  readonly own: FactMessageOf<'Facts'>;
  readonly self: Identity;
}

interface Answer {
  readonly storageId: string;
  readonly atMs: number;
  readonly facts: FactMessageOf<'Facts'>;
}

export class MemberProbe {
  readonly #host: MemberProbeHost;
  readonly #intervalMs: number;
  readonly #answers = new Map<number, Answer>();
  #waitingFor: Set<number> | undefined;
  #roundEndsMs = Infinity;
  /**
   * The last instance that this node knew to be chosen when the round began. The peers' progress is compared with this
   * value. If one peer does not answer, the other answers are an interval old when the round ends. In a busy group,
   * they would all look behind if they were compared with what is chosen by then.
   */
  #chosenWhenAsked = 0;
  #configuration: Configuration | undefined;

  constructor(host: MemberProbeHost, intervalMs: number) {
    this.#host = host;
    this.#intervalMs = intervalMs;
  }

  /** When the present round ends at the latest. */
  get deadlineMs(): number {
    return this.#roundEndsMs;
  }

  /** The newest configuration that a peer has sent. */
  get told(): Configuration | undefined {
    return this.#configuration;
  }

  get isAsking(): boolean {
    return this.#waitingFor !== undefined;
  }

  /** Begins a round. Returns the nodes to ask: those that are up. */
  ask(nodeIds: readonly number[]): readonly number[] {
    const { self, nowMs } = { self: this.#host.self, nowMs: this.#host.nowMs() };
    this.#chosenWhenAsked = this.#host.own.chosenUpTo;
    const asked = nodeIds.filter((id) => id !== self.nodeId && this.#host.speaker(id) !== undefined);
    this.#waitingFor = new Set(asked);
    this.#roundEndsMs = asked.length === 0 ? nowMs : nowMs + this.#intervalMs;
    return asked;
  }

  /** Records a peer's answer. Returns the configuration in the answer, if it has one. */
  answered({ nodeId, storageId }: Identity, facts: FactMessageOf<'Facts'>): Configuration | undefined {
    this.#answers.set(nodeId, { storageId, atMs: this.#host.nowMs(), facts });
    this.#waitingFor?.delete(nodeId);
    if (facts.configuration.length === 0) return undefined;
    try {
      const told = decodeMembership(facts.configuration);
      if (told.version > (this.#configuration?.version ?? 0)) this.#configuration = told;
      return told;
    } catch {
      // Ignore a configuration that cannot be decoded. The other facts of the answer still count.
      return undefined;
    }
  }

  /** Stops waiting for the answer of a node that has gone down. */
  peerDown(nodeId: number): void {
    this.#waitingFor?.delete(nodeId);
  }

  /** Whether a round has ended. Returns true once per round. */
  finished(): boolean {
    if (this.#waitingFor === undefined) return false;
    if (this.#waitingFor.size > 0 && this.#host.nowMs() < this.#roundEndsMs) return false;
    this.#waitingFor = undefined;
    this.#roundEndsMs = Infinity;
    return true;
  }

  /** Returns the last answer of a node, or undefined if that answer arrived before `sinceMs`. */
  answerOf(nodeId: number, sinceMs: number): FactMessageOf<'Facts'> | undefined {
    const answer = this.#answers.get(nodeId);
    return answer !== undefined && answer.atMs >= sinceMs ? answer.facts : undefined;
  }

  /**
   * Returns the nodes that have fortified the leader, which means that they back its lease, according to the leader's
   * last answer.
   */
  fortifiersOf(leader: number): ReadonlySet<number> {
    return new Set(this.#answers.get(leader)?.facts.fortifiers);
  }

  facts(): GroupFacts {
    const { own, self } = this.#host;
    const nodes = new Map<number, NodeFacts>([[self.nodeId, this.#factsOf(self, true, own)]]);
    let { leader } = own;
    let chosenUpTo = this.#chosenWhenAsked;
    for (const [nodeId, answer] of this.#answers) {
      const { storageId, facts } = answer;
      nodes.set(nodeId, this.#factsOf({ nodeId, storageId }, this.#isFresh(nodeId, answer), facts));
      chosenUpTo = Math.max(chosenUpTo, answer.facts.chosenUpTo);
      // If this node knows no leader, take the one that the others name. A node that was removed follows no leader.
      if (leader === 0) ({ leader } = answer.facts);
    }
    const configuration = this.#configuration;
    return { leader, chosenUpTo, nodes, ...(configuration === undefined ? {} : { configuration }) };
  }

  #factsOf(
    { nodeId, storageId }: Pick<Identity, 'nodeId' | 'storageId'>,
    answers: boolean,
    facts: FactMessageOf<'Facts'>,
  ): NodeFacts {
    const executedUpTo = this.#host.progressOf(nodeId, facts);
    return { storageId, answers, chosenUpTo: facts.chosenUpTo, executedUpTo };
  }

  #isFresh(nodeId: number, { storageId, atMs }: Answer): boolean {
    const speaker = this.#host.speaker(nodeId);
    const sinceMs = this.#host.nowMs() - atMs;
    return speaker?.storageId === storageId && sinceMs <= FRESH_INTERVALS * this.#intervalMs;
  }
}
