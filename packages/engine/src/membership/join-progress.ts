/** Tracks the progress of the nodes that a change of members waits for, while they fetch the group's state. */

import type { FactMessageOf, MembershipChanger } from '@gaios/config-sm';
import type { LongOperations } from '../context/long-operations.ts';

type Bytes = Pick<FactMessageOf<'Facts'>, 'bytesDone' | 'bytesTotal' | 'loadSteps'>;

/** Returns this node's progress in receiving and loading checkpoints, which it reports to its peers in `Facts`. */
export const ownBytes = (operations: LongOperations): Bytes => {
  let [bytesDone, bytesTotal] = [0, 0];
  for (const { done, total = 0 } of operations.list(({ kind }) => kind === 'receive' || kind === 'load')) {
    bytesDone += done;
    bytesTotal += total;
  }
  const loadSteps = operations.steps(({ kind }) => kind === 'load');
  return {
    ...(bytesDone > 0 && bytesTotal > 0 && { bytesDone, bytesTotal }),
    ...(loadSteps > 0 && { loadSteps }),
  };
};

export class JoinProgress {
  readonly #changer: MembershipChanger;
  readonly #operations: LongOperations;
  /**
   * The progress of each awaited node. `behind` is its smallest lag so far, so that only a new minimum counts as
   * progress: a node that merely keeps pace with the log will never catch up.
   */
  readonly #nodes = new Map<
    number,
    { readonly behind: number; readonly done: number; readonly total: number; readonly steps: number }
  >();

  constructor(changer: MembershipChanger, operations: LongOperations) {
    this.#changer = changer;
    this.#operations = operations;
  }

  /**
   * Updates the progress, and returns whether any awaited node has advanced. Call it after each round of `Facts`
   * answers.
   */
  update(bytesOf: (nodeId: number) => Bytes | undefined): boolean {
    let hasMoved = false;
    const { awaited } = this.#changer;
    // Forget the nodes that are not awaited any more. A later step may wait for the same node, and measure its lag
    // differently.
    for (const nodeId of this.#nodes.keys())
      if (!awaited.some((each) => each.nodeId === nodeId)) this.#nodes.delete(nodeId);
    for (const { nodeId, behind, answers } of awaited) {
      if (!answers) continue;
      const { bytesDone: done = 0, bytesTotal: total = 0, loadSteps: steps = 0 } = bytesOf(nodeId) ?? {};
      const before = this.#nodes.get(nodeId) ?? { behind, done, steps };
      const isReceiving = done !== before.done || steps !== before.steps;
      hasMoved ||= isReceiving || behind < before.behind;
      this.#nodes.set(nodeId, {
        behind: isReceiving ? behind : Math.min(behind, before.behind),
        done,
        total,
        steps,
      });
      if (total > 0) this.#show(nodeId);
    }
    return hasMoved;
  }

  /**
   * Lists the peer's progress among this node's long operations. Each peer is listed only once, however many groups
   * wait for it.
   */
  #show(peer: number): void {
    if (this.#operations.list((each) => each.kind === 'join' && each.peer === peer).length > 0) return;
    this.#operations.begin({ kind: 'join', peer }, () => {
      const amount = this.#nodes.get(peer);
      return this.#changer.ended || amount?.total === 0 ? undefined : amount;
    });
  }
}
