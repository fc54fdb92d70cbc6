/**
 * Random lives of groups (docs/membership.md, "Groups at run time"): they are created, destroyed and created again, and
 * their members change. Meanwhile logs are deleted up to checkpoints, and nodes crash, with or without their pending
 * writes, lose their disks, come back and are cut off.
 *
 * At no time has a disk forgotten what it promised in an incarnation of a group. At the end, the groups that run and that are
 * on disk are those of the directory. The members of a group have executed the same operations, none of them twice, and
 * all that were acknowledged.
 */

import { afterEach, expect, test } from '@jest/globals';
import { GaiosError, type Node } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { share } from '../../../../test/support/share.ts';
import { LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

const NODES = [1, 2, 3, 4];
const GROUPS = [1, 2, 3];
const STEPS = 150;
const CALL = { timeoutMs: 5_000 };

let cluster: TestCluster;
/** The latest machine of each node, group and life. */
let machines: Map<string, LogMachine>;
/** Acknowledged values, by group and life. */
let acknowledged: Map<string, string[]>;
/** The last promise that was seen, by disk, group and life. */
let promises: Map<string, number>;

afterEach(async () => {
  cluster.heal();
  await cluster.close();
});

/** Whether a call succeeds. A call to a process that was killed never ends, so this gives up after a while. */
const within = async (call: Promise<unknown>): Promise<boolean> => {
  const gone = new Promise<false>((resolve) => {
    cluster.clock.setTimer(8_000, () => resolve(false));
  });
  try {
    return await Promise.race([call.then(() => true), gone]);
  } catch (error) {
    if (error instanceof GaiosError) return false;
    throw error;
  }
};

const propose = async (node: Node, groupIdx: number, value: string): Promise<void> => {
  const life = node.showGroups().find((each) => each.groupIdx === groupIdx)?.life;
  if (node.status().groups.every((each) => each.groupIdx !== groupIdx)) return;
  if (!(await within(node.propose(groupIdx, text(value), LOG, CALL)))) return;
  const key = `${groupIdx}/${life}`;
  acknowledged.set(key, [...(acknowledged.get(key) ?? []), value]);
};

/**
 * Adds or removes a member. Three always stay, since one of them may lose its disk meanwhile. A disk that was removed
 * is not added again.
 */
const changeMember = async (node: Node, groupIdx: number, nodeId: number): Promise<void> => {
  const { members, version, formerDisks } = node.showMembership(groupIdx);
  const options = { ...CALL, version };
  const isMember = members.some((member) => member.nodeId === nodeId);
  const isFormer = formerDisks.includes(cluster.disk(nodeId).storageId);
  if (isMember && members.length > 3) await node.removeMember(groupIdx, nodeId, options);
  if (!isMember && !isFormer) await node.addMember(groupIdx, nodeId, cluster.addressOf(nodeId), options);
};

const isSettled = (): boolean => {
  const [first, ...others] = cluster.nodes.map((node) =>
    JSON.stringify(node.showGroups().map(({ groupIdx, gid, life, state }) => [groupIdx, gid, life, state])),
  );
  if (others.some((other) => other !== first)) return false;
  return cluster.nodes.every((node) =>
    node.showGroups().every(({ groupIdx, state, members, runsHere, version, life }) => {
      if (state === 'draining' || (state === 'live' && version === 0 && life > 0)) return false;
      const isMember = state === 'live' && members.some(({ nodeId }) => nodeId === node.nodeId);
      const { meta, records } = cluster.disk(node.nodeId).peek(groupIdx);
      const status = node.status().groups.find((each) => each.groupIdx === groupIdx);
      if (isMember) return runsHere && status?.state === 'running' && cluster.isRunning(status.leader);
      return !runsHere && meta === undefined && records.length === 0;
    }),
  );
};

/**
 * Whether the node can lose its disk without losing data for good: nothing is missing anywhere, and every group keeps a
 * quorum without that disk.
 */
const canLose = (nodeId: number): boolean => {
  if (!isSettled() || !cluster.hasConverged()) return false;
  const groups = cluster.nodes.flatMap((node) => node.status().groups);
  return groups.every(({ members }) => {
    const voters = members.filter(({ role }) => role !== 'learner').map((member) => member.nodeId);
    return voters.filter((id) => id !== nodeId).length * 2 > voters.length;
  });
};

const expectPromisesKept = (): void => {
  for (const node of cluster.nodes) {
    const disk = cluster.disk(node.nodeId);
    for (const { groupIdx, life, runsHere } of node.showGroups()) {
      if (!runsHere) continue;
      const key = `${disk.storageId}/${groupIdx}/${life}`;
      const promised = disk.peek(groupIdx).meta?.promised ?? 0;
      expect(promised).toBeGreaterThanOrEqual(promises.get(key) ?? 0);
      promises.set(key, promised);
    }
  }
};

const bootMissing = async (): Promise<void> => {
  for (const id of NODES) if (!cluster.isRunning(id)) await cluster.complete(cluster.boot(id));
};

test.each(share([1, 2, 3], [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]))('seed %d', async (seed) => {
  machines = new Map();
  acknowledged = new Map();
  promises = new Map();
  cluster = await TestCluster.start({
    seed,
    voters: NODES.length,
    groupCount: 2,
    node: { tuning: { ...tuning, checkpointEveryInstances: 5, cleanLagMax: 2 } },
    stateMachines: (groupIdx, nodeId, _, life) => {
      const machine = new LogMachine();
      machines.set(`${nodeId}/${groupIdx}/${life}`, machine);
      return [machine];
    },
  });
  // An empty disk begins with the initial groups, and has to learn that group 1 was destroyed.
  await cluster.complete(cluster.node(1).destroyGroup(1));
  const { random } = cluster;
  const calls: Promise<unknown>[] = [];
  for (let step = 0; step < STEPS; step++) {
    const node = random.pick(cluster.nodes);
    const groupIdx = random.pick(GROUPS);
    const deed = random.below(20);
    if (deed < 2) {
      const without = random.below(NODES.length + 1);
      const members = NODES.filter((id) => id !== without);
      calls.push(within(node.createGroup({ groupIdx, members, kind: 'k' }, CALL)));
    } else if (deed < 3) calls.push(within(node.destroyGroup(groupIdx, CALL)));
    else if (deed < 6) calls.push(within(changeMember(node, groupIdx, random.pick(NODES))));
    else if (deed < 12) {
      for (let n = 0; n < 8; n++) calls.push(propose(node, groupIdx, `v${step}.${n}`));
    } else if (deed < 15 && cluster.nodes.length > 3) {
      if (canLose(node.nodeId)) cluster.loseDisk(node.nodeId);
      else cluster.crash(node.nodeId, random.chance(0.5) ? 'lost' : 'kept');
    } else if (deed < 17) await bootMissing();
    else if (deed < 18) cluster.partition([[random.pick(NODES)]], { silent: random.chance(0.5) });
    else cluster.heal();
    await cluster.advance(random.chance(0.5) ? random.below(20) : random.below(1_500));
    expectPromisesKept();
  }
  cluster.heal();
  await bootMissing();
  await cluster.complete(Promise.all(calls));
  await cluster.until('the directory and what runs agree', isSettled);
  await cluster.waitForConvergence();
  for (const { groupIdx, life, state, members } of cluster.node(1).showGroups()) {
    if (state !== 'live' || groupIdx === 0) continue;
    const logs = members.map(({ nodeId }) => machines.get(`${nodeId}/${groupIdx}/${life}`)?.log ?? []);
    for (const log of logs) expect(log).toEqual(logs[0]);
    expect(new Set(logs[0]).size).toBe(logs[0]?.length);
    expect(logs[0]).toEqual(expect.arrayContaining(acknowledged.get(`${groupIdx}/${life}`) ?? []));
  }
});
