/** A node is gone for good, and a group that needs it was never founded. Real nodes, in this process. */

import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { Node } from 'gaios';
import { localAddresses } from '../../node/test/socket-nodes.ts';
import { until } from '../../node/test/sockets.ts';
import { List, MACHINE } from './list.ts';
import { LiveNodes } from './nodes.ts';
import { gaios } from './support.ts';

const CALL = { timeoutMs: 20_000 };
const stateMachines = () => [new List()];

test('the operator can back up, replace the node and purge, and is told how to be rid of the group', async () => {
  const live = await LiveNodes.start({ options: () => ({ stateMachines }) });
  try {
    const node = live.node(1);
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
      await gaios(['checkpoint', 'import', backup, '--node', `9=${nodes[0].address}`, '--out', restored]),
    ).toMatchObject({ code: 0 });
    {
      await using after = await Node.run({
        nodeId: 9,
        nodes,
        dataDir: join(restored, 'node-9'),
        stateMachines,
        synchronous: 'off',
      });
      await until('the group is founded', () =>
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
    expect(await live.run(['ready', '--for-restart', '--wait', 20])).toMatchObject({ code: 0 });

    for (const groupIdx of [1, 5])
      expect(await live.run(['group', 'destroy', groupIdx])).toMatchObject({
        err: expect.stringContaining('--delete-data'),
      });
    expect(await live.run(['group', 'destroy', 7])).toMatchObject({ code: 0 });
    expect(await live.run(['group', 'destroy', 5, '--delete-data'])).toMatchObject({ code: 0 });
    expect(node.status().groups.map(({ groupIdx }) => groupIdx)).toEqual([0, 1]);
  } finally {
    await live.close();
  }
}, 120_000);
