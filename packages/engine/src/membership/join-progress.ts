/** Follows the nodes that a change of members waits for, while they get their state. */

import type { FactMessageOf, MembershipChanger } from '@gaios/config-sm';
import type { LongOperations } from '../context/long-operations.ts';

type Bytes = Pick<FactMessageOf<'Facts'>, 'bytesDone' | 'bytesTotal' | 'loadSteps'>;

/** What this node tells of itself. */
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
  /** `behind` is the least so far: a node that only keeps pace with the log will never arrive. */
  readonly #nodes = new Map<
    number,
    { readonly behind: number; readonly done: number; readonly total: number; readonly steps: number }
  >();

  constructor(changer: MembershipChanger, operations: LongOperations) {
    this.#changer = changer;
    this.#operations = operations;
  }

  /** Call after each round of facts. Returns whether a node has come closer. */
  update(bytesOf: (nodeId: number) => Bytes | undefined): boolean {
    let hasMoved = false;
    const { awaited } = this.#changer;
    // A later step may wait for the same node, and measure it in another way.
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

  /** Once for all groups. */
  #show(peer: number): void {
    if (this.#operations.list((each) => each.kind === 'join' && each.peer === peer).length > 0) return;
    this.#operations.begin({ kind: 'join', peer }, () => {
      const amount = this.#nodes.get(peer);
      return this.#changer.ended || amount?.total === 0 ? undefined : amount;
    });
  }
}
