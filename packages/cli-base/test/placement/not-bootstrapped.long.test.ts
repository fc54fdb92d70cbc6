/** A node is gone for good, and a group that needs it was never bootstrapped. Real nodes, in this process. */

import { join } from 'node:path';
import { buildRelease } from '@gaios/releases/internal';
import { expect, test } from '@jest/globals';
import { Node } from 'gaios';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { List, MACHINE } from '@gaios/test-harness/list';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { shop, writeProject } from '@gaios/test-harness/shop';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

const CALL = { timeoutMs: 20_000 };
const stateMachines = () => [new List()];

test('the operator can back up, replace the node and purge, and is told how to be rid of the group', async () => {
  const live = await LiveNodes.start({ options: () => ({ stateMachines }) });
  try {
    const node = live.node(1);
    await expect(node.createGroup({ groupIdx: 5, members: [1] } as never)).rejects.toThrow('needs a kind');
    await live.stop(3);
    await node.createGroup({ groupIdx: 5, members: [1, 2, 3], kind: '' }, CALL);
    await node.propose(5, Buffer.from('kept'), MACHINE, CALL);
    await expect(
      node.createGroup({ groupIdx: 7, members: [1, 3], kind: 'late' }, { timeoutMs: 3_000 }),
    ).rejects.toThrow('gaios group destroy 7');
    expect((await live.run(['status'])).out).toContain('gaios group destroy 7');
    expect(await live.run(['ready', '--for-traffic', '--wait', 20])).toMatchObject({ code: 0 });

    const [backup, restored] = ['backup', 'restored'].map((name) => join(live.directory, name));
    expect(await live.run(['backup', '--to', backup])).toMatchObject({ code: 0 });
    const nodes = await localAddresses([9]);
    expect(
      await gaios([
        'checkpoint',
        'import',
        '--as',
        'production',
        backup,
        '--node',
        `9=${nodes[0].address}`,
        '--out',
        restored,
      ]),
    ).toMatchObject({ code: 0 });
    {
      await using after = await Node.run({
        nodeId: 9,
        nodes,
        dataDir: join(restored, 'node-9'),
        stateMachines,
        synchronous: 'off',
      });
      await until('the group is bootstrapped', () =>
        after.status().groups.some(({ kind, state }) => kind === 'late' && state === 'running'),
      );
      expect((await after.read(5, MACHINE, '', CALL)).result).toEqual(['kept']);
    }

    await live.join(4);
    const replace = ['member', 'replace', 3, 4, live.addressOf(4)];
    expect(await live.run(replace)).toMatchObject({
      code: 1,
      out: expect.stringContaining('gaios group destroy 7'),
    });
    for (const groupIdx of [0, 1, 5])
      expect(node.showMembership(groupIdx).members.map(({ nodeId }) => nodeId)).toEqual([1, 2, 4]);
    expect(await live.run(['purge'])).toMatchObject({ code: 0 });
    expect((await live.run(['disk', 'check', 3])).out).toContain('gaios group destroy 7');
    expect(await live.run(['ready', '--for-restart', '--wait', 20])).toMatchObject({ code: 0 });

    for (const groupIdx of [1, 5])
      expect(await live.run(['group', 'destroy', groupIdx])).toMatchObject({
        err: expect.stringContaining('--delete-data'),
      });
    expect(await live.run(['group', 'destroy', 7])).toMatchObject({ code: 0 });
    expect(await live.run(replace)).toMatchObject({ code: 0, out: expect.stringContaining('already done') });
    expect(await live.run(['group', 'destroy', 5, '--delete-data'])).toMatchObject({ code: 0 });
    expect(node.status().groups.map(({ groupIdx }) => groupIdx)).toEqual([0, 1]);
  } finally {
    await live.close();
  }
}, 120_000);

test('a release goes ahead without the groups that need the node', async () => {
  const [first, second] = await Promise.all(
    [0, 1].map((extra) => {
      const source = shop({ extra, lacksNotes: true });
      return buildRelease(writeProject(join(directory, `shop-${extra}`), source, { usesReleases: false }));
    }),
  );
  let machines = first;
  const live = await LiveNodes.start({
    groupCount: 1,
    options: () => ({ stateMachines: () => [], machines }),
  });
  try {
    await until(
      'the first release is the target',
      () => live.node(1).status().releases?.target?.number === 1,
    );
    await live.node(1).createGroup({ groupIdx: 5, members: [1, 3], kind: '' }, CALL);
    await live.node(1).createGroup({ groupIdx: 6, members: [3], kind: '' }, CALL);
    await live.stop(3);
    await expect(
      live.node(1).createGroup({ groupIdx: 7, members: [1, 3], kind: '' }, { timeoutMs: 2_000 }),
    ).rejects.toThrow('gaios group destroy 7');
    machines = second;
    for (const id of [1, 2]) await live.restart(id);
    for (const node of live.all) await node.readBarrier(0, CALL);
    expect((await live.run(['status'])).out).not.toMatch(/The switch of .*7 is under way/);

    const upgraded = await live.run(['machine', 'upgrade', '--without', 3, '--timeout', 20]);
    expect(upgraded).toMatchObject({ code: 0, err: expect.stringContaining('Left out groups 5-6,') });
    await live.node(1).readBarrier(0, CALL);
    const { own, target } = live.node(1).status().releases!;
    expect(target).toMatchObject({ number: 2, hash: own.hash });
  } finally {
    await live.close();
  }
}, 120_000);
