/**
 * Decides when a group that has installed a checkpoint no longer needs the log that the sender keeps for it.
 *
 * The replica's own knowledge of its peers' progress is not reliable here. Loading the checkpoint may have blocked the
 * thread for seconds. That knowledge is then out of date, and the peers are about to count as down, so the replica
 * would conclude that nobody has more log. Instead, this class asks the sender and the leader for their progress after
 * the load.
 */

import type { FactMessageOf } from '@gaios/config-sm';
import { TIMEOUTS } from '@gaios/checkpoint/internal';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

/** A group that lacks no more instances than this has caught up, and learns the rest from the log. */
const CAUGHT_UP_WITHIN = 1_000;

export class CatchingUp {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #sender: number;
  readonly #loadedMs: number;
  readonly #loadTookMs: number;
  /**
   * `#target` is the `chosenUpTo` in the latest answer of the sender or the leader. `#senderUpTo` is the `chosenUpTo`
   * in the sender's latest answer.
   */
  #target: number | undefined;
  #senderUpTo = Infinity;

  /** Call when the checkpoint is loaded. */
  constructor(shared: CheckpointShared, group: CheckpointedGroup, sender: number, loadBeganMs: number) {
    this.#shared = shared;
    this.#group = group;
    this.#sender = sender;
    this.#loadedMs = shared.time.nowMs();
    this.#loadTookMs = this.#loadedMs - loadBeganMs;
  }

  /**
   * How much longer to wait for the sender to supply the missing log, before asking for another checkpoint. It applies
   * once all peers that are known to be ahead have said that they lack that log. The wait is short, because the group
   * may need this node for its quorum. If the sender has no more log, or counts as down (perhaps only because the load
   * took long), the wait is no longer than a second load would take.
   */
  get patienceLeftMs(): number {
    const { view, replica } = this.#group;
    if ((replica.peersAt().get(this.#sender) ?? 0) > view.chosenUpTo) return 0;
    const mayHaveLog = this.#shared.isUp(this.#sender) && this.#senderUpTo > view.chosenUpTo;
    const patienceMs = Math.min(TIMEOUTS.senderPatienceMs, mayHaveLog ? Infinity : this.#loadTookMs);
    return this.#loadedMs + patienceMs - this.#shared.time.nowMs();
  }

  get isDone(): boolean {
    const { view, leads, isRemoved } = this.#group;
    // A removed replica stops catching up, since the members no longer answer it.
    if (isRemoved) return true;
    const { cleaner, logBytes, valueBytesMax } = this.#shared;
    // Allow only a lag that fits into the reserve of log which every node keeps anyway, since the sender may not know
    // yet how far this node is.
    const within = Math.min(
      CAUGHT_UP_WITHIN,
      cleaner.holdCount,
      Math.floor(logBytes.reserve / valueBytesMax),
    );
    if (this.#target === undefined && !leads) return false;
    const heard = view.isBehind ? this.#group.replica.peersAt().values() : [];
    return Math.max(this.#target ?? 0, ...heard) - view.chosenUpTo <= within;
  }

  ask(): void {
    for (const nodeId of this.#witnesses) this.#shared.askHowFar(nodeId, this.#group);
  }

  peerReported(nodeId: number, { gid, chosenUpTo }: FactMessageOf<'Facts'>): void {
    if (gid !== this.#group.view.historyId || !this.#witnesses.includes(nodeId)) return;
    this.#target = chosenUpTo;
    if (nodeId === this.#sender) this.#senderUpTo = chosenUpTo;
  }

  /**
   * The live nodes to ask for their progress. These are the sender and the leader, which can answer if the sender is
   * gone.
   */
  get #witnesses(): readonly number[] {
    const { self, isUp } = this.#shared;
    const both = new Set([this.#sender, this.#group.view.leader]);
    return [...both].filter((nodeId) => nodeId !== 0 && nodeId !== self.nodeId && isUp(nodeId));
  }
}
