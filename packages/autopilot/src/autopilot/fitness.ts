/**
 * Knows the groups that this node cannot run: its replica is stalled, stopped or outvoted, or has not started. That is
 * remembered after the replica has left, or the autopilot would copy the group to this node again and again.
 */

import { reasonOf, type AutopilotContext } from '@gaios/engine/internal';
import { runsKind } from './facts.ts';

const BEFORE_THE_START =
  'A new node executes the log before `Node.run` resolves, so `execute` must not need the node, or anything that the program sets up later';

const DIFFERS =
  'its state differs from that of the voters. A change of `execute` or `stateHash` needs a higher `static version`';

export class Fitness {
  readonly #context: AutopilotContext;
  /** The incarnation of each group whose replica was unfit when it was last seen. */
  readonly #incarnations = new Map<number, number>();

  constructor(context: AutopilotContext) {
    this.#context = context;
  }

  /** Leaves out the kinds that `groupKinds` excludes. The leader may have gone by the kinds of an earlier node with this id. */
  get unfit(): number[] {
    const { node, directory } = this.#context;
    const failed = directory.reconciler.failed.filter((groupIdx) =>
      runsKind({ kinds: node.options.groupKinds }, directory.machine.get(groupIdx) ?? { kind: '' }),
    );
    return [...this.#incarnations.keys(), ...failed];
  }

  update(): void {
    const { groups, directory } = this.#context;
    for (const { groupIdx, isUnfit, bootstrap } of groups.all)
      if (isUnfit) this.#incarnations.set(groupIdx, bootstrap.life);
      else this.#incarnations.delete(groupIdx);
    for (const [groupIdx, life] of this.#incarnations) {
      const entry = directory.machine.get(groupIdx);
      if (entry !== undefined && (entry.life > life || entry.state === 'destroyed'))
        this.#incarnations.delete(groupIdx);
    }
  }

  /**
   * Whether the replica is stalled just as all voters are, which is the group's trouble and not this node's. Group 0 is
   * the exception, since this node can start no other group without it.
   */
  sharesStall(groupIdx: number): boolean {
    const { groups, stalls, node } = this.#context;
    const group = groups.at(groupIdx);
    if (groupIdx === 0 || group?.awaitsCure !== true || group.executor.isRestoring) return false;
    return stalls.shares(node.nodeId, groupIdx);
  }

  /** Whether the replica has got as far as the voters: it has executed the binding of its disk and ended its startup check, or shares their stall. */
  hasCaughtUp(groupIdx: number): boolean {
    const group = this.#context.groups.at(groupIdx);
    if (group?.view.bound !== true) return false;
    const hasExecuted = group.hasReplayed && !group.lacksState && group.state.state !== 'joining';
    return (hasExecuted && !group.isUnderCheck) || this.sharesStall(groupIdx);
  }

  /** For a group in `unfit`: the end of a sentence, and what to do. */
  why(groupIdx: number): string {
    const { groups, directory, stalls, node } = this.#context;
    const group = groups.at(groupIdx);
    if (group !== undefined) {
      const { reason = group.audit.comparison.startupCheck.failure ?? DIFFERS } = group.state;
      const mayNeedNode = group.awaitsCure && group.executor.stall?.waitsFor === undefined;
      return mayNeedNode && !stalls.shares(node.nodeId, groupIdx) ? `${reason}. ${BEFORE_THE_START}` : reason;
    }
    if (this.#incarnations.has(groupIdx))
      return 'its replica has failed, and is tried again when this node restarts';
    const error = directory.reconciler.absence(groupIdx);
    const reason = reasonOf(error.cause ?? error);
    const { kind = '' } = directory.machine.get(groupIdx) ?? {};
    if (kind === '') return reason;
    return `${reason}. If this node should not run the kind ${JSON.stringify(kind)}, list the other kinds in the option \`groupKinds\``;
  }
}
