/**
 * Copied, moved and duplicated disks with the real adapters: SQLite on disk and WebSockets on loopback, all nodes in
 * this process.
 */

import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { freePort } from '../../../../test/support/ports.ts';
import { Node, type Logger } from '../../../node/src/index.ts';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';
import { SocketNodes } from '@gaios/test-harness/socket-nodes';

const LONG_MS = 120_000;

let nodes: SocketNodes<Node>;
/** The steps that node 3 logged about its disk, and the peers that refused it. */
let steps: string[];

const logger: Logger = {
  log: (_level, message, facts = {}) => {
    if (message === "the state of this node's disk has changed") steps.push(String(facts['step']));
    if (message.startsWith('the data folder was set aside')) steps.push('replaced');
    if (message === 'a peer refuses this node') steps.push(`refused by ${String(facts['nodeId'])}`);
  },
};

const boot = async (nodeId: number, folder = `${nodeId}`, address?: string): Promise<Node> => {
  const members = nodes.addresses.map((each) =>
    each.nodeId === nodeId && address !== undefined ? { ...each, address } : each,
  );
  const node = await Node.run({
    nodeId,
    nodes: members,
    dataDir: nodes.folder(folder),
    synchronous: 'off',
    stateMachines: () => [new Counter()],
    ...(nodeId === 3 ? { logger } : {}),
  });
  nodes.running.set(folder, node);
  return node;
};

const nodeOf = (folder: string): Node => nodes.of(folder);
const stop = (folder: string): Promise<void> => nodes.stop(folder);
const until = (what: string, condition: () => boolean): Promise<void> => nodes.until(what, condition, 30_000);

const diskOf = (nodeId: number): string =>
  nodeOf('1')
    .showMembership(0)
    .members.find((each) => each.nodeId === nodeId)?.storageId ?? '';

beforeEach(async () => {
  nodes = await SocketNodes.make<Node>('disks', [1, 2, 3]);
  steps = [];
});

afterEach(() => nodes.end(), LONG_MS);

test(
  'a copied folder counts as a lost disk: it is set aside, rebuilt, bound again, and every step is reported; the original is refused then',
  async () => {
    for (const { nodeId } of nodes.addresses) await boot(nodeId);
    for (let i = 0; i < 5; i++) await nodeOf('3').propose(0, text(`a${i}`), COUNTER);
    const before = nodeOf('3').status().storageId;
    await stop('3');
    cpSync(join(nodes.directory, '3'), join(nodes.directory, 'copy'), { recursive: true });
    const copy = await boot(3, 'copy');
    const { storageId, notices } = copy.status();
    expect(storageId).not.toBe(before);
    expect(notices).toEqual([
      expect.stringContaining(`disk ${before} counts as lost: the database is no longer the same file`),
    ]);
    await until('the new disk is bound', () => diskOf(3) === storageId);
    await until('the node knows it', () => steps.includes('bound'));
    expect(copy.status().groups[0]?.membershipSteps).toEqual([
      expect.stringContaining('this disk is bound, since instance'),
    ]);
    expect(steps[0]).toBe('replaced');
    expect(steps.at(-1)).toBe('bound');
    expect(existsSync(join(nodes.directory, 'copy', `set-aside-${before.slice(0, 8)}-1`, 'gaios.db'))).toBe(
      true,
    );
    expect((await copy.read(0, COUNTER, 'log')).result).toEqual(['a0', 'a1', 'a2', 'a3', 'a4']);

    // Meanwhile the original folder has lost its binding.
    await stop('copy');
    steps = [];
    const old = await boot(3);
    await until('the node reports it', () => steps.includes('former'));
    expect(old.status().groups[0]).toMatchObject({
      state: 'joining',
      membershipSteps: [expect.stringMatching(/permanently lost its binding in group 0.*gaios disk check/)],
    });
    await nodeOf('1').propose(0, text('b'), COUNTER);
  },
  LONG_MS,
);

test(
  'disks that replace lost ones do not bootstrap the group again',
  async () => {
    for (const { nodeId } of nodes.addresses) await boot(nodeId);
    await nodeOf('1').propose(0, text('a'), COUNTER);
    await Promise.all(['1', '2', '3'].map(stop));
    for (const id of ['1', '2', '3'])
      cpSync(join(nodes.directory, id), join(nodes.directory, `copy${id}`), { recursive: true });
    for (const { nodeId } of nodes.addresses) await boot(nodeId, `copy${nodeId}`);
    const [one] = nodes.running.values();
    // The reason must not be that the group is not bootstrapped. An operator who reads that might empty the folders, and
    // lose what was set aside.
    const reason = expect.stringContaining('this node has no data of the group and may not bootstrap it');
    await expect(one?.propose(0, text('b'), COUNTER, { timeoutMs: 3_000 })).rejects.toMatchObject({
      code: 'NO_QUORUM',
      message: reason,
    });
    for (const node of nodes.running.values()) {
      expect(node.status().groups[0]).toMatchObject({ state: 'joining', reason, gid: 0, chosenUpTo: 0 });
    }
  },
  LONG_MS,
);

test(
  'a second process of a live node is told where the first one is, and a removed node that it is removed',
  async () => {
    for (const { nodeId } of nodes.addresses) await boot(nodeId);
    await nodeOf('1').propose(0, text('a'), COUNTER);
    cpSync(join(nodes.directory, '3'), join(nodes.directory, 'twin'), { recursive: true });
    const twin = await boot(3, 'twin', `127.0.0.1:${await freePort()}`);
    await until('the twin is refused', () =>
      twin.status().notices.join().includes('node 3 is already connected from 127.0.0.1'),
    );
    await until('node 1 refuses it', () => steps.includes('refused by 1'));
    await stop('twin');
    await nodeOf('1').removeMember(0, 3, { timeoutMs: 20_000 });
    await stop('3');
    await Promise.all(['1', '2'].map(stop));
    for (const nodeId of [1, 2]) await boot(nodeId);
    await until('there is a leader', () => nodeOf('1').status().groups[0]?.leader !== 0);
    const { leader } = nodeOf('1').status().groups[0] ?? { leader: 0 };
    steps = [];
    const removed = await boot(3);
    await until(
      'both peers have told the removed node',
      () => removed.status().notices.length >= 2 || steps.includes('former'),
    );
    const told = [...removed.status().notices, ...(removed.status().groups[0]?.membershipSteps ?? [])].join();
    expect(told).toMatch(/removed/);
    await nodeOf('2').propose(0, text('b'), COUNTER);
    expect(nodeOf('1').status().groups[0]?.leader).toBe(leader);
  },
  LONG_MS,
);
