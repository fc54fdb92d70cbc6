import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, expect, test } from '@jest/globals';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';
import { clusterHealth } from '../../src/health/cluster.ts';

afterEach(closeAll);

test('the console and `gaios status` agree that a cluster with a full disk is not healthy', async () => {
  const { blocks, bsize } = statfsSync(tmpdir());
  const node = await runAlone({ tuning: { diskReserveBytes: blocks * bsize } });
  await until('a leader', () => node.status().disk?.level === 'full' && node.readiness().ready);
  const { health } = await (await fetch(`http://${node.adminAddress}/console/overview`)).json();
  expect(clusterHealth([node.status()]).problems).toEqual(['the disk of node 1 is nearly full']);
  expect(health).toMatchObject({
    level: 'unavailable',
    sentence: 'Group 0 refuses commands, because the disk is full on node 1.',
  });
});
