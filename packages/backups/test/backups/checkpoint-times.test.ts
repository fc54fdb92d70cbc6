import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Node, type NodeAddress } from '../../../node/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { List, MACHINE } from '@gaios/test-harness/list';
import { gaios } from '@gaios/test-harness/command';

const GROUP = 7;
let directory: string;
let running: Node | undefined;

const boot = async (nodes: readonly NodeAddress[], dataDir: string): Promise<Node> => {
  running = await Node.run({
    nodeId: 1,
    nodes,
    dataDir,
    synchronous: 'off',
    timeoutMs: 10_000,
    stateMachines: () => [new List()],
  });
  return running;
};

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'gaios-times-'));
});

afterEach(async () => {
  await running?.close();
  rmSync(directory, { recursive: true, force: true });
});

test('a backup is refused if a group is younger than the checkpoint of group 0', async () => {
  const nodes = await localAddresses([1]);
  const oldFolder = join(directory, 'old');
  const node = await boot(nodes, oldFolder);
  await node.checkpoint(0);
  await node.createGroup({ groupIdx: GROUP, members: [1], kind: '' });
  await node.propose(GROUP, new Uint8Array(1), MACHINE);
  await node.checkpoint(GROUP);
  const copy = join(directory, 'copy');
  const refused = await gaios(['checkpoint', 'export', oldFolder, '--to', copy]);
  expect(refused.err).toContain('CHECKPOINT_INCOMPLETE');
  await node.checkpoint(0);
  await node.close();
  expect(await gaios(['checkpoint', 'export', oldFolder, '--to', copy])).toMatchObject({ code: 0 });
  const out = join(directory, 'new');
  const named = nodes.map(({ nodeId, address }) => `${nodeId}=${address}`).join();
  const imported = await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    copy,
    '--node',
    named,
    '--out',
    out,
  ]);
  expect(imported).toMatchObject({ code: 0 });
  const after = await boot(nodes, join(out, 'node-1'));
  await after.readBarrier(0);
  expect((await after.propose(GROUP, new Uint8Array(1), MACHINE)).result).toBe(2);
}, 60_000);
