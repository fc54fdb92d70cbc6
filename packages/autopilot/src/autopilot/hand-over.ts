/** Decides how long a node that stops waits for its votes to move (docs/self-managing.md, "Stop a node"). */

import type { Member } from '@gaios/core';
import type { AutopilotContext } from '@gaios/engine/internal';
import type { LastOrders } from './last-orders.ts';
import type { Roster } from './roster.ts';

/** How many times `handOverMs` a node waits whose stop would cost a group its quorum. */
const PATIENCE = 4;

const TOO_SLOW =
  'this node stops before it has handed over all its votes. If that is usual, raise tuning.handOverMs';
const WAITING =
  'this node has got SIGTERM, but a group has no quorum without it. It waits for another node to take its votes: start one, or keep its data folder';
const STILL_NEEDED =
  'this node stops with votes that no other node has taken, and a group has no quorum without it. Keep its data folder';

export class HandOver {
  /** The platform has asked for the stop, so it may be starting a replacement. */
  isSignalled = false;
  readonly #context: AutopilotContext;
  readonly #roster: Roster;
  readonly #orders: LastOrders;
  readonly #beganMs: number;
  readonly #said = new Set<string>();

  constructor(context: AutopilotContext, roster: Roster, orders: LastOrders) {
    this.#context = context;
    this.#roster = roster;
    this.#orders = orders;
    this.#beganMs = context.node.clock.monotonicMs();
  }

  /** Whether the node may go now. That can change again, when other nodes stop. Warns of what the stop costs. */
  check(): boolean {
    const { clock, options } = this.#context.node;
    const { handOverMs, silentAfterMs } = options.tuning;
    const nowMs = clock.monotonicMs();
    if (this.#context.groups.at(0)?.isRemoved === true) return true;
    const needing = this.#quorumsThatNeedIt;
    const isCostly =
      needing.length > 0 && this.isSignalled && this.#roster.mayAnyStay(nowMs - PATIENCE * handOverMs);
    const waits = this.#isHeld(nowMs) || (isCostly && this.#mayBeReplaced(needing));
    if (waits && nowMs < this.#beganMs + handOverMs * (needing.length > 0 ? PATIENCE : 1)) {
      // The platform may kill the process before the wait is over.
      if (isCostly && nowMs >= this.#beganMs + silentAfterMs) this.#warn(WAITING, true);
      return false;
    }
    if (needing.length > 0 && options.replicas > 1) this.#warn(STILL_NEEDED, isCostly);
    else if (waits) this.#warn(TOO_SLOW, false);
    return true;
  }

  /** Whether the leader of group 0 holds this node, or may be about to. */
  #isHeld(nowMs: number): boolean {
    const { fresh, mayCome, atMs } = this.#orders;
    if (fresh?.phase === 'stopping' && fresh.heldFor === '') return false;
    // A quorum may soon be back, unless those who are missing have said that they stop. A node that starts has yet to meet it.
    const sinceMs = atMs === -Infinity && this.isSignalled ? this.#beganMs : atMs;
    const isRecent = nowMs < sinceMs + this.#context.node.options.tuning.silentAfterMs;
    return mayCome || (isRecent && this.#roster.absent.some(({ hasStopped }) => !hasStopped));
  }

  /** A vote can move only while a majority has not stopped for good. */
  #mayBeReplaced(quorums: readonly (readonly Member[])[]): boolean {
    const gone = this.#roster.absent.flatMap(({ nodeId, hasStopped }) => (hasStopped ? nodeId : []));
    const remains = (voters: readonly Member[]): boolean =>
      voters.filter(({ nodeId }) => !gone.includes(nodeId)).length * 2 > voters.length;
    return !this.#context.directory.machine.autopilot.isPaused && quorums.some(remains);
  }

  /** The voters of each group in which this node votes, and in which those that are up and do not stop are no majority. */
  get #quorumsThatNeedIt(): Member[][] {
    const { groups, node } = this.#context;
    const stays = (voter: Member): boolean =>
      voter.nodeId !== node.nodeId && this.#roster.factsOf(voter).state === 'up';
    return groups.all
      .flatMap(({ view: { configuration } }) => [configuration.members, configuration.outgoing ?? []])
      .map((side) => side.filter(({ role }) => role === 'voter'))
      .filter((voters) => voters.some(({ nodeId }) => nodeId === node.nodeId))
      .filter((voters) => voters.filter(stays).length * 2 <= voters.length);
  }

  /** `isGrave`: a node without a logger says it, too. That would be noise when all nodes stop together. */
  #warn(message: string, isGrave: boolean): void {
    if (this.#said.has(message)) return;
    this.#said.add(message);
    const { telemetry } = this.#context.node;
    const facts = { waitsFor: this.#orders.fresh?.heldFor };
    if (isGrave) telemetry.warn(message, facts);
    else telemetry.log('warn', message, facts);
  }
}
