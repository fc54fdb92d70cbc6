/** An operation has no earlier agreed time than one that its caller has seen in another group, whatever the clocks show. */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { CLIENT_VERSION, encodeClientFrame } from '@gaios/proto/client';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

const YEAR_MS = 365 * 86_400_000;
/** The groups that the fast node 1 and the slow node 2 lead. */
const [FAST, SLOW] = [1, 2];

class Time extends StateMachine {
  static smId = 1;
  smId = 1;
  execute(_value, { nowMs }) {
    return nowMs;
  }
}

let cluster: TestCluster;
let offsets: Map<number, number>;
afterEach(() => cluster.close());

/** `heartbeatMs` delays the heartbeats of node 1, so that the others underestimate its clock. */
const start = async ({ offsetMs = 300, heartbeatMs = 150, slowMembers = [2] } = {}) => {
  offsets = new Map([
    [1, offsetMs],
    [2, -offsetMs],
  ]);
  cluster = new TestCluster({ stateMachines: () => [new Time()], node: { clients: { expose: [1] } } });
  const { clock, network } = cluster;
  const [viewOf, carry] = [clock.view.bind(clock), network.carry.bind(network)];
  network.carry = (transport, to, sent) => {
    const isLate = transport.self?.nodeId === 1 && decodePayload(sent.payload).message?.kind === 'Heartbeat';
    if (isLate && heartbeatMs > 0) clock.setTimer(heartbeatMs, () => carry(transport, to, sent));
    else carry(transport, to, sent);
  };
  const boot = (nodeId) => {
    const view = Object.assign(viewOf(), { wallMs: () => clock.wallMs() + (offsets.get(nodeId) ?? 0) });
    clock.view = () => view;
    return cluster.boot(nodeId).finally(() => (clock.view = viewOf));
  };
  await cluster.complete(Promise.all(cluster.nodeIds.map(boot)));
  await cluster.waitForLeaders();
  await cluster.complete(cluster.node(3).createGroup({ groupIdx: FAST, members: [1], kind: '' }));
  await cluster.complete(cluster.node(3).createGroup({ groupIdx: SLOW, members: slowMembers, kind: '' }));
  await cluster.advance(8_000);
  const leader = cluster.leaderOf(SLOW);
  if (leader.nodeId !== 2) await cluster.complete(leader.transferMaster(SLOW, 2));
};

const write = (caller, groupIdx) =>
  cluster.complete(caller.stateMachine(1, { groupIdx }).propose(new Uint8Array(1)));

const expectOrder = async (first, second = first) => {
  const seenMs = await write(first, FAST);
  expect(await write(second, SLOW)).toBeGreaterThanOrEqual(seenMs);
};

test('a node tells the leader what it has seen', async () => {
  await start({ slowMembers: [1, 2, 3] });
  const propose = async (groupIdx) =>
    (await cluster.complete(cluster.node(1).propose(groupIdx, new Uint8Array(1), 1))).result;
  const seenMs = await propose(FAST);
  expect(await propose(SLOW)).toBeGreaterThanOrEqual(seenMs);
});

test('a node learns the time from the answer to a forwarded call, and passes it on with the next', async () => {
  await start();
  await expectOrder(cluster.node(3));
});

test('a client carries the time from one node to another', async () => {
  await start();
  const client = await cluster.connect();
  // Each call then goes straight to the node that runs its group.
  for (const groupIdx of [FAST, SLOW, FAST, SLOW]) await write(client, groupIdx);
  await cluster.advance(2_000);
  await expectOrder(client);
  await cluster.complete(client.close());
});

test('a caller that carries no time has the order, too, while heartbeats are as quick as its calls', async () => {
  await start({ offsetMs: 450, heartbeatMs: 0 });
  await expectOrder(cluster.node(1), cluster.node(2));
});

test('the time of a group goes on after it has been raised', async () => {
  await start();
  await write(cluster.node(3), FAST);
  const raisedMs = await write(cluster.node(3), SLOW);
  await cluster.advance(50);
  expect(await write(cluster.node(2), SLOW)).toBeGreaterThanOrEqual(raisedMs + 44);
});

test.each([
  [500, 500],
  [1_500, 0],
  [YEAR_MS, 0],
  [Infinity, 0],
  [Number.NaN, 0],
])('a client that claims a time %d ms ahead moves the agreed time by %d ms', async (aheadMs, movedMs) => {
  await start({ offsetMs: 0 });
  const { clientNetwork, clock } = cluster;
  const socket = clientNetwork.opener('stranger')(clientNetwork.urlOf(2), { received() {}, closed() {} });
  socket.send(encodeClientFrame({ hello: { versionMin: CLIENT_VERSION, versionMax: CLIENT_VERSION } }));
  await cluster.advance(100);
  socket.send(encodeClientFrame({ ping: true, seenMs: clock.wallMs() + aheadMs }));
  await cluster.advance(10);
  expect(Math.abs((await write(cluster.node(2), SLOW)) - clock.wallMs() - movedMs)).toBeLessThan(50);
  socket.close();
});

test('a group whose time is far ahead does not take the others with it', async () => {
  await start({ offsetMs: 0 });
  const errorMs = async (groupIdx) => (await write(cluster.node(3), groupIdx)) - cluster.clock.wallMs();
  // Node 1 is the only voter of its group, so no other clock checks its stamps.
  offsets.set(1, YEAR_MS);
  await cluster.advance(1_000);
  expect(await errorMs(FAST)).toBeGreaterThan(YEAR_MS / 2);
  expect(Math.abs(await errorMs(SLOW))).toBeLessThan(50);
  expect(Math.abs(await errorMs(0))).toBeLessThan(50);
});
