/**
 * Checkpoints from before an offline repair, and of instances that the repair has decided again. Real nodes with
 * sockets and folders, in this process.
 */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { Node, type Snapshot } from 'gaios';
import { NodeAndMachine, SocketNodes } from '@gaios/test-harness/socket-nodes';
import { List, MACHINE } from '@gaios/test-harness/list';
import { repairFolders } from '@gaios/test-harness/command';

const LONG_MS = 120_000;

let isFull: boolean;
let isSlow: boolean;

/** A list that can make no checkpoints while `isFull`, and executes slowly while `isSlow`. */
class PutOff extends List {
  override execute(value: Uint8Array): number | Promise<number> {
    return isSlow ? sleep(10).then(() => super.execute(value)) : super.execute(value);
  }

  override beginSnapshot(): Snapshot {
    if (isFull) throw new Error('no room');
    return super.beginSnapshot();
  }
}

type Running = NodeAndMachine<List>;

let nodes: SocketNodes<Running>;
/** Instances of the checkpoints that any node has made. */
let made: number[];

const folderOf = (nodeId: number): string => nodes.folder(`${nodeId}`);

const boot = async (nodeId: number, everyInstances = 0): Promise<void> => {
  const machine = new PutOff();
  const node = await Node.run({
    nodeId,
    nodes: nodes.addresses,
    dataDir: folderOf(nodeId),
    synchronous: 'off',
    timeoutMs: 30_000,
    tuning: {
      checkpointEveryInstances: everyInstances,
      checkpointRestMs: 0,
      checkpointKeep: 1,
      holdLogCount: 0,
      cleanSettleMs: 0,
      // Execute one instance at a time, so that a checkpoint can be made after any of them.
      executePageBytes: 1,
      executeQueueBytes: 1,
    },
    stateMachines: () => [machine],
  });
  node.on('checkpointMade', ({ instanceId }) => void made.push(instanceId));
  nodes.running.set(`${nodeId}`, new NodeAndMachine(node, machine));
};

const of = (nodeId: number): Running => nodes.of(`${nodeId}`);
const stop = (nodeId: number): Promise<void> => nodes.stop(`${nodeId}`);
const itemsOf = (nodeId: number): readonly string[] => of(nodeId).machine.items;

const write = async (nodeId: number, from: number, to: number): Promise<void> => {
  for (let at = from; at < to; at++)
    await of(nodeId).node.propose(0, new TextEncoder().encode(`v${at}`), MACHINE);
};

const written = (count: number): string[] => Array.from({ length: count }, (_, at) => `v${at}`);

const repair = (...nodeIds: number[]): Promise<string> => repairFolders(nodeIds.map(folderOf));

beforeEach(() => {
  isFull = false;
  isSlow = false;
  made = [];
});
afterEach(() => nodes.end(), LONG_MS);

test(
  'a node can start from a checkpoint that it made while it replayed the repaired log',
  async () => {
    nodes = await SocketNodes.make<Running>('repair-eras', [1, 2, 3]);
    isFull = true;
    await Promise.all([1, 2, 3].map((id) => boot(id, 20)));
    await write(1, 0, 30);
    await Promise.all([1, 2, 3].map(stop));
    isFull = false;
    await repair(1);
    await boot(1, 20);
    await nodes.until('the log to be truncated', () => of(1).node.getMinChosenInstanceId(0) > 20);
    await stop(1);
    await boot(1, 20);
    expect(itemsOf(1)).toEqual(written(30));
  },
  LONG_MS,
);

/**
 * Nodes 2 and 3 were down while the others continued, and now the others are gone for good. Then either node 2 has
 * received a checkpoint and voted for one instance after it, and lost power before its log was updated. Or it has voted
 * for everything that was written.
 */
const leftBehind = async (has: 'a checkpoint' | 'votes'): Promise<void> => {
  nodes = await SocketNodes.make<Running>('repair-eras', [1, 2, 3, 4, 5]);
  await Promise.all([1, 2, 3, 4, 5].map((id) => boot(id)));
  await write(1, 0, 5);
  await nodes.until('nodes 2 and 3 to have executed the first values', () =>
    [2, 3].every((id) => itemsOf(id).length === 5),
  );
  await Promise.all([2, 3].map(stop));
  await write(1, 5, 20);
  if (has === 'a checkpoint') {
    const { id } = await of(1).node.checkpoint(0);
    const path = join('checkpoints', '0', id);
    cpSync(join(folderOf(1), path), join(folderOf(2), path), { recursive: true });
  }
  await write(1, 20, 25);
  const last = of(1).node.getNowInstanceId(0) - 1;
  await Promise.all([1, 4, 5].map(stop));
  const open = (nodeId: number): Promise<SqliteLogStorage> =>
    SqliteLogStorage.open({ dataDir: folderOf(nodeId), nodeId, synchronous: 'off' });
  const [one, two] = await Promise.all([open(1), open(2)]);
  for (const { groupIdx, meta } of await two.groups()) {
    const from = has === 'votes' ? meta.chosenUpTo + 1 : last;
    const records = await one.read({ groupIdx, from, to: last, bytesMax: 1_000_000 });
    expect(records).toHaveLength(last - from + 1);
    const promised = Math.max(meta.promised, ...records.map(({ ballot }) => ballot));
    const votes = records.map((record) => ({ ...record, chosen: false, ballot: promised }));
    await two.commit([{ groupIdx, records: votes, meta: { ...meta, promised } }]);
  }
  await Promise.all([one.close(), two.close()]);
};

const goOn = async (count: number): Promise<void> => {
  await Promise.all([2, 3].map((id) => boot(id)));
  await write(3, count, count + 1);
  await nodes.until('both to have executed the last value', () =>
    [2, 3].every((id) => itemsOf(id).at(-1) === `v${count}`),
  );
};

test(
  'a checkpoint of instances that the repair has decided again is not used, so all survivors have the same state',
  async () => {
    await leftBehind('a checkpoint');
    expect(await repair(2, 3)).toContain('NODE 2 HAS MORE: a checkpoint of instance');
    await goOn(25);
    for (const nodeId of [2, 3]) expect(itemsOf(nodeId)).toEqual([...written(5), 'v25']);
  },
  LONG_MS,
);

test(
  'the extra content of a checkpoint is kept if its node is started alone before the repair, as the plan says',
  async () => {
    await leftBehind('a checkpoint');
    await boot(2);
    await nodes.until('node 2 to have installed the checkpoint', () => itemsOf(2).length === 20);
    await stop(2);
    expect(await repair(2, 3)).not.toContain('HAS MORE');
    await goOn(25);
    for (const nodeId of [2, 3]) expect(itemsOf(nodeId).slice(0, 20)).toEqual(written(20));
    expect(itemsOf(2)).toEqual(itemsOf(3));
  },
  LONG_MS,
);

test(
  'no checkpoint is made of instances that the repair has decided again',
  async () => {
    await leftBehind('votes');
    const plan = await repair(2, 3);
    const kept = [...plan.matchAll(/kept: instance (\d+)/g)].map(([, instanceId]) => Number(instanceId));
    expect(kept.length).toBeGreaterThan(10);
    made = [];
    isSlow = true;
    await Promise.all([2, 3].map((id) => boot(id, 1)));
    await write(3, 25, 30);
    await nodes.until('a checkpoint to be made', () => made.length > 0);
    expect(made.filter((instanceId) => kept.includes(instanceId))).toEqual([]);
  },
  LONG_MS,
);
