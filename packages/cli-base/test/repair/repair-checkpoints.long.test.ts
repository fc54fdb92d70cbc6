/**
 * Nodes before and after an offline repair of logs that begin behind checkpoints. Real nodes with sockets and folders,
 * in this process.
 */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Node } from 'gaios';
import { NodeAndMachine, SocketNodes } from '@gaios/test-harness/socket-nodes';
import { List, MACHINE } from '@gaios/test-harness/list';
import { repairFolders } from '@gaios/test-harness/command';

const LONG_MS = 120_000;

type Running = NodeAndMachine<List>;

let nodes: SocketNodes<Running>;
let installed: number[];

const folderOf = (nodeId: number): string => nodes.folder(`${nodeId}`);

const boot = async (nodeId: number): Promise<Node> => {
  const machine = new List();
  const node = await Node.run({
    nodeId,
    nodes: nodes.addresses,
    dataDir: folderOf(nodeId),
    synchronous: 'off',
    timeoutMs: 30_000,
    // No automatic checkpoints, so that node 2 can only get one from before the repair.
    tuning: { checkpointEveryInstances: 0, holdLogCount: 0, cleanSettleMs: 0, electionTimeoutMs: 5_000 },
    stateMachines: () => [machine],
  });
  node.on('checkpointInstalled', () => void installed.push(nodeId));
  nodes.running.set(`${nodeId}`, new NodeAndMachine(node, machine));
  return node;
};

const of = (nodeId: number): Running => nodes.of(`${nodeId}`);
const stop = (nodeId: number): Promise<void> => nodes.stop(`${nodeId}`);
const until = (what: string, condition: () => boolean): Promise<void> => nodes.until(what, condition);

beforeEach(async () => {
  nodes = await SocketNodes.make<Running>('repair-checkpoints', [1, 2, 3, 4, 5]);
  installed = [];
});

afterEach(() => nodes.end(), LONG_MS);

test(
  'a node whose log ended too early votes in the new era, and gets a checkpoint from the old era',
  async () => {
    await Promise.all([1, 2, 3, 4, 5].map(boot));
    const written: string[] = [];
    const write = async (nodeId: number, count: number): Promise<void> => {
      for (let at = 0; at < count; at++) {
        const value = `v${written.length}`;
        await of(nodeId).node.propose(0, new TextEncoder().encode(value), MACHINE);
        written.push(value);
      }
    };
    await write(1, 5);
    await stop(2);
    await write(1, 20);
    const made = await of(1).node.checkpoint(0);
    await until('the log to be truncated', () => of(1).node.getMinChosenInstanceId(0) > made.instanceId);
    await write(1, 3);
    await Promise.all([1, 3, 4, 5].map(stop));

    const plan = await repairFolders([1, 2].map(folderOf));
    expect(plan).toContain(`its log will begin at instance ${made.instanceId + 1}`);

    await Promise.all([1, 2].map(boot));
    await until('node 2 to have installed a checkpoint', () => installed.includes(2));
    // Each of these needs the votes of both.
    await write(2, 3);
    await write(1, 3);
    await until('both to have executed everything', () =>
      [1, 2].every((id) => of(id).machine.items.length === written.length),
    );
    for (const nodeId of [1, 2]) expect(of(nodeId).machine.items).toEqual(written);
    await stop(2);
    await boot(2);
    await until(
      'node 2 to have executed everything again',
      () => of(2).machine.items.length === written.length,
    );
    expect(of(2).machine.items).toEqual(written);
  },
  LONG_MS,
);
