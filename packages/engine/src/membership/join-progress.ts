/** Follows the nodes that a change of members waits for, while they get their state. */

import type { FactMessageOf, MembershipChanger } from '@gaios/config-sm';
import type { LongOperations } from '../context/long-operations.ts';

type Bytes = Pick<FactMessageOf<'Facts'>, 'bytesDone' | 'bytesTotal'>;

/** What this node tells of itself. */
export const ownBytes = (operations: LongOperations): Bytes => {
  let [bytesDone, bytesTotal] = [0, 0];
  for (const { done, total = 0 } of operations.list(({ kind }) => kind === 'receive' || kind === 'load')) {
    bytesDone += done;
    bytesTotal += total;
  }
  return bytesDone > 0 && bytesTotal > 0 ? { bytesDone, bytesTotal } : {};
};

export class JoinProgress {
  readonly #changer: MembershipChanger;
  readonly #operations: LongOperations;
  /** `behind` is the least so far: a node that only keeps pace with the log will never arrive. */
  readonly #nodes = new Map<
    number,
    { readonly behind: number; readonly done: number; readonly total: number }
  >();

  constructor(changer: MembershipChanger, operations: LongOperations) {
    this.#changer = changer;
    this.#operations = operations;
  }

  /** Call after each round of facts. Returns whether a node has come closer. */
  update(bytesOf: (nodeId: number) => Bytes | undefined): boolean {
    let hasMoved = false;
    for (const { nodeId, behind, answers } of this.#changer.awaited) {
      if (!answers) continue;
      const { bytesDone: done = 0, bytesTotal: total = 0 } = bytesOf(nodeId) ?? {};
      const before = this.#nodes.get(nodeId) ?? { behind, done };
      const isReceiving = done !== before.done;
      hasMoved ||= isReceiving || behind < before.behind;
      this.#nodes.set(nodeId, {
        behind: isReceiving ? behind : Math.min(behind, before.behind),
        done,
        total,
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
