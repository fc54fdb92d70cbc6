/** The status of all nodes at one moment. A status is costly, so each node is asked only once. */

import type { SimNode } from '@gaios/testkit-base/internal';
import type { GroupStatus, NodeStatus } from 'gaios/engine';

/** A cache of statuses. It is valid only until a node takes its next step, or gets a call. */
export class Statuses {
  readonly #known: Map<number, NodeStatus | undefined>;

  /** `known` has the statuses that were taken at this moment already, by node. */
  constructor(known: ReadonlyMap<number, NodeStatus> = new Map()) {
    this.#known = new Map(known);
  }

  /** The status of a node, or undefined if the node does not run. */
  of(node: SimNode): NodeStatus | undefined {
    if (!this.#known.has(node.nodeId)) this.#known.set(node.nodeId, node.node?.status());
    return this.#known.get(node.nodeId);
  }

  /** The status of a group on a node, as `SimNode.status` gives it. */
  ofGroup(node: SimNode, groupIdx: number): GroupStatus | undefined {
    return this.of(node)?.groups.find((group) => group.groupIdx === groupIdx);
  }
}
