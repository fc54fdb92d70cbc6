/**
 * Runs 1,000 groups on virtual time, on as many nodes as each argument says (default: 3, 10 and 30), and prints what
 * each size costs. The groups are created where the planner wants them, since moving them all takes minutes.
 * It runs on the built code. `GROUP_COUNT` sets another number of groups.
 */

import { TestCluster } from '../../../typed/testkit/dist/cluster.js';
import { planRebalance } from '../../dist/placement/plan.js';

const GROUPS = Number(process.env.GROUP_COUNT ?? 1_000);
const LIMIT_MS = 600_000;
const options = { timeoutMs: LIMIT_MS };

const start = async (size) => {
  const node = { tuning: { heartbeatIntervalMs: 500, electionTimeoutMs: 5_000 } };
  const cluster = new TestCluster({ learners: size - 3, node });
  await cluster.startAll();
  const first = { kind: '', voters: [1, 2, 3], learners: [], master: 1, usesMaster: true, isJoint: false };
  const groups = Array.from({ length: GROUPS }, (_, at) => ({ groupIdx: at + 1, ...first }));
  const plan = planRebalance({ nodes: cluster.nodeIds.map((nodeId) => ({ nodeId })), groups }, 3);
  const create = async ({ groupIdx, to: { voters, master } }) => {
    await cluster.node(1).createGroup({ groupIdx, members: voters, kind: '' }, options);
    await sleep(cluster, 1_000);
    await cluster.node(master).waitFor({ groupIdx, master: true }, options);
    const elected = cluster.node(master).getMaster(groupIdx);
    if (elected !== master) await cluster.node(elected).transferMaster(groupIdx, master, options);
  };
  await cluster.complete(cluster.node(1).readBarrier(0, options), LIMIT_MS);
  await cluster.complete(Promise.all(plan.map(create)), LIMIT_MS);
  await cluster.advance(300);
  return { cluster, plan };
};

const sleep = (cluster, ms) => new Promise((resolve) => void cluster.clock.setTimer(ms, resolve));

/** The payloads and commits of the busiest node, heartbeats included, while each group gets one proposal. */
const measure = async ({ cluster, plan }) => {
  const payloads = cluster.nodeIds.map(() => 0);
  const before = cluster.nodeIds.map((nodeId) => cluster.disk(nodeId).commits);
  cluster.network.filter = ({ from }) => ++payloads[from - 1] > 0;
  const proposed = plan.map(async ({ groupIdx, to }) => {
    await sleep(cluster, groupIdx);
    return cluster.node(to.master).propose(groupIdx, Uint8Array.of(1), 0);
  });
  await cluster.complete(Promise.all(proposed));
  const commits = cluster.nodeIds.map((nodeId, at) => cluster.disk(nodeId).commits - before[at]);
  const running = cluster.nodes.map((node) => node.status().groups.length);
  return { payloads: Math.max(...payloads), commits: Math.max(...commits), running };
};

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [3, 10, 30];
for (const size of sizes) process.stdout.write(`${JSON.stringify(await measure(await start(size)))}\n`);
