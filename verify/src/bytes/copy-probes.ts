/** What the simulator's callers never do: change a value that they have proposed, or a result that they have got. */

import { StateMachine } from '@gaios/sm-base';
import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import { expectEqual, onCluster } from '../harness/probe.ts';

interface State {
  readonly numbers: number[];
}

/** Its results are its state. */
class List extends StateMachine<State> {
  readonly smId = 1;
  readonly #state: State = { numbers: [] };

  execute(value: Uint8Array): State {
    this.#state.numbers.push(...value);
    return this.#state;
  }

  override query(): State {
    return this.#state;
  }
}

const OPTIONS = { stateMachines: () => [new List()] };

const expectOnAll = async (cluster: BaseCluster, what: string, numbers: number[]): Promise<void> => {
  for (const node of cluster.nodes) {
    const { result } = await cluster.complete(node.read(0, 1, undefined));
    expectEqual(`the state of node ${node.nodeId} after ${what}`, result, { numbers });
  }
};

/** The caller fills one array again and again, and does not wait for its calls. */
const copiedValues = (): Promise<void> =>
  onCluster(OPTIONS, async (cluster) => {
    const value = new Uint8Array(1);
    for (const node of cluster.nodes) {
      const calls = [node.propose(0, value.fill(1), 1), node.batchPropose(0, [value.fill(2)], 1)];
      value.fill(0);
      await cluster.complete(Promise.all(calls));
    }
    await expectOnAll(cluster, 'edits of values', [1, 2, 1, 2, 1, 2]);
  });

const copiedResults = (): Promise<void> =>
  onCluster(OPTIONS, async (cluster) => {
    const node = cluster.node(1);
    const calls = [1, 2].map((number) => node.propose<State>(0, Uint8Array.of(number), 1));
    const results = (await cluster.complete(Promise.all(calls))).map(({ result }) => result);
    expectEqual('the results of two proposals', results, [{ numbers: [1] }, { numbers: [1, 2] }]);
    results.push((await cluster.complete(node.read<State>(0, 1, undefined))).result);
    for (const { numbers } of results) numbers.push(0);
    await expectOnAll(cluster, 'edits of results', [1, 2]);
  });

export const copyProbes = { copiedValues, copiedResults } as const;
