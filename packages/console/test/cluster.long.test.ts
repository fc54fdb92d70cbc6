/** The page in Chromium, while the processes of a cluster are killed and started. */

import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtProgram } from '../../../test/support/built-program.ts';
import { needs } from '../../../test/support/needs.ts';
import { closesLater } from '@gaios/test-harness/alone';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { card, expectText, openConsole, TEST_MS } from './pages.ts';

const NODE_IDS = [1, 2, 3];
const HEALTHY = 'The cluster is healthy: all 3 nodes are up, and all 4 groups have a master.';

const startCluster = async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-console-'));
  const [nodes, admins] = [await localAddresses(NODE_IDS), await localAddresses(NODE_IDS)];
  const adminOf = (nodeId: number) => admins[nodeId - 1]?.address;
  const program = await builtProgram(new URL('node-main.ts', import.meta.url));
  const running = new Map<number, ChildProcess>();
  const start = async (nodeId: number) => {
    const own = { nodeId, dataDir: join(folder, String(nodeId)), adminAddress: adminOf(nodeId) };
    // Node 3 takes group 0, whichever node is first.
    const options = {
      nodes,
      groupCount: 4,
      balanceMasters: true,
      masterPriority: nodeId === 3 ? 10 : 8,
      ...own,
    };
    const child = fork(program, [JSON.stringify(options)], { execArgv: [] });
    running.set(nodeId, child);
    await once(child, 'message');
  };
  const kill = async (nodeId: number) => {
    const child = running.get(nodeId);
    running.delete(nodeId);
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  };
  closesLater(async () => {
    await Promise.all(NODE_IDS.map(kill));
    rmSync(folder, { recursive: true, force: true });
  });
  await Promise.all(NODE_IDS.map(start));
  return { start, kill, adminOf, propose: (bytes: number[]) => running.get(1)?.send(bytes) };
};

needs('chromium')(
  'says that a master is gone, that the quorum is, that its own node is, and that all is well again',
  async () => {
    const cluster = await startCluster();
    const page = await openConsole(cluster.adminOf(1));
    const status = page.getByRole('status');
    const members = page.getByRole('table', { name: 'Members' }).getByRole('row');
    await expectText(status, HEALTHY);
    await expectText(members, /^3master/);

    await cluster.kill(3);
    await expectText(status, 'The cluster is degraded: node 3 is down.');
    await expectText(status, 'gaios member remove 3');
    await expectText(members, /^3voter.*down$/);
    await expectText(members, /^[12]master/);
    await expectText(card(page, 'Events'), /Node [12] became master.*Node 3 is down/);
    await page.getByRole('img', { name: '1 of 3 links are up' }).waitFor();

    await cluster.kill(2);
    await expectText(status, 'No group has a quorum: nodes 2 and 3 are down, or node 1 is cut off.');
    await expectText(card(page, 'Groups'), 'not serving: 4');

    await cluster.kill(1);
    await expectText(status, 'Node 1, which serves this page, does not answer.');

    await Promise.all(NODE_IDS.map(cluster.start));
    await expectText(status, HEALTHY);

    cluster.propose([1, 2]);
    await expectText(status, 'The cluster is degraded: group 0 is stalled on node 2.');
    await expectText(status, /see the log of node 2.*Stop any deployment/);
    await expectText(members, /^2voter.*stalled$/);
    await expectText(card(page, 'Groups'), 'a member is stalled: 1');
  },
  TEST_MS,
);
