/** Empty nodes with fixed `nodes` whose destination is on a volume that is not mounted. The test has its own `fstab`. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { checkMounted } from '../../src/bootstrap/mounted.ts';

jest.unstable_mockModule('../../src/bootstrap/mounted.ts', () => ({
  checkMounted: (to: string) => checkMounted(to, { fstab }),
}));
const { newFolder } = await import('@gaios/test-harness/log-folders');
const { localAddresses } = await import('@gaios/test-harness/socket-nodes');
const { until } = await import('@gaios/test-harness/sockets');
const { Node } = await import('../../../node/src/index.ts');

let fstab: string;
const running: { close(): Promise<void> }[] = [];
const closeAll = () => Promise.all(running.splice(0).map((node) => node.close()));
afterEach(closeAll);

test('a node with a new disk waits for its peers, and joins them without the volume', async () => {
  const volume = newFolder();
  fstab = join(newFolder(), 'fstab');
  writeFileSync(fstab, `server:/backups ${volume} nfs defaults 0 0\n`);
  const nodes = await localAddresses([1, 2, 3]);
  const reasons: string[] = [];
  const folders = [newFolder(), newFolder(), newFolder()];
  const run = async (nodeId: number, more = {}) => {
    const node = await Node.run({
      nodeId,
      nodes,
      dataDir: folders[nodeId - 1],
      secret: 'the secret of this cluster',
      synchronous: 'off',
      tuning: { silentAfterMs: 1_000 },
      logger: { log: (_level, _message, facts) => void reasons.push(String(facts?.reason)) },
      ...more,
    });
    running.push(node);
    return node;
  };
  const before = await Promise.all([run(1), run(2), run(3)]);
  await until('all have the log', () => before.every((node) => node.status().groups[0].gid !== 0));
  await closeAll();

  const starting = run(3, { dataDir: newFolder(), backups: { to: join(volume, 'shop') } });
  const waits = until('the node says why it waits', () => reasons.join().includes('is not mounted'));
  await Promise.race([starting, waits]);
  const [first] = await Promise.all([run(1), run(2)]);
  const third = await starting;
  await until('the node has the log', () => third.status().groups[0].gid !== 0);
  expect(third.status().groups[0].gid).toBe(first.status().groups[0].gid);
  expect(reasons.join()).toContain('is not mounted');
}, 60_000);
