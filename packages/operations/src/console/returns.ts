/**
 * Remembers which members have come back after a restart or a lost link, until each has caught up. Such a member has a
 * reason to be behind. It counts as behind from the moment of its return, so the console never calls the cluster healthy
 * before it has heard how far the member is.
 */

import { GRACE_MS, type OperatedGroup } from '@gaios/engine/internal';

interface Return {
  readonly atMs: number;
  /** The instance that the member has to execute. This node learns its own from the first answers of the others. */
  upTo: number | undefined;
  hasReached: boolean;
}

/** An older answer may be from the last time that somebody watched. */
const ANSWER_VALID_MS = 5_000;

/** A replica that has no leader cannot know what it has missed. */
const mayBeBehind = ({ leadership, view, executor }: OperatedGroup): boolean =>
  view.chosenUpTo > 0 && (!leadership.isKnown || view.isBehind || executor.executedUpTo < view.chosenUpTo);

export class Returns {
  readonly #nodeId: number;
  readonly #nowMs: () => number;
  readonly #byGroup = new WeakMap<OperatedGroup, Map<number, Return>>();
  /** When this node came back. Some of its groups may start later. */
  #ownMs = -Infinity;

  constructor(nodeId: number, nowMs: () => number) {
    this.#nodeId = nodeId;
    this.#nowMs = nowMs;
  }

  /** Call when this node has started or reached a peer, since it may be the one that was away. */
  connected(groups: readonly OperatedGroup[]): void {
    if (groups.some(mayBeBehind)) this.#ownMs = this.#nowMs();
  }

  peerUp(nodeId: number, groups: readonly OperatedGroup[]): void {
    const atMs = this.#nowMs();
    for (const group of groups) {
      const upTo = group.view.chosenUpTo;
      if (upTo > 0) this.#of(group).set(nodeId, { atMs, upTo, hasReached: false });
    }
    this.connected(groups);
  }

  has(group: OperatedGroup, nodeId: number): boolean {
    return this.#returnOf(group, nodeId) !== undefined;
  }

  /** Whether the member has come back, and has not been heard lately although it may still be behind. */
  isUnheard(group: OperatedGroup, nodeId: number): boolean {
    const found = this.#returnOf(group, nodeId);
    return found?.hasReached === false && this.#positionOf(group, nodeId, found) === undefined;
  }

  /** Whether the member has come back, and has not caught up yet. `lags`: it does not keep up with the log at present. */
  isCatchingUp(group: OperatedGroup, nodeId: number, lags: boolean): boolean {
    const found = this.#returnOf(group, nodeId);
    if (found === undefined) return false;
    const isRecent = this.#nowMs() < found.atMs + GRACE_MS;
    const position = this.#positionOf(group, nodeId, found);
    found.hasReached ||= position !== undefined && position >= (found.upTo ?? 0);
    if (!found.hasReached) return position !== undefined || isRecent || lags;
    if (!lags && !isRecent) this.#of(group).delete(nodeId);
    return lags;
  }

  #of(group: OperatedGroup): Map<number, Return> {
    const returns = this.#byGroup.get(group) ?? new Map<number, Return>();
    this.#byGroup.set(group, returns);
    return returns;
  }

  #returnOf(group: OperatedGroup, nodeId: number): Return | undefined {
    const atMs = this.#ownMs;
    const isOwnRecent = nodeId === this.#nodeId && this.#nowMs() < atMs + GRACE_MS;
    if (isOwnRecent && group.members.length > 1 && this.#of(group).get(nodeId)?.atMs !== atMs)
      this.#of(group).set(nodeId, { atMs, upTo: undefined, hasReached: false });
    return this.#byGroup.get(group)?.get(nodeId);
  }

  /** How far the member has executed. Undefined while that, or how far it has to get, is unknown. */
  #positionOf(
    { membership, members, executor }: OperatedGroup,
    nodeId: number,
    found: Return,
  ): number | undefined {
    const sinceMs = Math.max(found.atMs, this.#nowMs() - ANSWER_VALID_MS);
    if (nodeId !== this.#nodeId) return membership.answerOf(nodeId, sinceMs)?.executedUpTo;
    const heads = members.flatMap((each) => membership.answerOf(each.nodeId, sinceMs)?.chosenUpTo ?? []);
    if (heads.length > 0) found.upTo ??= Math.max(...heads);
    return found.upTo === undefined ? undefined : executor.executedUpTo;
  }
}
