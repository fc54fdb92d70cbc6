/** Purges after a member has returned or left. */

import { dirname } from 'node:path/posix';
import { expect, test } from '@jest/globals';
import { readFile, writeFile } from '../../../checkpoint/src/base/file-io.ts';
import { StrictMachine } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';

class Counter extends StrictMachine {
  static smId = 1;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
}

test('a receiver that has restarted before it caught up does not hold up a purge', async () => {
  const cluster = await TestCluster.start({ stateMachines: () => [new Counter()] });
  const purge = () => cluster.complete(cluster.node(1).purge({ timeoutMs: 30_000 }), 60_000);
  const add = () => cluster.complete(cluster.node(1).machine(Counter).add());
  await add();
  cluster.crash(3);
  await cluster.waitForLeaders();
  await add();
  await expect(purge()).rejects.toMatchObject({ code: 'PURGE_INCOMPLETE' });

  let isInstalled = false;
  (await cluster.restart(3)).on('checkpointInstalled', () => (isInstalled = true));
  await cluster.until('node 3 has installed a checkpoint', () => isInstalled);
  await cluster.restart(3, 'kept');
  await add();
  expect(await purge()).toEqual({ nodeIds: [1, 2, 3] });
  await cluster.close();
});

test('a purge has a node delete the group that it has left, also if there is no directory yet', async () => {
  const cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [new Counter()] });
  const node = cluster.node(3);
  await cluster.complete(node.machine(Counter, { groupIdx: 1 }).add());
  await cluster.complete(node.removeMember(1, 3));
  await cluster.advance(5_000);
  expect(cluster.disk(3).peek(1).records).not.toEqual([]);
  expect(await cluster.complete(node.purge(), 20_000)).toEqual({ nodeIds: [1, 2, 3] });
  await cluster.restart(3);
  await cluster.advance(5_000);
  expect(cluster.disk(3).peek(1).records).toEqual([]);
  await cluster.close();
});

test('a purge does not go on asking for a node that only the old log of a former member names', async () => {
  const cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [new Counter()] });
  const node = cluster.node(1);
  await cluster.complete(node.removeMember(1, 3));
  await cluster.advance(5_000);
  await cluster.complete(node.changeAllGroups({ kind: 'removeMember', nodeId: 2 }));
  await cluster.retire(2);
  expect(await cluster.complete(node.purge(), 120_000)).toEqual({ nodeIds: [1, 3] });
  await cluster.close();
});

test('a purge says that a node outside group 0 is out of reach, and not that it is down', async () => {
  const cluster = await TestCluster.start({ groupCount: 2, stateMachines: () => [new Counter()] });
  await cluster.complete(cluster.node(1).removeMember(1, 1));
  await cluster.advance(5_000);
  await cluster.complete(cluster.node(2).addLearner(1, 9, 'memory:9'));
  await expect(cluster.complete(cluster.node(1).purge(), 120_000)).rejects.toMatchObject({
    facts: {
      problems: expect.arrayContaining([{ nodeId: 9, reason: expect.stringContaining('add it to group 0') }]),
    },
  });
  await cluster.close();
});

test('a purge deletes the checkpoint of a group of which a node has no log, unless it may be the last copy', async () => {
  const cluster = await TestCluster.start({ stateMachines: () => [new Counter()] });
  const node = cluster.node(1);
  await cluster.complete(node.createGroup({ groupIdx: 1, members: [2], kind: '' }));
  // What a crash leaves on a node that has received a checkpoint, and is then removed from the group.
  await cluster.waitForLeaders();
  const { id } = await cluster.complete(cluster.node(2).checkpoint(1));
  await cluster.stop(3);
  const [from, to] = [cluster.volume(2).open(), cluster.volume(3).open()];
  for (const path of cluster.volume(2).paths()) {
    if (!path.startsWith(`/checkpoints/1/${id}/`) || (await from.stat(path))?.kind !== 'file') continue;
    await to.makeFolder(dirname(path));
    await writeFile(to, path, await readFile(from, path, 1 << 20));
  }
  await cluster.restart(3);
  const remains = async () => {
    await cluster.stop(3);
    const names = await cluster.volume(3).open().list('/checkpoints/1');
    await cluster.restart(3);
    return names;
  };

  await cluster.stop(2);
  await expect(cluster.complete(node.purge(), 120_000)).rejects.toMatchObject({ code: 'PURGE_INCOMPLETE' });
  expect(await remains()).toEqual([id]);
  await cluster.restart(2);
  await cluster.advance(1_000);
  expect(await cluster.complete(node.purge())).toEqual({ nodeIds: [1, 2, 3] });
  expect(await remains()).toEqual([]);
  await cluster.close();
});
