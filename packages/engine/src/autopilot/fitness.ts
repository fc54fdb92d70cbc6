/**
 * Knows the groups that this node cannot run: its replica is stalled, stopped or outvoted, or has not started. That is
 * remembered after the replica has left, or the autopilot would copy the group to this node again and again.
 */

import type { Group } from '../group/group.ts';
import { reasonOf } from '../util/errors.ts';
import type { AutopilotContext } from './context.ts';
import { runsKind } from './facts.ts';

export class Fitness {
  readonly #context: AutopilotContext;
  /** The incarnation of each group whose replica was unfit when it was last seen. */
  readonly #lives = new Map<number, number>();

  constructor(context: AutopilotContext) {
    this.#context = context;
  }

  /** Leaves out the kinds that `groupKinds` excludes. The leader may have gone by the kinds of an earlier node with this id. */
  get unfit(): number[] {
    const { node, directory } = this.#context;
    const failed = directory.reconciler.failed.filter((groupIdx) =>
      runsKind({ kinds: node.options.groupKinds }, directory.machine.get(groupIdx) ?? { kind: '' }),
    );
    return [...this.#lives.keys(), ...failed];
  }

  update(): void {
    const { groups, directory } = this.#context;
    for (const { groupIdx, isUnfit, bootstrap } of groups.all)
      if (isUnfit) this.#lives.set(groupIdx, bootstrap.life);
      else this.#lives.delete(groupIdx);
    for (const [groupIdx, life] of this.#lives) {
      const entry = directory.machine.get(groupIdx);
      if (entry !== undefined && (entry.life > life || entry.state === 'destroyed'))
        this.#lives.delete(groupIdx);
    }
  }

  /** For a group in `unfit`, as a part of a sentence. */
  why(groupIdx: number): string {
    const { groups, directory } = this.#context;
    const group = groups.at(groupIdx);
    if (group !== undefined) return group.state.reason ?? 'its state differs from that of the voters';
    if (this.#lives.has(groupIdx))
      return 'its replica has failed, and is tried again when this node restarts';
    const error = directory.reconciler.absence(groupIdx);
    return reasonOf(error.cause ?? error);
  }
}

/** Whether the replica has executed the binding of its disk, and so all that the voters had when it joined. */
export const hasCaughtUp = (group: Group | undefined): boolean =>
  group !== undefined &&
  group.view.bound &&
  group.hasReplayed &&
  !group.lacksState &&
  group.state.state !== 'joining';
