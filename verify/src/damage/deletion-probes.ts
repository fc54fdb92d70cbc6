/** Rules of the gate for deletions, each with one fixed schedule. */

import { SnapshotStateMachine, type Snapshot } from 'gaios/engine';
import { endOf, expectEqual, Stage } from '../harness/probe.ts';

class Plain extends SnapshotStateMachine<void> {
  readonly smId = 1;

  execute(): void {}

  override beginSnapshot(): Snapshot {
    // oxlint-disable-next-line typescript/require-await -- readers expect an async iterable
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield Uint8Array.of(1);
    }
    return { bytes: bytes(), abort: () => {} };
  }

  override async loadSnapshot(_groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const piece of bytes) void piece;
  }
}

export const deletionProbes = {
  // Node 4 is only in group 1, which node 1 has left. The operator follows the advice of the error.
  purgeWithoutLink: (): Promise<void> =>
    new Stage<Plain>().run(
      () => new Plain(),
      { groupCount: 2 },
      async ({ cluster }) => {
        const purge = (): Promise<unknown> =>
          endOf(async () => (await cluster.complete(cluster.node(1).purge(), 120_000)).nodeIds);
        await cluster.complete(cluster.node(1).removeMember(1, 1));
        await cluster.advance(5_000);
        await cluster.complete(cluster.node(2).addLearner(1, 4, 'memory:4'));
        expectEqual('a purge without a link to a member', await purge(), 'PURGE_INCOMPLETE');
        await cluster.addNode(4);
        await cluster.complete(cluster.node(1).addLearner(0, 4, cluster.addressOf(4)));
        await cluster.advance(5_000);
        expectEqual('the purged nodes, once it is in group 0', await purge(), [1, 2, 3, 4]);
      },
    ),

  // The node bootstraps a new cluster beside the checkpoint of its old one.
  lostLog: (): Promise<void> =>
    new Stage<Plain>().run(
      () => new Plain(),
      { voters: 1, node: { tuning: { checkpointKeep: 1 } } },
      async ({ cluster }) => {
        const checkpoint = async (operations: number): Promise<string> => {
          for (let count = 0; count < operations; count++)
            await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
          return (await cluster.complete(cluster.node(1).checkpoint(0))).id;
        };
        const purge = (olderThanMs: number): Promise<unknown> =>
          cluster.complete(cluster.node(1).purge({ olderThanMs }));
        const id = await checkpoint(1);
        const found = (): readonly boolean[] => [
          cluster
            .volume(1)
            .paths()
            .some((path) => path.includes(id)),
          cluster
            .node(1)
            .status()
            .notices.some((notice) => notice.includes('set-aside-gid-')),
        ];
        await cluster.stop(1);
        const survivor = cluster.volume(1);
        cluster.loseDisk(1);
        survivor.copyTo(cluster.volume(1));
        await cluster.restart(1);
        await checkpoint(5);
        await cluster.restart(1, 'kept');
        await purge(86_400_000);
        expectEqual('whether the old checkpoint is there, and is named', found(), [true, true]);
        cluster.crash(1, 'kept');
        await cluster.complete(cluster.boot(1, { purges: { olderThanMs: 0, everyMs: 60_000 } }));
        const node = cluster.node(1);
        const begins = node.getMinChosenInstanceId(0);
        await checkpoint(1);
        await cluster.until('a scheduled purge', () => node.getMinChosenInstanceId(0) > begins, 180_000);
        await cluster.advance(10_000);
        expectEqual('the same after a scheduled purge', found(), [true, true]);
        await purge(0);
        expectEqual('the same after a purge of everything', found(), [false, false]);
      },
    ),
} as const;
