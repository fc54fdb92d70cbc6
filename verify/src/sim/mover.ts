/**
 * Moves replicas between the nodes of group 0, with the requests that `gaios rebalance` and `gaios drain` make
 * (docs/membership.md). Like these commands, it repeats a request at one node after the other until the group has its
 * voters. A new move of a group interrupts the one under way.
 */

import { GaiosError } from '@gaios/sm-base';
import {
  placementOf,
  votersIn,
  type Operator,
  type OperatorParts,
  type SimNode,
} from '@gaios/testkit-base/internal';
import type { Node, TargetMember } from 'gaios/engine';
import type { Readmissions } from './checkers/readmissions.ts';

interface Move {
  readonly groupIdx: number;
  readonly voters: readonly number[];
  /** The timeout of each request. */
  timeoutMs: number;
  readonly interruption: AbortController;
}

const RETRY_MS = 100;
/** The timeout of requests after the faults have ended, ms. */
const LAST_TIMEOUT_MS = 10_000;

export class Mover {
  readonly #parts: OperatorParts;
  readonly #operator: Operator;
  readonly #readmissions: Readmissions;
  /** The moves under way, by group. */
  readonly #moves = new Map<number, Move>();

  constructor(parts: OperatorParts, operator: Operator, readmissions: Readmissions) {
    this.#parts = parts;
    this.#operator = operator;
    this.#readmissions = readmissions;
  }

  /** The moves that are not done, as text. */
  get open(): string[] {
    return [...this.#moves.values()].map(({ groupIdx, voters }) => `group ${groupIdx} to ${voters.join()}`);
  }

  /** The voters that a group has or is about to get. */
  votersOf(groupIdx: number): readonly number[] {
    return this.#moves.get(groupIdx)?.voters ?? votersIn(this.#parts.roster.configuration(groupIdx).members);
  }

  move(groupIdx: number, voters: readonly number[], timeoutMs: number): void {
    const move = { groupIdx, voters, timeoutMs, interruption: new AbortController() };
    this.#moves.get(groupIdx)?.interruption.abort();
    this.#moves.set(groupIdx, move);
    this.#parts.watcher.tell(0, `group ${groupIdx} is to move to ${voters.join()}`);
    this.#attempt(move);
  }

  /** Ends all moves. */
  giveUp(): void {
    for (const move of this.#moves.values()) this.#end(move, 'is given up');
  }

  /** Call this repeatedly when the faults have ended. Only a move binds a learner that has left its group before. */
  finish(): void {
    const { roster, nodes, groupCount } = this.#parts;
    for (const move of this.#moves.values()) {
      move.timeoutMs = LAST_TIMEOUT_MS;
      // A damaged checkpoint may stay for good, and the operator lets no quorum depend on its node.
      if (!roster.mayVote(move.groupIdx, move.voters)) this.#end(move, 'is given up');
    }
    for (let groupIdx = 1; groupIdx < groupCount; groupIdx++) {
      const waiting = nodes.find(
        (node) => roster.isMember(node.nodeId, groupIdx) && roster.mayReturn(node, groupIdx),
      );
      if (waiting === undefined || this.#moves.has(groupIdx)) continue;
      const stay = this.votersOf(groupIdx).filter((nodeId) => roster.staysInGroup0(nodeId));
      const voters = [[...stay, waiting.nodeId], stay].find((each) => roster.mayVote(groupIdx, each));
      if (voters !== undefined) this.move(groupIdx, voters, LAST_TIMEOUT_MS);
    }
  }

  #attempt(move: Move): void {
    const { roster, nodes, random, clock, watcher } = this.#parts;
    const { groupIdx, voters, interruption } = move;
    if (interruption.signal.aborted) return;
    if (!voters.every((nodeId) => roster.staysInGroup0(nodeId))) return this.#end(move, 'is given up');
    const members = nodes.filter((node) => node.isUp && roster.isMember(node.nodeId, groupIdx));
    const at = members.length === 0 ? undefined : random.pick(members);
    const { node, process } = at ?? {};
    let isOver = false;
    const ended = (isDone: boolean): void => {
      if (isOver) return;
      isOver = true;
      if (isDone) this.#end(move, 'is done');
      else clock.setTimer(RETRY_MS, () => this.#attempt(move));
    };
    if (at === undefined || node === undefined || process === undefined) return ended(false);
    // A process that is paused or has died does not answer.
    clock.setTimer(2 * move.timeoutMs, () => ended(false));
    process.enter(() => {
      this.#request(move, at, node, ended).catch((error: unknown) => {
        if (!(error instanceof GaiosError) && !process.isDead) watcher.fail(error);
        ended(false);
      });
    });
  }

  /** The steps of `/placement/directory` and `/placement/members`. */
  async #request(move: Move, at: SimNode, node: Node, ended: (isDone: boolean) => void): Promise<void> {
    const { groupIdx, voters, timeoutMs, interruption } = move;
    const options = { timeoutMs, signal: interruption.signal };
    this.#readmissions.requested(at.disk, groupIdx);
    await placementOf(node).bootstrapDirectory(options);
    await node.readBarrier(0, options);
    const target = node.showMembership(0).members.flatMap(({ nodeId, address }): TargetMember[] => {
      if (voters.includes(nodeId)) return [{ nodeId, address, role: 'voter' }];
      return groupIdx === 0 ? [{ nodeId, address, role: 'learner' }] : [];
    });
    const operation = { kind: 'changeMembership', target } as const;
    const isAsked =
      at.node === node &&
      votersIn(target).length === voters.length &&
      this.#operator.ask({ groupIdx, operation, at, options, way: 'move', ended });
    if (!isAsked) ended(false);
  }

  #end(move: Move, how: string): void {
    if (this.#moves.get(move.groupIdx) !== move) return;
    this.#moves.delete(move.groupIdx);
    move.interruption.abort();
    this.#parts.watcher.tell(0, `the move of group ${move.groupIdx} ${how}`);
  }
}
