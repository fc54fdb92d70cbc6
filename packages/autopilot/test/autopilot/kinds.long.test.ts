/** New nodes whose `groupKinds` leave out a group of the cluster. */

import { afterEach, expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

class Counter extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
}

let cluster;
afterEach(() => cluster.close());

const add = (nodeId) =>
  cluster.complete(cluster.node(nodeId).stateMachine(1, { groupIdx: 1 }).propose(Uint8Array.of(1)));

/** Returns the options of the nodes, which apply at each start. */
const start = async (placement) => {
  const node = { placement, tuning: { heartbeatIntervalMs: 300, replaceAfterMs: 10_000 } };
  cluster = await TestCluster.start({ discover: true, stateMachines: () => [new Counter()], node });
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: 'search' }));
  await add(1);
  return node;
};

test.each(['spread', 'everywhere'])(
  'with %s, such a node gets ready without the group',
  async (placement) => {
    const errors = [];
    const logger = { log: (level, message) => level === 'error' && errors.push(message) };
    Object.assign(await start(placement), { groupKinds: ['audit'], logger });
    await cluster.scale(4);
    expect([await add(4), errors]).toEqual([2, []]);
  },
);

test('so does one that gets the id of a node that ran every kind', async () => {
  const node = await start('spread');
  await cluster.scale(4);
  await cluster.retire(4);
  await cluster.advance(90_000);
  node.groupKinds = ['audit'];
  await cluster.scale(4);
  expect(await add(4)).toBe(2);
});

test.each(['spread', 'everywhere'])(
  'with %s, a node that throws for a kind is told of `groupKinds`',
  async (placement) => {
    await start(placement);
    await cluster.complete(cluster.node(1).stateMachine(1, { groupIdx: 0 }).propose(Uint8Array.of(1)));
    const stateMachines = (_groupIdx, _nodeId, kind) =>
      kind === 'search' ? JSON.parse('{') : [new Counter()];
    await expect(cluster.rollOut({ stateMachines })).rejects.toThrow(
      'the kind "search", list the other kinds in the option `groupKinds`',
    );
  },
);
