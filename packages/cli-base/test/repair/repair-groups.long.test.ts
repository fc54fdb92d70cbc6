/**
 * Groups that were created at run time, after an offline repair. Real nodes with sockets and folders, in this process.
 */

import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Node, type NodeAddress } from 'gaios';
import { planRepair } from '@gaios/operations/internal';
import { SocketNodes } from '@gaios/test-harness/socket-nodes';
import { applyRepair } from '../../src/repair/apply.ts';
import { withSurvivors } from '../../src/repair/survey.ts';
import { List, MACHINE } from '@gaios/test-harness/list';

const LONG_MS = 120_000;
const GROUP = 7;

let nodes: SocketNodes<Node>;

const folderOf = (nodeId: number): string => nodes.folder(`${nodeId}`);
const voters = (count: number): NodeAddress[] => nodes.addresses.slice(0, count);

const boot = async (nodeId: number, members: readonly NodeAddress[]): Promise<Node> => {
  const node = await Node.run({
    nodeId,
    nodes: members,
    dataDir: folderOf(nodeId),
    synchronous: 'off',
    // A long timeout, so that no leader changes because the machine is busy.
    tuning: { electionTimeoutMs: 5_000, holdLogCount: 0, cleanSettleMs: 0 },
    timeoutMs: 30_000,
    stateMachines: () => [new List()],
  });
  nodes.running.set(`${nodeId}`, node);
  return node;
};

const stop = (nodeId: number): Promise<void> => nodes.stop(`${nodeId}`);

/** Repairs the cluster with only this node, and starts it. Resolves when the directory has the new members. */
const repaired = async (nodeId: number, members: readonly NodeAddress[]): Promise<Node> => {
  const folders = [folderOf(nodeId)];
  const { hash } = withSurvivors(folders, planRepair);
  await applyRepair(folders, hash);
  const node = await boot(nodeId, members);
  const group = () => node.showGroups().find(({ groupIdx }) => groupIdx === GROUP);
  await nodes.until('the directory to have the remaining member', () => group()?.members.length === 1);
  return node;
};

beforeEach(async () => {
  nodes = await SocketNodes.make<Node>('repair', [1, 2, 3, 4]);
});

afterEach(() => nodes.end(), LONG_MS);

test(
  'the directory learns the members of a repaired group, which can then grow, and be destroyed and created again',
  async () => {
    const three = voters(3);
    const [first] = await Promise.all(three.map(({ nodeId }) => boot(nodeId, three)));
    if (first === undefined) throw new Error('no node is running');
    const { gid } = await first.createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: 'count' });
    await first.propose(GROUP, new Uint8Array(1), MACHINE);
    await Promise.all([1, 2, 3].map(stop));
    const left = await repaired(1, three);
    const group = () => left.showGroups().find(({ groupIdx }) => groupIdx === GROUP);
    expect(group()?.gid).not.toBe(gid);
    expect(group()?.gid).toBe(left.showMembership(GROUP).gid);
    // The directory is told once: nothing else is proposed between these two.
    const { instanceId } = await left.propose(0, new Uint8Array(0), 0);
    expect((await left.propose(0, new Uint8Array(0), 0)).instanceId).toBe(instanceId + 1);

    const address = nodes.addresses[3]?.address ?? '';
    const joins = boot(4, [...voters(1), { nodeId: 4, address, role: 'learner' }]);
    await left.addMember(0, 4, address);
    const { version } = await left.addMember(GROUP, 4, address);
    const joined = await joins;
    const joinedGroup = () => joined.status().groups.find(({ groupIdx }) => groupIdx === GROUP);
    await nodes.until('node 4 to have joined', () => (joinedGroup()?.executedUpTo ?? 0) >= version);
    expect((await joined.propose(GROUP, new Uint8Array(1), MACHINE)).result).toBe(2);

    await left.destroyGroup(GROUP);
    await joined.createGroup({ groupIdx: GROUP, members: [1, 4], kind: 'count' });
    expect((await joined.propose(GROUP, new Uint8Array(1), MACHINE)).result).toBe(1);
  },
  LONG_MS,
);

test(
  'a repaired group survives even if its last member had learned it from a checkpoint',
  async () => {
    const three = voters(3);
    const [first] = await Promise.all(three.map(({ nodeId }) => boot(nodeId, three)));
    if (first === undefined) throw new Error('no node is running');
    await first.createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: 'count' });
    await stop(3);
    rmSync(folderOf(3), { recursive: true });
    for (let at = 0; at < 10; at++) await first.propose(GROUP, new Uint8Array(1), MACHINE);
    const { instanceId } = await first.checkpoint(GROUP);
    const isCut = () => first.getMinChosenInstanceId(GROUP) > instanceId;
    await nodes.until('the log to be truncated', isCut);
    const third = await boot(3, three);
    const runs = () => third.status().groups.filter(({ state }) => state === 'running').length === 2;
    await nodes.until('node 3 to vote again', runs);
    await third.propose(GROUP, new Uint8Array(1), MACHINE);
    await Promise.all([1, 2, 3].map(stop));

    const left = await repaired(3, three);
    expect((await left.propose(GROUP, new Uint8Array(1), MACHINE)).result).toBe(12);
  },
  LONG_MS,
);
