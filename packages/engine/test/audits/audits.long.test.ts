/** A replica that differs stops serving, and installs the state of the others. Also, `confirm`. */

import { createHash } from 'node:crypto';
import { getEventListeners } from 'node:events';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { CHECKPOINT_SM_ID } from '@gaios/sm-base';
import type { ExecuteContext, GaiosError } from '../../../node/src/index.ts';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { Proposals } from '../../src/requests/proposals.ts';
import { Counter, text } from '@gaios/test-harness/machines';

const INTERVAL = 10;
const COMPARE_MS = 50;
const MINUTE_MS = 60_000;

/** Its results and state are the same on all nodes, until a test spoils them. */
class Audited extends LogMachine {
  spoilsResult: (value: string) => boolean = () => false;

  override execute(value: Uint8Array, context: ExecuteContext): number {
    const length = super.execute(value, context);
    return this.spoilsResult(this.log.at(-1) ?? '') ? length + 1 : length;
  }
}

class Hashed extends LogMachine {
  override stateHash(): Uint8Array {
    return createHash('sha256').update(this.log.join('\n')).digest();
  }
}

let world: CheckpointCluster;

afterEach(async () => {
  jest.restoreAllMocks();
  await world.close();
});

const start = (
  make: (nodeId: number) => LogMachine,
  more: Readonly<Record<string, number>> = {},
): Promise<CheckpointCluster> =>
  CheckpointCluster.start({ node: { tuning: { compareIntervalMs: COMPARE_MS, ...more } } }, make);

const differences = (nodeId: number): readonly unknown[] => world.said(nodeId, 'auditDivergence');

const spoil = (nodeId: number, groupIdx = 0): void =>
  void world.machine(nodeId, groupIdx).log.push('nobody proposed this');

const rebuilt = (nodeId: number): Promise<void> =>
  world.cluster.until(`node ${nodeId} to have the state of the others`, () => {
    const [group] = world.cluster.node(nodeId).status().groups;
    return world.said(nodeId, 'checkpointInstalled').length > 0 && group?.state === 'running';
  });

describe('replicas that executed the same', () => {
  test('report no difference, even after restarts, a lost disk and checkpoints', async () => {
    world = await start(() => new Hashed());
    await world.propose(1, 25);
    await world.cluster.restart(2);
    world.watch(world.cluster.node(2));
    await world.propose(2, 25);
    world.cluster.loseDisk(3);
    const node = await world.boot(3);
    await world.cluster.until('node 3 to run', () => node.status().groups[0]?.state === 'running');
    await world.cluster.advance(5);
    await world.propose(3, 25);
    await world.expectEqual();
    for (const nodeId of [1, 2, 3])
      expect([differences(nodeId), world.said(nodeId, 'stalled')]).toEqual([[], []]);
  });
});

describe('a replica that differs', () => {
  test('in its state refuses reads of every level until it has the state of the others', async () => {
    // No checkpoint is made before one is requested.
    world = await start(() => new Hashed(), { checkpointEveryInstances: 0 });
    await world.propose(1, 1);
    await world.cluster.waitForConvergence();
    world.machine(3).log[0] = 'nobody proposed this';
    const node = world.cluster.node(3);
    world.cluster.partition([[1, 2], [3]]);
    await world.propose(1, INTERVAL);
    await world.cluster.advance(100);
    world.cluster.heal();
    await world.cluster.until('node 3 to know', () => world.said(3, 'stalled').length > 0);
    const read = node.read(0, LOG, undefined, { consistency: 'local' });
    const error = (await world.cluster.complete(read).catch((thrown: unknown) => thrown)) as GaiosError;
    expect(error.code).toBe('GROUP_STALLED');
    expect(error.cause).toMatchObject({
      code: 'REPLICA_DIFFERS',
      facts: { smId: LOG, differences: [expect.stringContaining('the state of')] },
    });
    await rebuilt(3);
    await world.expectEqual();
  });

  test('and was cut off for long gets a checkpoint soon after the partition heals', async () => {
    world = await start(() => new Hashed(), { checkpointEveryInstances: 0 });
    spoil(3);
    await world.propose(1, INTERVAL);
    await world.cluster.until('node 3 to know', () => world.said(3, 'stalled').length > 0);
    world.cluster.partition([[1, 2], [3]]);
    await world.cluster.advance(15 * MINUTE_MS);
    world.cluster.heal();
    await world.cluster.advance(MINUTE_MS);
    expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
    await world.expectEqual();
  });

  test('in a machine with its own database and no checkpoints recovers once the database is deleted', async () => {
    let database = { instanceId: 0, count: 0 };
    class Volatile extends Counter {
      override stateHash(): Uint8Array {
        return Uint8Array.of(this.log.length);
      }
    }
    class Durable extends Counter {
      override execute(_value: Uint8Array, { instanceId }: ExecuteContext): number {
        database = { instanceId, count: database.count + 1 };
        return database.count;
      }
      override getCheckpointInstanceId(): number {
        return database.instanceId;
      }
      override stateHash(): Uint8Array {
        return Uint8Array.of(database.count);
      }
    }
    world = await CheckpointCluster.start(
      { node: { tuning: { compareIntervalMs: COMPARE_MS } } },
      (nodeId) => new (nodeId === 3 ? Durable : Volatile)(LOG),
    );
    database.count = 7;
    await world.propose(1, INTERVAL);
    await world.cluster.until('node 3 to know', () => world.said(3, 'stalled').length > 0);
    await world.cluster.advance(20_000);
    const state = (): unknown => world.cluster.node(3).status().groups[0]?.state;
    await world.cluster.restart(3);
    await world.cluster.advance(1_000);
    expect(state()).toBe('stalled');
    world.cluster.crash(3);
    database = { instanceId: 0, count: 0 };
    await world.boot(3);
    const { result } = await world.cluster.complete(world.cluster.node(3).propose(0, text('on'), LOG));
    expect(result).toBe(INTERVAL + 1);
  });

  test('is found even if the deciding vote comes from a replica that was several rounds behind', async () => {
    world = await start(() => new Hashed(), { checkpointEveryInstances: 0 });
    await world.propose(1, 1);
    const leader = world.cluster.leaderOf(0)?.nodeId ?? 0;
    const [late = 0, differing = 0] = [1, 2, 3].filter((nodeId) => nodeId !== leader);
    world.cluster.partition([[leader, differing], [late]]);
    spoil(differing);
    for (let round = 0; round < 3; round++) {
      await world.propose(leader, INTERVAL);
      await world.cluster.advance(1_000);
    }
    world.cluster.heal();
    await rebuilt(differing);
    expect(differences(leader).at(-1)).toMatchObject({ nodeId: differing });
  });

  test('stops leading, and still differs after a restart', async () => {
    world = await start(() => new Hashed(), { checkpointEveryInstances: 5 });
    await world.propose(1, 3);
    const leader = world.cluster.leaderOf(0)?.nodeId ?? 0;
    const others = [1, 2, 3].filter((nodeId) => nodeId !== leader);
    spoil(leader);
    await world.propose(others[0] ?? 0, INTERVAL);
    await world.cluster.until('the leader to know', () => world.said(leader, 'stalled').length > 0);
    world.cluster.crash(leader);
    const node = await world.boot(leader);
    await rebuilt(leader);
    expect(node.status().groups[0]?.leader).not.toBe(leader);
    await world.propose(leader, 3);
    await world.expectEqual();
  });
});

test('a differing replica that restarts before it has the state of the others does not serve until it has', async () => {
  world = await start(() => new Hashed(), { checkpointEveryInstances: 5 });
  spoil(3);
  await world.propose(1, INTERVAL - 2);
  await world.cluster.until('a checkpoint', () => world.said(3, 'checkpointMade').length > 0);
  await world.propose(1, 2);
  await world.cluster.until('node 3 to know', () => world.said(3, 'stalled').length > 0);
  world.cluster.partition([[1, 2], [3]]);
  await world.cluster.advance(50);
  world.cluster.crash(3);
  expect(world.said(3, 'checkpointInstalled')).toEqual([]);
  const node = await world.boot(3);
  const read = node.read(0, LOG, undefined, { consistency: 'local' });
  await expect(world.cluster.complete(read)).rejects.toMatchObject({
    code: 'GROUP_STALLED',
    cause: { code: 'REPLICA_DIFFERS' },
  });
  // Adding another machine must not put the group back into service.
  node.addStateMachine(0, new LogMachine(LOG + 1));
  await world.cluster.advance(1_000);
  expect(node.status().groups[0]).toMatchObject({ state: 'stalled', executedUpTo: 0 });
  world.cluster.heal();
  await rebuilt(3);
  await world.expectEqual();
  await world.cluster.restart(3);
  expect(world.cluster.node(3).status().groups[0]).toMatchObject({ state: 'running' });
});

test('a differing replica that waits for its turn asks the others for a checkpoint until they have one', async () => {
  const tuning = {
    compareIntervalMs: COMPARE_MS,
    checkpointEveryInstances: 0,
    checkpointReceivesMax: 1,
    checkpointSendBytes: 33_000,
    checkpointSendsMax: 1,
  };
  const make = (_nodeId: number, groupIdx: number): LogMachine =>
    new Hashed(LOG, groupIdx === 0 ? 500_000 : 0);
  world = await CheckpointCluster.start({ groupCount: 2, node: { tuning } }, make);
  const differ = async (groupIdx: number): Promise<void> => {
    spoil(3, groupIdx);
    await world.propose(1, INTERVAL, groupIdx);
    await world.cluster.until('node 3 to know', () =>
      world.said(3, 'stalled').some((event) => event.groupIdx === groupIdx),
    );
  };
  const receiving = (groupIdx: number): unknown =>
    world.cluster.node(3).status().groups[groupIdx]?.checkpoints?.receiving;
  await differ(0);
  await world.cluster.until('node 3 to receive a checkpoint', () => receiving(0) === 'receiving');
  // oxlint-disable-next-line typescript/unbound-method -- called with the `this` of the original call
  const { start: propose } = Proposals.prototype;
  jest.spyOn(Proposals.prototype, 'start').mockImplementation(function (this: Proposals, call) {
    const isAsked = call.requests[0]?.smId === CHECKPOINT_SM_ID && receiving(1) === 'idle';
    return isAsked ? Promise.reject(new Error('lost')) : propose.call(this, call);
  });
  await differ(1);
  await world.cluster.until('node 3 to have the state of the others', () =>
    world.said(3, 'checkpointInstalled').some(({ groupIdx }) => groupIdx === 1),
  );
  await world.cluster.waitForConvergence();
  expect(world.machine(3, 1).log).toEqual(world.machine(1, 1).log);
});

test('a differing replica that closes does not wait for its own proposals', async () => {
  world = await start(() => new Hashed());
  spoil(3);
  await world.propose(1, INTERVAL);
  await world.cluster.until('node 3 to know', () => world.said(3, 'stalled').length > 0);
  world.cluster.partition([[1, 2], [3]]);
  const closed = world.cluster.node(3).close();
  let isClosed = false;
  void closed.then(() => (isClosed = true));
  await world.cluster.advance(2_000);
  expect(isClosed).toBe(true);
});

test('a differing replica gets a checkpoint even if the others take long to make it', async () => {
  const tuning = { compareIntervalMs: COMPARE_MS, checkpointEveryInstances: 0, checkpointWriteBytes: 20_000 };
  world = await CheckpointCluster.start({ node: { tuning } }, () => new Hashed(LOG, 400_000));
  spoil(3);
  await world.propose(1, INTERVAL);
  await world.cluster.until('node 3 to know', () => world.said(3, 'stalled').length > 0);
  await world.cluster.advance(90_000);
  expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
});

describe('checkpoints that a differing replica has made itself', () => {
  const differ = async (proposed: number): Promise<void> => {
    spoil(3);
    await world.propose(1, INTERVAL - proposed);
    await world.cluster.until('node 3 to know', () => world.said(3, 'stalled').length > 0);
  };

  test('are deleted if it restarts while it loads the state of the others', async () => {
    let hanging: LogMachine | undefined;
    class Slow extends Hashed {
      override loadSnapshot(groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
        return this === hanging ? new Promise(() => {}) : super.loadSnapshot(groupIdx, bytes);
      }
    }
    world = await start(() => new Slow(), { checkpointEveryInstances: 0 });
    await world.propose(1, 2);
    const { id } = await world.cluster.complete(world.cluster.node(3).checkpoint(0));
    // The test of that first snapshot has loaded it, too.
    hanging = world.machine(3);
    await differ(2);
    const receiving = (): unknown => world.cluster.node(3).status().groups[0]?.checkpoints?.receiving;
    await world.cluster.until('node 3 to load', () => receiving() === 'installing');
    await world.cluster.restart(3);
    await world.cluster.advance(100);
    const ids = world.cluster
      .node(3)
      .listCheckpoints(0)
      .map((each) => each.id);
    expect(ids).toEqual([expect.not.stringMatching(id)]);
  });

  test('are not finished after it has the state of the others', async () => {
    const tuning = { checkpointEveryInstances: 0, checkpointWriteBytes: 20_000 };
    world = await start((nodeId) => new Hashed(LOG, nodeId === 3 ? 400_000 : 0), tuning);
    const made = world.cluster.node(3).checkpoint(0);
    made.catch(() => {});
    await differ(0);
    await rebuilt(3);
    await world.cluster.advance(40_000);
    expect(world.cluster.node(3).listCheckpoints(0)).toHaveLength(1);
  });
});

describe('a proposal with `confirm: majority`', () => {
  const confirm = { confirm: 'majority' } as const;

  test('resolves when a majority has executed it with the same result', async () => {
    world = await CheckpointCluster.start();
    const { cluster } = world;
    const one = await cluster.complete(cluster.node(3).propose(0, text('a'), LOG, confirm));
    expect(one.result).toBe(1);
    // Executed on this node and at least one other.
    const has = [1, 2, 3].filter((nodeId) => world.machine(nodeId).log.length === 1);
    expect(has.length).toBeGreaterThanOrEqual(2);
    const values = ['b', 'c'].map(text);
    const several = await cluster.complete(cluster.node(1).batchPropose(0, values, LOG, confirm));
    expect(several.map(({ result }) => result)).toEqual([2, 3]);
    const named = { ...confirm, requestId: { clientId: 'x', number: 1 } };
    const first = await cluster.complete(cluster.node(1).propose(0, text('d'), LOG, named));
    expect(await cluster.complete(cluster.node(2).propose(0, text('d'), LOG, named))).toEqual(first);
    await world.expectEqual();
  });

  test('fails with the outcome `executed` once no majority can have the result of this node any more', async () => {
    world = await CheckpointCluster.start({}, () => new Audited());
    (world.machine(2) as Audited).spoilsResult = () => true;
    const proposed = world.cluster.node(2).propose(0, text('a'), LOG, confirm);
    await expect(world.cluster.complete(proposed)).rejects.toMatchObject({
      code: 'NOT_CONFIRMED',
      outcome: 'executed',
    });
    const other = world.cluster.node(1).propose(0, text('b'), LOG, confirm);
    expect(await world.cluster.complete(other)).toMatchObject({ result: 2 });
  });

  test('fails if its result comes with a checkpoint, which skips the confirmations of the others', async () => {
    world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 5 } } });
    const { cluster } = world;
    await world.propose(1, 1);
    const leader = cluster.leaderOf(0)?.nodeId ?? 0;
    const [late = 0, other = 0] = [1, 2, 3].filter((nodeId) => nodeId !== leader);
    const named = { ...confirm, requestId: { clientId: 'x', number: 1 }, timeoutMs: 60_000 };
    const proposed = cluster.node(late).propose(0, text('a'), LOG, named);
    const failed = proposed.catch((error: unknown) => error);
    await cluster.until('the proposal to be executed', () => world.machine(leader).log.includes('a'));
    cluster.partition([[leader, other], [late]]);
    await world.propose(leader, 40);
    await cluster.advance(1_000);
    cluster.heal();
    expect(await cluster.complete(failed)).toMatchObject({ code: 'NOT_CONFIRMED', outcome: 'executed' });
  });

  test('leaves no listener on the abort signal after it has timed out', async () => {
    world = await CheckpointCluster.start({}, () => new Audited());
    for (const nodeId of [1, 2]) {
      (world.machine(nodeId) as Audited).spoilsResult = () => {
        throw new Error('broken');
      };
    }
    const { signal } = new AbortController();
    const options = { ...confirm, signal, timeoutMs: 1_000 };
    const proposed = world.cluster.node(3).propose(0, text('a'), LOG, options);
    await expect(world.cluster.complete(proposed)).rejects.toMatchObject({ outcome: 'executed' });
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  test('waits no longer than its timeout for machines that cannot execute', async () => {
    world = await CheckpointCluster.start({}, () => new Audited());
    for (const nodeId of [1, 2]) {
      (world.machine(nodeId) as Audited).spoilsResult = () => {
        throw new Error('broken');
      };
    }
    const { cluster } = world;
    const proposed = cluster.node(3).propose(0, text('a'), LOG, { ...confirm, timeoutMs: 3_000 });
    await expect(cluster.complete(proposed)).rejects.toMatchObject({ code: 'TIMEOUT', outcome: 'executed' });
    const closed = cluster.node(3).propose(0, text('b'), LOG, { ...confirm, timeoutMs: 60_000 });
    await cluster.advance(1_000);
    await Promise.all([
      expect(closed).rejects.toMatchObject({ code: 'CLOSED', outcome: 'executed' }),
      cluster.complete(cluster.node(3).close()),
    ]);
  });
});
