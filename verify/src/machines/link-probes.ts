/** Who leads when links lose packets. Each rule is checked by one schedule of a cluster. */

import type { TestCluster } from '@gaios/testkit/cluster';
import { expectEqual, onCluster } from '../harness/probe.ts';

type Impair = (network: TestCluster['network'], leader: number, others: readonly number[]) => void;

/** How often the leader changes in a minute, and whether the first one leads at the end. */
const expectLeaders = (what: string, expected: readonly [number, boolean], impair: Impair): Promise<void> =>
  onCluster({ node: { balanceMasters: true } }, async (cluster) => {
    await cluster.advance(12_000);
    const first = cluster.leaderOf(0)?.nodeId ?? 0;
    const ballots = new Set<number>();
    for (const node of cluster.nodes)
      node.on('leaderChange', ({ leader, ballot }) => void (leader === node.nodeId && ballots.add(ballot)));
    const others = cluster.nodeIds.filter((nodeId) => nodeId !== first);
    impair(cluster.network, first, others);
    await cluster.advance(60_000);
    expectEqual(what, [ballots.size, cluster.leaderOf(0)?.nodeId === first], expected);
  });

export const linkProbes = {
  lossyLeader: () =>
    expectLeaders('a leader that loses packets', [1, false], (network, leader, others) => {
      for (const other of others) network.setLink(leader, other, { dropRate: 0.25 });
    }),

  lossEverywhere: async () => {
    for (const dropRate of [0.03, 0.07, 0.15])
      await expectLeaders(`a loss of ${dropRate} on all links`, [0, true], (network) =>
        network.setBehaviour({ dropRate }),
      );
  },

  oneLossyLink: () =>
    expectLeaders(
      'a leader that has a quorum without its lossy link',
      [0, true],
      (network, leader, [other = 0]) => network.setLink(leader, other, { dropRate: 0.25 }),
    ),

  distantLeader: () =>
    expectLeaders('a leader that is far away', [0, true], (network, leader, others) => {
      for (const other of others) network.setLink(leader, other, { delayMs: [140, 150] });
    }),
};
