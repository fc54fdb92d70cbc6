/** Damaged values of chosen instances, on disks in memory. They are restored from peers while the group continues. */

import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Node, NodeEvents } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { COUNTER, countersIn, text, type Counter } from '@gaios/test-harness/machines';

let cluster: TestCluster;
let machines: Map<number, Counter>;

beforeEach(async () => {
  machines = new Map();
  cluster = await TestCluster.start({
    stateMachines: countersIn(machines),
  });
  for (let i = 0; i < 20; i++) await cluster.complete(add(cluster.node(1), `v${i}`));
  await cluster.waitForConvergence();
});

afterEach(() => cluster.close());

const add = (node: Node, value: string): Promise<unknown> => node.propose(0, text(value), COUNTER);

type Repairs = NodeEvents['logRepaired'][0][];

const boot = async (nodeId: number): Promise<{ node: Node; repairs: Repairs; damages: string[] }> => {
  const repairs: Repairs = [];
  const damages: string[] = [];
  const starting = cluster.boot(nodeId, {
    logger: {
      log: (_, message, facts) => {
        if (message.startsWith('damaged log values')) repairs.push(facts as unknown as Repairs[0]);
        if (message.startsWith('a value of the log')) damages.push(String(facts?.['why']));
      },
    },
  });
  return { node: await cluster.complete(starting), repairs, damages };
};

const crashDamaged = (nodeId: number, ids: readonly number[]): void => {
  cluster.crash(nodeId);
  for (const id of ids) cluster.disk(nodeId).damage(0, id);
};

describe('a damaged value of a chosen instance', () => {
  test('is restored when the machines are replayed', async () => {
    const before = [...(machines.get(1)?.log ?? [])];
    crashDamaged(3, [5]);
    const { node, repairs, damages } = await boot(3);
    await cluster.waitForConvergence();
    expect(machines.get(3)?.log).toEqual(before);
    expect(repairs).toEqual([{ groupIdx: 0, from: 5, to: 5, count: 1, peer: expect.any(Number) }]);
    expect(damages).toEqual([]);
    expect(node.status().notices).toEqual([expect.stringContaining('1 damaged log values were restored')]);
    expect(cluster.disk(3).damagedRows).toBe(0);
  });

  test('is restored together with others near it by one request, and the group takes proposals meanwhile', async () => {
    crashDamaged(2, [4, 5, 6, 9]);
    const call = add(cluster.node(1), 'meanwhile');
    const { repairs } = await boot(2);
    await cluster.complete(call);
    expect(repairs).toMatchObject([{ from: 4, to: 9, count: 4 }]);
    await cluster.waitForConvergence();
    expect(machines.get(2)?.log).toEqual(machines.get(1)?.log);
  });

  test('on two disks is restored on both, each from a node that has it', async () => {
    crashDamaged(2, [5, 7]);
    crashDamaged(3, [5, 8]);
    await Promise.all([boot(2), boot(3)]);
    await cluster.waitForConvergence();
    expect([cluster.disk(2).damagedRows, cluster.disk(3).damagedRows]).toEqual([0, 0]);
  });

  test('that nobody can give is requested until somebody can; the start waits for one round only', async () => {
    crashDamaged(3, [5]);
    cluster.partition([[1, 2], [3]]);
    const { node, damages } = await boot(3);
    expect(damages).toEqual(['unanswered']);
    expect(node.status().groups[0]).toMatchObject({ state: 'joining', executedUpTo: 4 });
    expect(node.status().notices).toEqual([expect.stringContaining('no live peer has supplied it yet')]);
    // Longer than a read of the value waits for it.
    await cluster.advance(20_000);
    expect(node.status().groups[0]).toMatchObject({ state: 'joining', executedUpTo: 4 });
    cluster.heal();
    await cluster.waitForConvergence();
    expect(cluster.disk(3).damagedRows).toBe(0);
  });

  test('is restored for a read of the log that needs it', async () => {
    cluster.disk(3).damage(0, 6);
    const found = await cluster.complete(cluster.node(3).readLog(0, 6, 6));
    expect(found).toEqual(await cluster.complete(cluster.node(1).readLog(0, 6, 6)));
    expect(cluster.disk(3).damagedRows).toBe(0);
  });

  test('that a peer has to learn is restored, and the peer continues to learn meanwhile', async () => {
    await cluster.stop(3);
    for (let i = 0; i < 20; i++) await cluster.complete(add(cluster.node(1), `w${i}`));
    for (const nodeId of [1, 2]) cluster.disk(nodeId).damage(0, 30 + nodeId);
    await cluster.complete(cluster.boot(3));
    await cluster.waitForConvergence();
    await cluster.until(
      'both are whole',
      () => cluster.disk(1).damagedRows + cluster.disk(2).damagedRows === 0,
    );
    expect(machines.get(3)?.log).toEqual(machines.get(1)?.log);
  });

  test('that only this node knows to be chosen is taken from one that has accepted it', async () => {
    cluster.partition([[1, 2], [3]]);
    await cluster.complete(add(cluster.node(1), 'last'));
    // Only the disk of the leader has recorded that the value is chosen.
    await cluster.advance(10);
    const chosen = [1, 2, 3].map((nodeId) => cluster.disk(nodeId).peek(0).meta?.chosenUpTo ?? 0);
    const last = Math.max(...chosen);
    expect(chosen.filter((upTo) => upTo === last)).toHaveLength(1);
    const nodeId = chosen.indexOf(last) + 1;
    for (const id of [1, 2, 3]) cluster.crash(id);
    cluster.disk(nodeId).damage(0, last);
    cluster.heal();
    await Promise.all([1, 2, 3].map((id) => boot(id)));
    await cluster.waitForConvergence();
    expect(machines.get(3)?.log.at(-1)).toBe('last');
    expect(cluster.disk(nodeId).damagedRows).toBe(0);
  });

  test('is not taken from a peer whose answer does not match', async () => {
    crashDamaged(3, [5]);
    let asked = 0;
    // Replace the first answer, as if the peer had another history.
    const disk = cluster.disk(1);
    const own = cluster.disk(3);
    const mend = own.mend.bind(own);
    own.mend = (groupIdx, offered) => {
      asked++;
      const wrong = asked === 1 ? offered.map((each) => ({ ...each, value: text('wrong') })) : offered;
      return mend(groupIdx, wrong);
    };
    const { repairs } = await boot(3);
    expect(asked).toBe(2);
    expect(repairs).toHaveLength(1);
    expect(cluster.disk(3).peek(0).records[4]?.value).toEqual(disk.peek(0).records[4]?.value);
    await cluster.waitForConvergence();
  });
});
