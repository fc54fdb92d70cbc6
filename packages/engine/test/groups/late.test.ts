/**
 * A machine that is still working when its group is destroyed writes nothing that the next group with the same number
 * would find.
 */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StateMachine } from '../../../node/src/index.ts';
import { COUNTER, text, untext } from '@gaios/test-harness/machines';

const GROUP = 5;
const LATE = 3;

let cluster: TestCluster;
/**
 * What each node stores for the group, for all of its incarnations, like a database that is named after the group's number
 * only.
 */
let kept: Map<number, string[]>;
/** Nodes that were told to delete the group. */
let removed: Set<number>;
/** While this is pending, node 3 does not execute. */
let latch: Promise<void> | undefined;

class Kept extends StateMachine<number> {
  readonly smId = COUNTER;
  readonly #nodeId: number;

  constructor(nodeId: number) {
    super();
    this.#nodeId = nodeId;
  }

  async execute(value: Uint8Array): Promise<number> {
    if (this.#nodeId === LATE) await latch;
    const log = kept.get(this.#nodeId) ?? [];
    kept.set(this.#nodeId, log);
    return log.push(untext(value));
  }

  override removeGroup(): void {
    removed.add(this.#nodeId);
    kept.delete(this.#nodeId);
  }
}

afterEach(() => cluster.close());

const create = (): Promise<unknown> =>
  cluster.node(1).createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: '' });
const propose = (value: string): Promise<unknown> =>
  cluster.complete(cluster.node(1).propose(GROUP, text(value), COUNTER));

test('an operation that ends after its group was destroyed is not in the next group', async () => {
  kept = new Map();
  removed = new Set();
  cluster = await TestCluster.start({ stateMachines: (_groupIdx, nodeId) => [new Kept(nodeId)] });
  await cluster.complete(create());
  let open = (): void => {};
  latch = new Promise((resolve) => {
    open = resolve;
  });
  await propose('of the first');
  await cluster.complete(cluster.node(1).destroyGroup(GROUP));
  const created = create();
  await cluster.advance(5_000);
  expect([...removed].toSorted((a, b) => a - b)).toEqual([1, 2]);
  latch = undefined;
  open();
  await cluster.complete(created);
  await propose('of the second');
  await cluster.waitForConvergence();
  expect([1, 2, 3].map((nodeId) => kept.get(nodeId))).toEqual([1, 2, 3].map(() => ['of the second']));
});
