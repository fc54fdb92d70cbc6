/**
 * Machines that never finish loading or giving a checkpoint. The operator is told, and other groups do not wait for
 * them.
 */

import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import type { Snapshot, StateMachine } from '../../../node/src/index.ts';
import { Group } from '../../src/group/group.ts';
import type { Tuning } from '../../src/api/tuning.ts';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

/** The group whose machine does not answer. */
const SILENT = 0;
const OTHER = 1;
const NEVER = new Promise<never>(() => {});

class Silent extends LogMachine {
  loads = false;
  isLoading = false;
  gives = false;
  answers: Promise<void> | undefined;

  override loadSnapshot(groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.isLoading = true;
    if (throwing) throw new Error('it cannot');
    return this.loads ? super.loadSnapshot(groupIdx, bytes) : NEVER;
  }

  override beginSnapshot(): Snapshot {
    return this.gives ? super.beginSnapshot() : { bytes: { [Symbol.asyncIterator]: neverNext }, abort() {} };
  }

  override query(): readonly string[] {
    return (this.answers?.then(() => this.log) ?? this.log) as readonly string[];
  }
}

const neverNext = (): AsyncIterator<Uint8Array> => ({ next: () => NEVER });

let world: CheckpointCluster;
/** Whether silent machines throw when they load. */
let throwing = false;
const logged: string[] = [];

afterEach(async () => {
  await world.close();
  jest.restoreAllMocks();
  logged.length = 0;
  throwing = false;
});

const start = async (voters: number, silentAt: number, more: Partial<Tuning> = {}): Promise<void> => {
  const make = (nodeId: number, groupIdx: number): StateMachine =>
    nodeId === silentAt && groupIdx === SILENT ? new Silent() : new LogMachine();
  const logger = { log: (_level: string, message: string) => void logged.push(message) };
  const tuning = { checkpointReceivesMax: 1, executeSilenceMs: 2_000, ...more };
  world = await CheckpointCluster.start({ voters, groupCount: 2, node: { tuning, logger } }, make);
};

const silent = (nodeId: number): Silent => world.machine(nodeId, SILENT) as Silent;

/** Lets node 3 miss so much that it needs a checkpoint. */
const leaveBehind = async (groupIdx: number): Promise<void> => {
  const { cluster } = world;
  cluster.partition([[1, 2], [3]]);
  await cluster.advance(3_000);
  await world.propose(1, 45, groupIdx);
  await world.cleaned([1, 2], 20, groupIdx);
  cluster.heal();
};

const receivingAt3 = (groupIdx: number): string | undefined =>
  world.cluster.node(3).status().groups[groupIdx]?.checkpoints?.receiving;

test('a machine that never finishes loading its checkpoint is reported, and does not keep other groups from getting theirs', async () => {
  await start(3, 3);
  const { cluster } = world;
  await leaveBehind(SILENT);
  await cluster.until('node 3 to load', () => silent(3).isLoading);
  await leaveBehind(OTHER);
  await cluster.until('the other group to be up to date', () => world.machine(3, OTHER).log.length === 45);
  expect(receivingAt3(SILENT)).toBe('installing');
  expect(cluster.node(3).status().groups[SILENT]).toMatchObject({
    state: 'joining',
    reason: expect.stringMatching(/^state machine 7 has been loading its checkpoint for \d+ s$/),
  });
  expect(logged).toContain('a state machine is still loading its checkpoint');
});

test('a differing machine that never finishes loading the state of the others does not keep other groups from checkpoints', async () => {
  await start(3, 3);
  const { cluster } = world;
  await cluster.complete(cluster.node(3).reloadState(SILENT, 1));
  await world.propose(1, 10, SILENT);
  await cluster.until('node 3 to load', () => silent(3).isLoading);
  await leaveBehind(OTHER);
  await cluster.until('the other group to be up to date', () => world.machine(3, OTHER).log.length === 45);
  expect(receivingAt3(SILENT)).toBe('installing');
  expect(logged).toContain('a state machine is still loading its checkpoint');
});

describe('a group that stops', () => {
  const groups = new Set<Group>();
  const stop = (groupIdx: number): void => {
    const group = [...groups].find(({ machines }) => machines.get(LOG) === world.machine(3, groupIdx));
    group?.stop(new Error('for the test'));
  };

  beforeEach(async () => {
    groups.clear();
    // oxlint-disable-next-line typescript/unbound-method -- called with the `this` of the original call
    const { turn } = Group.prototype;
    jest.spyOn(Group.prototype, 'turn').mockImplementation(function (this: Group) {
      groups.add(this);
      return turn.call(this);
    });
    await start(3, 3, { executeSilenceMs: 600_000 });
    await leaveBehind(SILENT);
    await world.cluster.until('node 3 to load', () => silent(3).isLoading);
  });

  test('while it loads does not keep other groups from getting their checkpoints', async () => {
    stop(SILENT);
    await leaveBehind(OTHER);
    const isThere = (): boolean => world.machine(3, OTHER).log.length === 45;
    await world.cluster.until('the other group to be up to date', isThere);
    expect(world.said(3, 'checkpointFailed')).toEqual([]);
  });

  test('while it waits for its turn stops asking for a checkpoint', async () => {
    const { cluster } = world;
    await leaveBehind(OTHER);
    await cluster.until('group 1 to need a checkpoint', () => world.said(3, 'needsCheckpoint').length > 1);
    stop(OTHER);
    stop(SILENT);
    let asked = 0;
    cluster.network.filter = ({ from, payload }) => {
      const decoded = decodePayload(payload);
      if (from === 3 && decoded.kind === 'checkpoint') asked++;
      return true;
    };
    await cluster.advance(60_000);
    expect(asked).toBe(0);
  });
});

test('a node that closes before its machine has loaded a checkpoint does not report it as installed', async () => {
  await start(3, 3);
  const { cluster } = world;
  await leaveBehind(SILENT);
  const has = (): boolean => cluster.node(3).listCheckpoints(SILENT).length > 0;
  await cluster.until('node 3 to have a checkpoint', has);
  cluster.crash(3);
  throwing = true;
  const node = await world.boot(3);
  expect(node.status().groups[SILENT]).toMatchObject({ state: 'stalled' });
  await cluster.complete(node.close());
  expect(world.said(3, 'checkpointInstalled')).toEqual([]);
});

test('a machine that never finishes giving its checkpoint is reported, and does not keep other groups from making theirs', async () => {
  await start(1, 1);
  await world.propose(1, 25, SILENT);
  await world.propose(1, 25, OTHER);
  await world.cluster.until(
    'the other group to make a checkpoint',
    () => world.said(1, 'checkpointMade').length > 0,
  );
  expect(world.said(1, 'checkpointMade')).toMatchObject([{ groupIdx: OTHER }]);
  expect(logged).toContain('a state machine is still writing its checkpoint');
});

test('a checkpoint that a query has delayed is made after the answer, even if nothing else is executed', async () => {
  await start(3, 2, { checkpointEveryMs: 5_000, compareIntervalMs: 0 });
  const { cluster } = world;
  const node = cluster.node(2);
  // A leader would hand over, and the next leader would write to the log.
  expect(cluster.leaderOf(SILENT)?.nodeId).not.toBe(2);
  const machine = silent(2);
  machine.gives = true;
  await world.propose(1, 10, SILENT);
  await cluster.waitForConvergence();
  let answer = (): void => {};
  machine.answers = new Promise((resolve) => {
    answer = resolve;
  });
  const read = node.read(SILENT, LOG, 'log', { consistency: 'local', timeoutMs: 600_000 });
  read.catch(() => undefined);
  await cluster.advance(60_000);
  expect(node.status().groups[SILENT]?.state).toBe('stalled');
  const made = (): number =>
    world.said(2, 'checkpointMade').filter(({ groupIdx }) => groupIdx === SILENT).length;
  expect(made()).toBe(0);
  answer();
  await cluster.complete(read);
  await cluster.advance(30_000);
  expect(made()).toBe(1);
});
