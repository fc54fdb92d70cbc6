/**
 * SQLite state machines in nodes with real sockets and disks: sending databases, and removing them with their group.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Node } from '../../node/src/index.ts';
import { bytes, Numbers, SM_ID } from './support/numbers.ts';
import { NodeAndMachine, SocketNodes } from '@gaios/test-harness/socket-nodes';

const LONG_MS = 180_000;
/** With these options, some hundred operations are enough to make checkpoints and truncate the log. */
const tuning = {
  checkpointEveryInstances: 100,
  checkpointRestMs: 0,
  holdLogCount: 0,
  cleanSettleMs: 0,
  cleanIntervalMs: 10,
  cleanLagMax: 20,
  compareIntervalMs: 50,
};

/** A node and its state machine, which has its own databases. */
class Running extends NodeAndMachine<Spoiled> {
  override async close(): Promise<void> {
    await super.close();
    this.machine.close();
  }
}

let nodes: SocketNodes<Running>;

/** Executes an additional operation if `isSpoiled`, so that its state differs from the others. */
class Spoiled extends Numbers {
  isSpoiled = false;

  protected override apply(...[database, value, context]: Parameters<Numbers['apply']>): number | string {
    if (this.isSpoiled) super.apply(database, bytes('add nobody 1'), context);
    this.isSpoiled = false;
    return super.apply(database, value, context);
  }
}

const boot = async (nodeId: number): Promise<Node> => {
  // One object serves all groups, each with its own database.
  const machine = new Spoiled({ directory: nodes.folder(join(`${nodeId}`, 'machines')) });
  const node = await Node.run({
    nodeId,
    nodes: nodes.addresses,
    dataDir: nodes.folder(join(`${nodeId}`, 'data')),
    synchronous: 'off',
    stateMachines: () => [machine],
    timeoutMs: 30_000,
    tuning,
  });
  nodes.running.set(`${nodeId}`, new Running(node, machine));
  return node;
};

const of = (nodeId: number): Running => nodes.of(`${nodeId}`);
const stop = (nodeId: number): Promise<void> => nodes.stop(`${nodeId}`);
const until = (what: string, condition: () => boolean): Promise<void> => nodes.until(what, condition);

const write = async (count: number, groupIdx = 0): Promise<void> => {
  for (let at = 0; at < count; at++) await of(1).node.propose(groupIdx, bytes(`add key-${at} 1`), SM_ID);
};

const runs = (nodeId: number, groupIdx = 0): boolean =>
  of(nodeId)
    .node.status()
    .groups.some((group) => group.groupIdx === groupIdx && group.state === 'running');

beforeEach(async () => {
  nodes = await SocketNodes.make<Running>('sm-sqlite-shipping', [1, 2, 3]);
  await Promise.all([1, 2, 3].map((nodeId) => boot(nodeId)));
  await until('all run', () => [1, 2, 3].every((nodeId) => runs(nodeId)));
}, LONG_MS);

afterEach(() => nodes.end(), LONG_MS);

test(
  'a node that was down receives the database, and executes nothing in it again after the next start',
  async () => {
    await write(20);
    await until('node 3 to have it', () => of(3).machine.count() === 20);
    await stop(3);
    await write(300);
    await until('the log to be deleted', () =>
      [1, 2].every((nodeId) => of(nodeId).node.getMinChosenInstanceId(0) > 100),
    );
    await boot(3);
    await until('node 3 to be as far', () => of(3).machine.count() === 320);
    expect(of(3).node.getMinChosenInstanceId(0)).toBeGreaterThan(100);
    expect(of(3).machine.applied).toBeLessThan(300);
    expect(of(3).machine.stateHash(0)).toEqual(of(1).machine.stateHash(0));
    await stop(3);
    await boot(3);
    expect(of(3).machine.applied).toBe(0);
    await write(5);
    await until('node 3 to follow', () => of(3).machine.count() === 325);
  },
  LONG_MS,
);

test(
  'a group that is created again does not find the old database',
  async () => {
    const create = (): Promise<unknown> =>
      of(1).node.createGroup({ groupIdx: 5, members: [1, 2, 3], kind: '' });
    await create();
    await until('all to run it', () => [1, 2, 3].every((nodeId) => runs(nodeId, 5)));
    await write(120, 5);
    const kept = nodes.folder(join('1', 'data', 'checkpoints', '5'));
    await until('a checkpoint to be made', () => existsSync(kept));
    await of(1).node.destroyGroup(5);
    await until('its checkpoints to be gone', () => !existsSync(kept));
    await create();
    await until('all to run the new one', () => [1, 2, 3].every((nodeId) => runs(nodeId, 5)));
    await write(3, 5);
    expect(of(1).machine.count(5)).toBe(3);
    await until('node 2 to have as much', () => of(2).machine.count(5) === 3);
  },
  LONG_MS,
);

test.each([false, true])(
  'a database that differs is replaced by that of the others (restart before that: %s)',
  async (restarts) => {
    await write(20);
    let differs = false;
    of(3).node.on('stalled', () => {
      differs = true;
    });
    of(3).machine.isSpoiled = true;
    await write(60);
    await until('node 3 to know', () => differs);
    if (restarts) {
      await stop(3);
      await boot(3);
    }
    await write(10);
    await until('node 3 to have what the others have', () => runs(3) && of(3).machine.count() === 90);
    expect(of(3).machine.stateHash(0)).toEqual(of(1).machine.stateHash(0));
    await stop(3);
    await boot(3);
    await until('node 3 to run', () => runs(3));
  },
  LONG_MS,
);
