/** Who leads when links lose packets or messages, or delay them. Each rule is checked by one schedule of a cluster. */

import { StateMachine } from '@gaios/sm-base';
import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import type { Node } from 'gaios/engine';
import { expectEqual, onCluster } from '../harness/probe.ts';

class Sink extends StateMachine<undefined> {
  readonly smId = 1;
  execute(): undefined {}
}

type Impair = (network: BaseCluster['network'], leader: number, others: readonly number[]) => void;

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

/** Whether the first leader still leads, after a follower has written small values for twelve seconds. */
const expectLeaderUnderLoad = (what: string, stays: boolean, impair: Impair): Promise<void> =>
  onCluster({ stateMachines: () => [new Sink()] }, async (cluster) => {
    await cluster.advance(500);
    const first = cluster.leaderOf(0)?.nodeId ?? 0;
    const others = cluster.nodeIds.filter((nodeId) => nodeId !== first);
    const writer = cluster.node(others[0] as number);
    impair(cluster.network, first, others);
    for (let count = 0; count < 120; count++) {
      writer.propose(0, new Uint8Array(2_000), 1).catch(() => {});
      await cluster.advance(100);
    }
    expectEqual(what, cluster.leaderOf(0)?.nodeId === first, stays);
  });

/** Node 1 has the highest priority. While node 2 writes, the links of node 1 get each of these delays in turn. */
const expectPreferredLeader = (
  stays: boolean,
  phases: readonly { readonly delayMs: number; readonly forMs: number }[],
  bytes: number,
): Promise<void> =>
  onCluster({ stateMachines: () => [new Sink()] }, async (cluster) => {
    for (const nodeId of [2, 3]) {
      await cluster.complete(cluster.stop(nodeId));
      await cluster.complete(cluster.boot(nodeId, { masterPriority: 0 }));
      await cluster.advance(3_000);
    }
    let hasStayed = true;
    for (const { delayMs, forMs } of phases) {
      for (const other of [2, 3]) cluster.network.setLink(1, other, { delayMs: [delayMs, delayMs] });
      for (let ms = 0; ms < forMs; ms += 100) {
        cluster
          .node(2)
          .propose(0, new Uint8Array(bytes), 1)
          .catch(() => {});
        await cluster.advance(100);
        hasStayed &&= cluster.leaderOf(0)?.nodeId === 1;
      }
    }
    expectEqual('whether the preferred leader has stayed', hasStayed, stays);
  });

export const linkProbes = {
  /** Node 1 returns while its link to node 3 is down, and balancing gives it a group. */
  cutOffFromNewLeader: () =>
    onCluster({ groupCount: 3, stateMachines: () => [new Sink()] }, async (cluster) => {
      await cluster.advance(10_000);
      await cluster.stop(1);
      await cluster.advance(3_000);
      cluster.network.disconnect(1, 3);
      await cluster.complete(cluster.boot(1));
      await cluster.advance(20_000);
      const groups = [0, 1, 2];
      const leads = groups.some((groupIdx) => cluster.leaderOf(groupIdx)?.nodeId === 1);
      expectEqual('whether node 1 leads a group', leads, true);
      const calls = groups.map((groupIdx) => cluster.node(3).propose(groupIdx, Uint8Array.of(1), 1));
      const ends = await cluster.complete(Promise.allSettled(calls));
      expectEqual(
        'the writes at node 3 that failed',
        ends.filter(({ status }) => status === 'rejected').length,
        0,
      );
    }),

  preferredLeader: () =>
    expectPreferredLeader(
      true,
      [400, 1].map((delayMs) => ({ delayMs, forMs: 5_000 })),
      10_000,
    ),

  preferredLeaderOnLongRoute: () => expectPreferredLeader(false, [{ delayMs: 400, forMs: 20_000 }], 100),

  /** The leader gets no large value, so it has none to send. */
  leaderWithoutBulk: () =>
    onCluster({ stateMachines: () => [new Sink()] }, async (cluster) => {
      await cluster.advance(500);
      const leader = cluster.leaderOf(0)?.nodeId ?? 0;
      cluster.network.filter = ({ from, to, channel }) =>
        channel !== 'bulk' || (from !== leader && to !== leader);
      const call = cluster
        .node((leader % 3) + 1)
        .propose(0, new Uint8Array(300_000), 1, { timeoutMs: 15_000 });
      const [end] = await cluster.complete(Promise.allSettled([call]));
      expectEqual('a write at a follower', end.status, 'fulfilled');
    }),

  lateLeader: () =>
    expectLeaderUnderLoad(
      'a leader whose values have become late stays',
      false,
      (network, leader, others) => {
        for (const other of others) network.setLink(leader, other, { delayMs: [400, 400] });
      },
    ),

  lateEverywhere: () =>
    expectLeaderUnderLoad('a leader stays when all routes become longer', true, (network) =>
      network.setBehaviour({ delayMs: [200, 200] }),
    ),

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

  /** The followers' disks recover while their messages are lost, and then the leader's disk hangs. */
  lostDiskReport: () =>
    onCluster({ stateMachines: () => [new Sink()] }, async (cluster) => {
      await cluster.advance(500);
      const leader = cluster.leaderOf(0) as Node;
      const others = cluster.nodeIds.filter((nodeId) => nodeId !== leader.nodeId);
      const write = (): void => void leader.propose(0, Uint8Array.of(1), 1).catch(() => {});
      for (const nodeId of others) {
        cluster.disk(nodeId).hang();
        write();
        await cluster.advance(400);
      }
      await cluster.advance(8_000);
      for (const nodeId of others) {
        cluster.disk(nodeId).resume();
        cluster.network.block(nodeId, leader.nodeId);
      }
      await cluster.advance(450);
      cluster.network.heal();
      cluster.disk(leader.nodeId).hang();
      write();
      await cluster.advance(5_000);
      const isReplaced = others.includes(cluster.leaderOf(0)?.nodeId ?? 0);
      cluster.disk(leader.nodeId).resume();
      expectEqual('a leader whose disk hangs is replaced', isReplaced, true);
    }),

  distantLeader: () =>
    expectLeaders('a leader that is far away', [0, true], (network, leader, others) => {
      for (const other of others) network.setLink(leader, other, { delayMs: [140, 150] });
    }),
};
