/** The probes of `KeyedStateMachine` (verify/README.md, "One state for each key"). */

import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import { violated } from '@gaios/testkit-base/internal';
import { encodeValue, groupOfKey, slotOfKey, type Node } from 'gaios/engine';
import { expectEqual, onCluster } from '../harness/probe.ts';
import { simulate } from '../sim/run.ts';
import { GROUPS, TIMERS, Timers, type Bell } from './timers.ts';

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];
const KEY = 'd';
const GROUP = groupOfKey(KEY, GROUPS);
/** The timer of a probe. It outlasts a restart and an election. */
const AFTER_MS = 20_000;
/** A new master reads all alarms again, which would hide a lost one. So the masters stay where they are. */
const CLUSTER = { groupCount: GROUPS, stateMachines: () => [new Timers()], node: { balanceMasters: false } };

/** The key changes after it has been hashed, and again while a snapshot is being written. */
const checkSnapshot = async (): Promise<void> => {
  const [machine, loaded] = [new Timers(), new Timers()];
  const value = encodeValue({ key: KEY, operation: { type: 'set', afterMs: 1 } });
  const hashAfterChange = async (instanceId: number): Promise<Uint8Array> => {
    machine.execute(value, { groupIdx: GROUP, instanceId, batchIndex: 0, nowMs: instanceId });
    return machine.stateHash(GROUP);
  };
  await hashAfterChange(1);
  const hash = await hashAfterChange(2);
  const { bytes } = machine.beginSnapshot(GROUP);
  await hashAfterChange(3);
  await loaded.loadSnapshot(GROUP, Readable.from([await buffer(bytes)]));
  expectEqual('the hash after a load', await loaded.stateHash(GROUP), hash);
};

/** Sets a timer, and lets `disturb` run while the function of the alarm fails. Then the timer must ring. */
const checkAlarm = (afterMs: number, disturb: (cluster: BaseCluster) => Promise<unknown>): Promise<void> =>
  onCluster(CLUSTER, async (cluster) => {
    let isDisturbed = true;
    const early: number[] = [];
    const firstNodes = new Set(cluster.nodes);
    const register = (node: Node): unknown =>
      node.onAlarm(TIMERS, async (_key, handle, { nowMs }) => {
        if (isDisturbed) throw new Error('the receiver is down');
        const { dueMs } = await handle.read({ type: 'bell' });
        if (dueMs.every((atMs) => atMs > nowMs)) early.push(nowMs);
        await handle.propose({ type: 'ring' });
      });
    for (const node of firstNodes) register(node);
    await cluster.complete(cluster.nodes[0]!.keyed(TIMERS, KEY).propose({ type: 'set', afterMs }));
    await cluster.advance(1_000);
    await disturb(cluster);
    isDisturbed = false;
    for (const node of cluster.nodes) if (!firstNodes.has(node)) register(node);
    await cluster.advance(2 * AFTER_MS);
    const bell = await cluster.complete(cluster.nodes[0]!.keyed(TIMERS, KEY).read({ type: 'bell' }));
    expectEqual('the key after its alarm', bell, { dueMs: [], rung: 1 });
    expectEqual('the calls before their time', early, []);
  });

/** The simulator's own checkers compare the replicas, their loads and the moved slots. In the end, no timer may be left. */
const checkUnderFaults = async (seed: number): Promise<void> => {
  const { failure } = await simulate({
    seed,
    simulatedMs: 5_000,
    operationsPerSecond: 15,
    faults: { kinds: ['crash', 'partition', 'moveSlot'] },
    stateMachine: () => new Timers(),
    workload: {
      operation: (_index, random) => ({
        kind: 'propose',
        smId: TIMERS,
        key: random.pick(KEYS),
        operation: { type: 'set', afterMs: random.below(500) },
      }),
      started: (node) => void node.onAlarm(TIMERS, (_key, handle) => handle.propose({ type: 'ring' })),
      invariant: async ({ read, isBackup }) => {
        const bells = (await Promise.all(KEYS.map((key) => read(TIMERS, key, { type: 'bell' })))) as Bell[];
        return isBackup || bells.every(({ dueMs }) => dueMs.length === 0);
      },
    },
  });
  if (failure !== undefined) violated('probe', `seed ${seed}: ${failure.message}`);
};

export const keyedProbes = {
  keyedSnapshot: checkSnapshot,
  alarmAfterLoad: (): Promise<void> =>
    checkAlarm(AFTER_MS, async (cluster) => {
      await cluster.complete(Promise.all(cluster.nodes.map((node) => node.checkpoint(GROUP))));
      for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
      await cluster.startAll();
    }),
  // The copy is slow, so the other group has the key with its due alarm well before it owns the slot.
  alarmDuringMove: (): Promise<void> =>
    checkAlarm(0, (cluster) =>
      cluster.complete(
        cluster.node(1).moveSlot(TIMERS, slotOfKey(KEY, GROUPS), 1 - GROUP, { maxBytesPerSecond: 20 }),
      ),
    ),
  keyedUnderFaults: async (): Promise<void> => {
    for (const seed of [1, 2]) await checkUnderFaults(seed);
  },
} as const;
