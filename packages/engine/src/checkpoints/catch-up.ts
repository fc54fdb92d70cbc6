/**
 * Decides when a group that has installed a checkpoint no longer needs the log that the sender keeps for it.
 *
 * What the replica has heard of its peers does not tell. A load may have held the thread for seconds: then all of it is
 * old, and the peers are about to count as down, so that the replica knows of nobody who has more. So the sender and
 * the leader are asked how far they are, after the load.
 */

import type { FactMessageOf } from '@gaios/config-sm';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';

/** A group that lacks no more instances than this has caught up, and learns the rest from the log. */
const CAUGHT_UP_WITHIN = 1_000;

export class CatchingUp {
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #sender: number;
  /** How far the log reached at the latest answer. */
  #target: number | undefined;

  /** Call when the checkpoint is loaded. */
  constructor(shared: CheckpointShared, group: CheckpointedGroup, sender: number) {
    this.#shared = shared;
    this.#group = group;
    this.#sender = sender;
  }

  get isDone(): boolean {
    const { view, leads } = this.#group;
    const { cleaner, logBytes, valueBytesMax } = this.#shared;
    // The sender may not know yet how far this node is. So what is still missing must be log that every node keeps.
    const within = Math.min(CAUGHT_UP_WITHIN, cleaner.holdCount, Math.floor(logBytes.hold / valueBytesMax));
    if (this.#target === undefined && !leads) return false;
    const heard = view.isBehind ? this.#group.replica.peersAt().values() : [];
    return Math.max(this.#target ?? 0, ...heard) - view.chosenUpTo <= within;
  }

  ask(): void {
    const { groupIdx, view } = this.#group;
    const { gid, configuration } = view;
    const question = { kind: 'AskForFacts', groupIdx, gid, version: configuration.version } as const;
    for (const nodeId of this.#witnesses) this.#shared.sendFacts(nodeId, question);
  }

  heard(nodeId: number, { gid, chosenUpTo }: FactMessageOf<'Facts'>): void {
    if (gid !== this.#group.view.gid || !this.#witnesses.includes(nodeId)) return;
    this.#target = chosenUpTo;
  }

  /** The leader stands in for a sender that is gone. */
  get #witnesses(): readonly number[] {
    const { self, isUp } = this.#shared;
    const both = new Set([this.#sender, this.#group.view.leader]);
    return [...both].filter((nodeId) => nodeId !== 0 && nodeId !== self.nodeId && isUp(nodeId));
  }
}
