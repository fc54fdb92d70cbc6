/** Nodes of one user on loopback need no secret. */

import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { directory } from '@gaios/test-harness/temporary-folder';
import { freePorts } from '../../../test/support/ports.ts';
import { eventually } from './support.ts';
import { Node } from '../../node/src/index.ts';

afterEach(closeAll);

const run = async (nodeId, ports, folder) => {
  const nodes = ports.map((port, at) => ({ nodeId: at + 1, address: `127.0.0.1:${port}` }));
  const options = { nodeId, nodes, dataDir: join(directory, folder), synchronous: 'off' };
  const node = await Node.run({ ...options, logger: { log() {} } });
  closesLater(() => node.close());
  return node;
};

test('an empty node of another cluster does not join, even at the address of a member', async () => {
  const port = await freePorts(5);
  const ours = await Promise.all([1, 2, 3].map((id) => run(id, [port, port + 1, port + 2], `b${id}`)));
  await ours[0].readBarrier(0);
  await ours[2].close();
  const stranger = await run(3, [port + 3, port + 4, port + 2], 'c3');
  await eventually(() => ours.slice(0, 2).every((node) => node.status().peers.at(-1).state === 'refused'));
  expect(stranger.status().groups[0].gid).toBe(0);
});
