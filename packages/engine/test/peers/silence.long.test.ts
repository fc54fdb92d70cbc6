/**
 * Machines whose promises do not settle. The node reports them, waits for them, and does not call them a second time.
 */

import { afterEach, expect, test } from '@jest/globals';
import type { ExecuteContext, Node, NodeEvents } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';
import { helpersOf } from '../cluster-helpers.ts';

let cluster: TestCluster;
const { leader } = helpersOf(() => cluster);
afterEach(() => cluster.close());

/** Executes an operation only when the promise of `wait` has resolved. */
class Waiting extends Counter {
  wait: (() => Promise<unknown>) | undefined;
  /** What queries wait for. */
  answers: Promise<unknown> | undefined;
  begun = 0;

  override execute(value: Uint8Array, context: ExecuteContext): number | Promise<number> {
    this.begun++;
    return this.wait === undefined
      ? super.execute(value, context)
      : this.wait().then(() => super.execute(value, context));
  }

  override query(query: unknown): unknown {
    return this.answers === undefined ? super.query(query) : this.answers.then(() => super.query(query));
  }

  /** Makes operations wait until the returned function is called. */
  close(): () => void {
    const { latch, open } = makeLatch();
    this.wait = () => latch;
    return open;
  }

  /** The same for queries. */
  closeQueries(): () => void {
    const { latch, open } = makeLatch();
    this.answers = latch;
    return open;
  }
}

const makeLatch = (): { readonly latch: Promise<void>; readonly open: () => void } => {
  let open = (): void => {};
  const latch = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { latch, open };
};

/** Starts a cluster. Returns its leader, the leader's machine, and the events about that machine. */
const start = async (voters: number) => {
  const machines = new Map<number, Waiting>();
  cluster = await TestCluster.start({
    voters,
    stateMachines: (_groupIdx, nodeId) => {
      const machine = new Waiting();
      machines.set(nodeId, machine);
      return [machine];
    },
  });
  const node = leader();
  const stalls: NodeEvents['stalled'][0][] = [];
  const resumed: unknown[] = [];
  node.on('stalled', (event) => stalls.push(event));
  node.on('resumed', (event) => resumed.push(event));
  return { node, machine: machines.get(node.nodeId) as Waiting, stalls, resumed };
};

const add = (node: Node, value: string, options = {}): Promise<unknown> =>
  node.propose(0, text(value), COUNTER, options);

test('an operation that does not settle stalls its group until it does, and is executed once', async () => {
  const { node, machine, stalls, resumed } = await start(3);
  const open = machine.close();
  const call = add(node, 'slow', { timeoutMs: 600_000 });
  call.catch(() => undefined);
  await cluster.advance(9_000);
  expect([stalls.length, node.readiness().ready]).toEqual([0, true]);
  await cluster.until('another node to lead', () => ![undefined, node].includes(cluster.leaderOf(0)));
  expect(stalls).toMatchObject([{ groupIdx: 0, smId: COUNTER, attempt: 1, error: { code: 'TIMEOUT' } }]);
  const reason = `state machine ${COUNTER} cannot execute instance ${stalls[0]?.instanceId} (attempt 1): its promise has not settled for 10 s`;
  expect(node.status().groups[0]).toMatchObject({ state: 'stalled', reason });
  expect(node.readiness()).toMatchObject({ ready: false, reasons: [{ code: 'GROUP_NOT_RUNNING' }] });
  await expect(cluster.complete(node.read(0, COUNTER, 'count'))).rejects.toMatchObject({
    code: 'GROUP_STALLED',
  });
  await cluster.complete(add(leader(), 'other'));
  // The events become rare, and contain the time that has passed.
  await cluster.advance(60_000);
  expect(stalls.map(({ error }) => (error as Error).message.split(' for ')[1])).toEqual([
    '10 s',
    '20 s',
    '40 s',
  ]);
  expect(machine.begun).toBe(1);
  open();
  await cluster.complete(call);
  await cluster.waitForConvergence();
  expect([resumed.length, machine.log]).toEqual([1, ['slow', 'other']]);
  expect(node.status().groups[0]).toMatchObject({ state: 'running' });
  expect(node.readiness().ready).toBe(true);
});

test('a query that does not settle stalls its group until it does, since nothing may be executed meanwhile', async () => {
  const { node, machine, stalls, resumed } = await start(3);
  const answer = machine.closeQueries();
  const read = node.read(0, COUNTER, 'count', { timeoutMs: 1_000 });
  await expect(cluster.complete(read)).rejects.toMatchObject({ code: 'TIMEOUT' });
  machine.answers = undefined;
  const call = add(node, 'waits', { timeoutMs: 600_000 });
  call.catch(() => undefined);
  await cluster.until('another node to lead', () => ![undefined, node].includes(cluster.leaderOf(0)));
  expect(stalls).toMatchObject([{ groupIdx: 0, smId: COUNTER, attempt: 1, error: { code: 'TIMEOUT' } }]);
  const reason = `state machine ${COUNTER} cannot execute instance ${stalls[0]?.instanceId} (attempt 1): the promise of a query has not settled for 10 s`;
  expect(node.status().groups[0]).toMatchObject({ state: 'stalled', reason });
  expect(node.readiness()).toMatchObject({ ready: false, reasons: [{ code: 'GROUP_NOT_RUNNING' }] });
  await cluster.complete(add(leader(), 'other'));
  // Local reads are answered, since the state does not change.
  const looked = node.read(0, COUNTER, 'count', { consistency: 'local' });
  expect(await cluster.complete(looked)).toMatchObject({ result: 0 });
  answer();
  await cluster.complete(call);
  await cluster.waitForConvergence();
  expect([stalls.length, resumed.length, machine.log]).toEqual([1, 1, ['waits', 'other']]);
  expect(node.status().groups[0]).toMatchObject({ state: 'running' });
});

test('a query that settles late ends the stall at once, even if no operation waited for it', async () => {
  const { node, machine } = await start(1);
  const answer = machine.closeQueries();
  const read = node.read(0, COUNTER, 'count', { timeoutMs: 600_000 });
  await cluster.until('the group to stall', () => node.status().groups[0]?.state === 'stalled');
  answer();
  await cluster.complete(read);
  expect(node.status().groups[0]).toMatchObject({ state: 'running' });
});

test('operations that settle one after the other are no stall, however long that goes on', async () => {
  const { node, machine, stalls } = await start(1);
  for (let calls = 0; calls < 30; calls++) {
    const open = machine.close();
    const call = add(node, 'slow');
    await cluster.advance(1_500);
    open();
    await cluster.complete(call);
  }
  expect(stalls).toEqual([]);
});

test('an operation that waits for its own group is reported as that, with the same message at each attempt', async () => {
  const { node, machine, stalls } = await start(1);
  machine.wait = () => add(node, 'inner', { timeoutMs: 1_000 });
  add(node, 'outer').catch(() => undefined);
  await cluster.until('some attempts', () => stalls.length > 8);
  const told = stalls.slice(2).map(({ error }) => (error as Error).message);
  expect(new Set(told)).toEqual(new Set(['it is waiting for a call to its own group, which is a deadlock']));
});
