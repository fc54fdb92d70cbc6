/** Situations of a cluster that manages itself, which the episodes of the platform reach too rarely. */

import { StateMachine } from 'gaios/engine';
import { TestCluster } from '../link/typed-link.ts';
import { expectEqual } from '../harness/probe.ts';

/**
 * Every node without a vote in group 1 has left that group before, and group 0 is stalled on its voters. So its leader
 * must bind a former disk again, although it executes nothing in group 0.
 */
const stalledLeaderReadmits = async (): Promise<void> => {
  const faulty = new Set<number>();
  class Counter extends StateMachine {
    readonly smId = 1;
    readonly #nodeId: number;
    #count = 0;

    constructor(nodeId: number) {
      super();
      this.#nodeId = nodeId;
    }

    execute([isNew]: Uint8Array): number {
      if (isNew === 1 && faulty.has(this.#nodeId)) throw new Error('the value is unknown');
      return ++this.#count;
    }
  }
  const cluster = await TestCluster.start({
    discover: true,
    groupCount: 2,
    stateMachines: (_, nodeId) => [new Counter(nodeId)],
    node: { placement: 'spread', tuning: { heartbeatIntervalMs: 300, replaceAfterMs: 20_000 } },
  });
  const membersOf = (role: string): number[] =>
    (cluster.leaderOf(1)?.showMembership(1).members ?? []).flatMap((each) =>
      each.role === role ? each.nodeId : [],
    );
  try {
    await cluster.complete(cluster.node(1).propose(1, Uint8Array.of(0), 1));
    await cluster.scale(6);
    await cluster.advance(30_000);
    const leader = cluster.leaderOf(1)!;
    const voters = membersOf('voter');
    expectEqual('the disks that have left group 1', leader.showMembership(1).formerDisks.length, 3);

    for (const nodeId of voters) faulty.add(nodeId);
    const sound = cluster.nodes.find(({ nodeId }) => !faulty.has(nodeId))!;
    await cluster.complete(sound.propose(0, Uint8Array.of(1), 1));
    await cluster.advance(3_000);
    const leaving = voters.find((nodeId) => nodeId !== leader.nodeId)!;
    await cluster.stop(leaving);
    const after = membersOf('voter');
    expectEqual('the voters that run', after.filter((nodeId) => nodeId !== leaving).length, 3);
  } finally {
    await cluster.close();
  }
};

export const platformProbes = { stalledLeaderReadmits } as const;
