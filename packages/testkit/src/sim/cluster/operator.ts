/**
 * The operator of a run. It requests membership changes from nodes, sets up machines before or after they are added,
 * and decides what happens to removed nodes. It reports the answers of the nodes to the checkers.
 */

import { GaiosError } from '@gaios/sm-base';
import type { ChangedMembership, ChangeOptions, MembershipOperation, Node, NodeEvents } from 'gaios/engine';
import type { VirtualClock } from '../../ports/virtual-clock.ts';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import { callOf, joiningIn, leavingIn, targetIn } from './operations.ts';
import { votersIn, type Roster } from './roster.ts';
import type { SimNode } from './sim-node.ts';
import type { Watcher } from './watcher.ts';

export interface ChangePlan {
  readonly groupIdx: number;
  readonly operation: MembershipOperation;
  /** The node that is asked. */
  readonly at: SimNode;
  readonly options: ChangeOptions;
  /** Calls `leave` or `changeAllGroups`, or moves replicas, instead of calling the method for the operation. */
  readonly way?: 'leave' | 'changeAllGroups' | 'move';
  /** Called when the node has answered. */
  readonly ended?: (isDone: boolean) => void;
}

export interface OperatorParts {
  readonly clock: VirtualClock;
  readonly random: SeededRandom;
  readonly roster: Roster;
  readonly nodes: readonly SimNode[];
  readonly watcher: Watcher;
  readonly groupCount: number;
}

export interface ChangeCounts {
  /** Number of calls. */
  asked: number;
  /** Number of changes that succeeded, counted per group. */
  done: number;
  /** Number of failures by error code. */
  readonly failed: Record<string, number>;
}

/** The part of a call that concerns one group. */
interface Part {
  readonly id: number;
  readonly groupIdx: number;
  readonly at: SimNode;
  readonly process: SimNode['process'];
  readonly release: () => void;
  readonly members: readonly number[];
  readonly ended: ChangePlan['ended'];
}

/** How often a removal is repeated, and the time limit of each call, ms. */
const REPEAT_MS = 3_000;

export class Operator {
  readonly counts: ChangeCounts = { asked: 0, done: 0, failed: {} };
  readonly #parts: OperatorParts;
  readonly #open = new Map<number, Part>();
  /** The nodes that the operator has wanted out of all groups. */
  readonly #removed = new Set<number>();
  #repeatedMs = -Infinity;
  #calls = 0;

  constructor(parts: OperatorParts) {
    this.#parts = parts;
  }

  /** Number of calls that live processes still have to answer. */
  get open(): number {
    for (const [id, { process, release }] of this.#open) {
      if (process?.isDead === false) continue;
      this.#open.delete(id);
      this.#parts.watcher.observer?.changeEnded(id);
      release();
    }
    return this.#open.size;
  }

  /**
   * Requests a change from a node. Returns false if the node does not run, or if no operator would request this change
   * now.
   */
  ask(plan: ChangePlan): boolean {
    const { at, groupIdx, way } = plan;
    const { node, process } = at;
    if (!at.isUp || node === undefined || process === undefined) return false;
    const all = Array.from({ length: this.#parts.groupCount }, (_, each) => each);
    const groups = way === 'changeAllGroups' ? all : [groupIdx];
    const isSensible = (): boolean => groups.every((each) => this.#isSensible(plan, each));
    if (!isSensible()) return false;
    // A paused process receives the request later, when the change may no longer be sensible.
    process.enter(() => {
      if (!isSensible()) return;
      this.counts.asked++;
      const parts = groups.map((each) => this.#begin(plan, each, node));
      if (way === 'changeAllGroups') {
        if (plan.operation.kind === 'removeMember') this.#removed.add(plan.operation.nodeId);
        void this.#askAll(node, plan, parts);
        return;
      }
      const changed = callOf(node, plan);
      changed.then(
        (result) => this.#changed(parts[0], result),
        (error: unknown) => this.#failed(parts[0], error),
      );
    });
    return true;
  }

  async #askAll(node: Node, { operation, options }: ChangePlan, parts: readonly Part[]): Promise<void> {
    const outcomes = await node.changeAllGroups(operation, options);
    for (const [index, outcome] of outcomes.entries()) {
      if ('changed' in outcome) this.#changed(parts[index], outcome.changed);
      else this.#failed(parts[index], outcome.error);
    }
  }

  /**
   * Repeats a removal from all groups that has succeeded in group 0 but not in another, as the manual says. That happens
   * if it is forced, or if the node joins a group meanwhile. Releases and purges wait for such a node, and name it.
   */
  repeatRemovals(): void {
    const { roster, nodes, watcher, groupCount } = this.#parts;
    if (!roster.keepsAllInGroup0 || this.open > 0 || watcher.nowMs < this.#repeatedMs + REPEAT_MS) return;
    for (const nodeId of this.#removed) {
      for (let groupIdx = 1; groupIdx < groupCount; groupIdx++) {
        if (roster.isMember(nodeId, 0) || !roster.isMember(nodeId, groupIdx)) continue;
        const at = nodes.find((node) => node.isUp && roster.isBound(node, groupIdx));
        const operation = { kind: 'removeMember', nodeId } as const;
        if (at !== undefined && this.ask({ groupIdx, operation, at, options: { timeoutMs: REPEAT_MS } }))
          this.#repeatedMs = watcher.nowMs;
      }
    }
  }

  /** Gives a machine an empty folder, and starts it with the present members in its options. */
  setUp(node: SimNode): void {
    node.mount();
    node.members = this.#parts.roster.joining(node.nodeId);
    node.off = false;
    node.boot();
  }

  /** Tells the observer which calls still wait. */
  look(): void {
    const { watcher } = this.#parts;
    if (this.open === 0) return;
    for (const { id, at } of this.#open.values()) {
      if (at.isSound) watcher.observe((observer) => observer.changeWaits(id));
    }
  }

  /** Whether the new voters would have a quorum without the nodes that have forgotten something. */
  #isSensible({ operation, at, options, way }: ChangePlan, groupIdx: number): boolean {
    const { roster } = this.#parts;
    // The node's disk has nothing of the group yet. The node has to learn about the group from its directory.
    if (at.status(groupIdx) === undefined) return false;
    const views = [roster.configuration(groupIdx).members, at.membership(groupIdx)?.members ?? []];
    return views.every((members) => {
      const voters = votersIn(targetIn(members, operation));
      if (voters.length === 0) return true;
      const [joining, leaving] = [joiningIn(members, operation), leavingIn(members, operation)];
      // With `changeAllGroups`, the node itself must see to it that a member leaves group 0 last.
      const change = { joining, leaving: way === 'changeAllGroups' ? [] : leaving };
      const strands = roster.strandsMember(groupIdx, change, options.force === true);
      return !strands && roster.mayVote(groupIdx, voters) && roster.keepsDirectory(groupIdx, voters, leaving);
    });
  }

  #begin({ operation, at, options, way, ended }: ChangePlan, groupIdx: number, node: Node): Part {
    const { roster, watcher } = this.#parts;
    const { nodeId, process } = at;
    const { members = [] } = at.membership(groupIdx) ?? {};
    const wanted = [members, roster.configuration(groupIdx).members].map((each) =>
      roster.want(
        groupIdx,
        votersIn(targetIn(each, operation)),
        leavingIn(each, operation),
        joiningIn(each, operation),
      ),
    );
    const id = ++this.#calls;
    // The node may plan the change from a newer configuration that other nodes told it about.
    let fromVersion = 0;
    const planned = (event: NodeEvents['membershipProgress'][0]): void => {
      if (event.groupIdx !== groupIdx) return;
      if (event.kind === 'planned') wanted.push(roster.want(groupIdx, votersIn(event.plan.target)));
      if (event.kind === 'proposing') fromVersion = Math.max(fromVersion, event.fromVersion);
    };
    node.on('membershipProgress', planned);
    const release = (): void => {
      node.off('membershipProgress', planned);
      for (const each of wanted) each(fromVersion);
    };
    const before = roster.configuration(groupIdx).members.map((member) => member.nodeId);
    const part: Part = { id, groupIdx, at, process, release, members: before, ended };
    this.#open.set(id, part);
    watcher.tell(
      nodeId,
      `change #${id} of group ${groupIdx}: ${JSON.stringify(operation)} ${JSON.stringify({ ...options, signal: undefined })}`,
    );
    const isPart = way === 'changeAllGroups';
    watcher.observe((observer) => observer.changeAsked(at, { id, groupIdx, operation, options, isPart }));
    return part;
  }

  #changed(part: Part | undefined, { version, members, steps }: ChangedMembership): void {
    const { watcher } = this.#parts;
    if (part === undefined || !this.#closes(part)) return;
    this.counts.done++;
    watcher.tell(part.at.nodeId, `change #${part.id} is done: version ${version}, ${steps.join(', ')}`);
    watcher.observe((observer) => observer.changeEnded(part.id, { kind: 'ok', version, members }));
    part.ended?.(true);
    const stay = members.map(({ nodeId }) => nodeId);
    for (const nodeId of part.members) if (!stay.includes(nodeId)) this.#release(nodeId);
  }

  #failed(part: Part | undefined, error: unknown): void {
    const { watcher } = this.#parts;
    if (part === undefined || !this.#closes(part)) return;
    const code = error instanceof GaiosError ? error.code : String(error);
    const facts = (error instanceof GaiosError ? error.facts : {}) as Partial<
      Record<'done' | 'unsure', string[]>
    >;
    const done = [...(facts.done ?? []), ...(facts.unsure ?? [])];
    this.counts.failed[code] = (this.counts.failed[code] ?? 0) + 1;
    watcher.tell(part.at.nodeId, `change #${part.id}: ${code}`);
    // The directory has taken the group from this node while the call waited.
    const isMoved = code === 'UNKNOWN_GROUP' && part.at.position(part.groupIdx) === undefined;
    watcher.observe((observer) =>
      observer.changeEnded(part.id, { kind: 'failed', code: isMoved ? 'NOT_A_MEMBER' : code, done }),
    );
    part.ended?.(false);
  }

  /** Closes a call. Returns false if the process has died in the meantime, because then nobody receives the answer. */
  #closes({ id, process, release }: Part): boolean {
    if (process?.isDead !== false || !this.#open.delete(id)) return false;
    release();
    return true;
  }

  /** Decides what happens to a removed node: it continues, restarts, or is stopped, with or without its folder. */
  #release(nodeId: number): void {
    const { random, roster, nodes, clock, watcher } = this.#parts;
    const node = nodes[nodeId - 1];
    const fate = random.pick(['stays', 'starts again', 'is stopped', 'is retired'] as const);
    const afterMs = random.between(0, 500);
    clock.setTimer(afterMs, () => {
      if (node === undefined || node.lost || roster.isNeeded(nodeId)) return;
      watcher.tell(nodeId, `is no member: it ${fate}`);
      if (fate === 'stays') return;
      node.crash('lost');
      if (fate === 'starts again') return node.boot();
      node.off = true;
      if (fate === 'is retired') node.mount();
    });
  }
}
