/** Deployments that fork or stall a cluster of classes, and do no harm under releases. */

import { packRelease } from '../../packages/typed/releases/src/internal.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { afterEach, expect, test } from '@jest/globals';

const releaseOf = (body: string): Uint8Array =>
  packRelease({
    code: `exports.Shop = class Shop extends require('gaios').StrictMachine { static smId = 1; ${body} };`,
  });

let cluster: TestCluster;
afterEach(() => cluster.close());

const groups = () => cluster.nodes.map((node) => node.status().groups[0]);

test('a rule that is edited in place right after a checkpoint takes effect at one entry on all nodes', async () => {
  const wallet = (fee: number): Uint8Array =>
    releaseOf(`state = { cents: 1000 }; pay = this.command(() => (this.state.cents -= 10 + ${fee}));`);
  cluster = await TestCluster.start({ machines: wallet(0) });
  const pay = (nodeId: number): Promise<number> => cluster.complete(cluster.node(nodeId).machine(1).pay());
  const balances = [await pay(1)];
  await cluster.complete(cluster.node(1).checkpoint(0));
  for (const nodeId of [1, 2]) {
    await cluster.deploy(wallet(30), { nodeIds: [nodeId] });
    await cluster.advance(10_000);
    balances.push(await pay(nodeId));
  }
  await cluster.deploy(wallet(30), { nodeIds: [3] });
  await cluster.waitForRelease();
  for (const nodeId of cluster.nodeIds) balances.push(await pay(nodeId));
  await cluster.advance(20_000);
  expect(balances).toEqual([990, 980, 970, 930, 890, 850]);
  expect(groups().map(({ state, forks }) => [state, forks])).toEqual(
    cluster.nodeIds.map(() => ['running', undefined]),
  );
});

test.each([4, 6])('a command between the trial and the switch stalls nothing (seed %i)', async (seed) => {
  const before = releaseOf(`
    state = { held: 0, sold: 0 };
    hold = this.command(() => void this.state.held++);
    buy = this.command(() => (this.state.held--, ++this.state.sold));`);
  const after = releaseOf(`
    static migrations = {
      holds: ({ held, sold }) => {
        if (held > 0) throw new Error('a hold is open');
        return { holds: [], sold };
      },
    };
    state = { holds: [], sold: 0 };
    hold = this.command((at) => void this.state.holds.push(at.nowMs));
    buy = this.command(() => (this.state.holds.pop(), ++this.state.sold));`);
  cluster = await TestCluster.start({
    seed,
    machines: before,
    diskMs: [1, 3],
    clients: {},
    node: { development: false },
  });
  const seats = (await cluster.complete(cluster.connect())).machine(1);
  await cluster.waitForRelease();
  const sold: number[] = [];
  let isOver = false;
  const load = (async () => {
    // oxlint-disable-next-line no-unmodified-loop-condition -- the test ends it
    while (!isOver) sold.push(await seats.hold().then(() => seats.buy()));
  })();
  for (const nodeId of cluster.nodeIds) {
    await cluster.deploy(after, { nodeIds: [nodeId] });
    await cluster.advance(700);
  }
  await cluster.advance(3_000);
  isOver = true;
  await cluster.complete(load);
  await cluster.waitForRelease(600_000);
  expect(sold).toEqual(sold.map((_, at) => at + 1));
  expect(await cluster.complete(seats.hold().then(() => seats.buy()))).toBe(sold.length + 1);
  expect(groups().map(({ state, machines }) => [state, machines[0].version])).toEqual(
    cluster.nodeIds.map(() => ['running', 2]),
  );
});
