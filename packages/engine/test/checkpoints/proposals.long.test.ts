/**
 * Proposals whose result is lost, because a checkpoint or the machine's own state already contains them. They must end,
 * and tell the caller.
 */

import { afterEach, describe, expect, test } from '@jest/globals';
import { StateMachine, type ExecuteContext } from '../../../node/src/index.ts';
import { CheckpointCluster, LOG } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';

let world: CheckpointCluster;

afterEach(async () => {
  await world.close();
});

/** The others hear node 3, but it hears nothing: its proposals are executed, and it does not know. */
const deafen = async (): Promise<void> => {
  await world.propose(1, 5);
  await world.cluster.waitForConvergence();
  expect(world.cluster.leaderOf(0)?.nodeId).not.toBe(3);
  for (const from of [1, 2]) world.cluster.network.block(from, 3);
};

const isExecuted = (nodeId: number, value: string): boolean => world.machine(nodeId).log.includes(value);

describe('a proposal that was executed while its node heard nothing, and is in the checkpoint that the node installs', () => {
  test('ends as executed with its result lost; with a request id it returns its result, also when repeated', async () => {
    let version = 0;
    world = await CheckpointCluster.start({
      onMasterChange: (_nodeId, _groupIdx, _node, now) => {
        version = now;
      },
    });
    await deafen();
    const { cluster } = world;
    const requestId = { clientId: 'a client', number: 1 };
    const options = { timeoutMs: 60_000 };
    const plain = cluster.node(3).propose(0, text('plain'), LOG, options);
    const named = cluster.node(3).propose(0, text('named'), LOG, { ...options, requestId });
    const fenced = cluster.node(3).propose(0, text('fenced'), LOG, { ...options, ifMasterVersion: version });
    const reused = cluster.node(3).propose(0, text('reused'), 0, { ...options, requestId });
    const ends = Promise.allSettled([plain, named, fenced, reused]);
    await cluster.until('both to be executed', () => isExecuted(1, 'plain') && isExecuted(1, 'named'));
    expect(isExecuted(3, 'plain')).toBe(false);
    const at = cluster.node(1).getNowInstanceId(0);
    await world.propose(1, 60);
    await world.cleaned([1, 2], at);
    cluster.heal();
    const [plainEnd, namedEnd, fencedEnd, reusedEnd] = await cluster.complete(ends);
    expect(world.said(3, 'checkpointInstalled').length).toBeGreaterThan(0);
    expect(plainEnd).toMatchObject({
      status: 'rejected',
      reason: { code: 'RESULT_LOST', outcome: 'executed' },
    });
    const result = world.machine(1).log.indexOf('named') + 1;
    expect(namedEnd).toMatchObject({ status: 'fulfilled', value: { result } });
    // Only the proposal's own instance would tell whether its condition held.
    expect(fencedEnd).toMatchObject({
      status: 'rejected',
      reason: { code: 'OUTCOME_UNKNOWN', outcome: 'unknown' },
    });
    expect(reusedEnd).toMatchObject({
      status: 'rejected',
      reason: { code: 'REQUEST_ID_REUSED', outcome: 'not-executed' },
    });
    const again = (nodeId: number): Promise<unknown> =>
      cluster.complete(cluster.node(nodeId).propose(0, text('named'), LOG, { requestId }));
    await expect(again(3)).resolves.toMatchObject({ result });
    await cluster.restart(3);
    await expect(again(3)).resolves.toMatchObject({ result });
    await world.expectEqual();
    expect(world.machine(3).log.filter((each) => each === 'named')).toHaveLength(1);
    expect(world.machine(3).log.filter((each) => each === 'plain')).toHaveLength(1);
  });
});

/** Writes its state and the instance to its own disk in one step, so that a start executes nothing again. */
class Durable extends StateMachine<number> {
  readonly smId = LOG;
  readonly kept: { instanceId: number; log: string[] };
  readonly log: string[];

  constructor(kept: { instanceId: number; log: string[] }) {
    super();
    this.kept = kept;
    this.log = kept.log;
  }

  execute(value: Uint8Array, { instanceId }: ExecuteContext): number {
    this.kept.instanceId = instanceId;
    return this.log.push(untext(value));
  }

  override getCheckpointInstanceId(): number {
    return this.kept.instanceId;
  }
}

test('a request repeated after a restart of a machine with its own disk rejects with RESULT_LOST, and is executed only once', async () => {
  const disks = new Map<number, { instanceId: number; log: string[] }>();
  world = await CheckpointCluster.start({}, (nodeId) => {
    const disk = disks.get(nodeId) ?? { instanceId: 0, log: [] };
    disks.set(nodeId, disk);
    return new Durable(disk);
  });
  const { cluster } = world;
  const requestId = { clientId: 'a client', number: 7 };
  const ask = (nodeId: number): Promise<unknown> =>
    cluster.complete(cluster.node(nodeId).propose(0, text('once'), LOG, { requestId }));
  await expect(ask(1)).resolves.toMatchObject({ result: 1 });
  await world.propose(1, 3);
  await cluster.waitForConvergence();
  await cluster.restart(3);
  await expect(ask(3)).rejects.toMatchObject({ code: 'RESULT_LOST', outcome: 'executed' });
  const outcome = await cluster.complete(cluster.node(3).outcome(0, requestId));
  expect(outcome).toMatchObject({ state: 'executed', isLost: true });
  // Node 2 executed it in its present process, and still has the result.
  await expect(ask(2)).resolves.toMatchObject({ result: 1 });
  await cluster.waitForConvergence();
  for (const nodeId of [1, 2, 3]) {
    expect(disks.get(nodeId)?.log.filter((each) => each === 'once')).toHaveLength(1);
  }
});
