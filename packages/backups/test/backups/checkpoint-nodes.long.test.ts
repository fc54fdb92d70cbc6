/** Backup and restore of running clusters. Real nodes with sockets and folders, in this process. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Node, type NodeAddress, type QueryContext } from '../../../node/src/index.ts';
import { SqliteStateMachine, type MachineDatabase } from '../../../typed/sm-sqlite/src/index.ts';
import { must } from '../../../core/test/support.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { List, MACHINE } from '@gaios/test-harness/list';
import { gaios } from '@gaios/test-harness/command';

const LONG_MS = 120_000;
const GROUPS = 2;
const SECRET = 'a secret of sixteen bytes';

/** A state machine with its own database, which a new node does not have yet. */
class Stored extends SqliteStateMachine<number> {
  readonly smId = 2;
  readonly migrations = ['CREATE TABLE items (content BLOB NOT NULL) STRICT'];
  executed = 0;

  protected override apply(database: MachineDatabase, value: Uint8Array): number {
    this.executed++;
    database.run('INSERT INTO items VALUES (?)', value);
    return this.executed;
  }

  override query(_query: unknown, { groupIdx }: QueryContext): number {
    return this.read(groupIdx, (database) => Number(database.value('SELECT count(*) FROM items')));
  }
}

let directory: string;
let running: Set<Node>;
let databases: Stored[];

interface Booted {
  readonly node: Node;
  readonly lists: readonly List[];
  readonly stored: Stored;
}

const boot = async (
  nodeId: number,
  nodes: readonly NodeAddress[],
  dataDir: string,
  adminAddress?: string,
): Promise<Booted> => {
  const lists: List[] = [];
  const stored = new Stored({ directory: join(dataDir, 'machines') });
  databases.push(stored);
  const node = await Node.run({
    nodeId,
    nodes,
    dataDir,
    groupCount: GROUPS,
    secret: SECRET,
    synchronous: 'off',
    timeoutMs: 20_000,
    ...(adminAddress !== undefined && { adminAddress }),
    stateMachines: () => {
      const list = new List();
      lists.push(list);
      return [list, stored];
    },
  });
  running.add(node);
  return { node, lists, stored };
};

/** Starts the three nodes of the old cluster, with admin ports. */
const bootOld = async (): Promise<Booted[]> => {
  const old = await localAddresses([1, 2, 3]);
  return Promise.all(
    old.map(({ nodeId }) => boot(nodeId, old, join(directory, `old-${nodeId}`), '127.0.0.1:0')),
  );
};

const stop = async (node: Node): Promise<void> => {
  running.delete(node);
  await node.close();
};

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Options for `gaios` to ask this node. */
const adminOf = (node: Node): string[] => {
  const secretFile = join(directory, 'secret');
  writeFileSync(secretFile, SECRET);
  return ['--admin', must(node.adminAddress), '--secret-file', secretFile];
};

const itemsOf = async (node: Node, groupIdx: number): Promise<readonly string[]> =>
  (await node.read<string[]>(groupIdx, MACHINE, undefined)).result;

const requestId = (number: number): { clientId: string; number: number } => ({ clientId: 'shop', number });

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'gaios-restore-'));
  running = new Set();
  databases = [];
});

afterEach(async () => {
  await Promise.all([...running].map(stop));
  for (const each of databases) each.close();
  rmSync(directory, { recursive: true, force: true });
}, LONG_MS);

test(
  'a cluster made from a backup serves all of its data, and refuses the nodes of the old cluster',
  async () => {
    const before = await bootOld();
    const { node } = must(before[0]);
    for (let at = 0; at < 20; at++) await node.propose(at % GROUPS, bytes(`a${at}`), MACHINE);
    for (let at = 0; at < 10; at++) await node.propose(1, bytes(`b${at}`), 2);
    const first = await node.propose(0, bytes('paid'), MACHINE, { requestId: requestId(1) });
    const admins = before.flatMap((each) => adminOf(each.node));
    const created = await gaios(['checkpoint', 'create', ...admins, '--json']);
    expect(created).toMatchObject({ code: 0, err: '' });
    expect(JSON.parse(created.out)).toMatchObject({ checkpoints: [{ groupIdx: 0 }, { groupIdx: 1 }] });
    // The node is running during the export.
    const copy = join(directory, 'copy');
    expect(await gaios(['checkpoint', 'export', join(directory, 'old-1'), '--to', copy])).toMatchObject({
      code: 0,
    });
    await node.propose(0, bytes('too late'), MACHINE);

    const fresh = await localAddresses([2, 7, 8]);
    const out = join(directory, 'new');
    const named = fresh.flatMap(({ nodeId, address }) => ['--node', `${nodeId}=${address}`]);
    const imported = await gaios([
      'checkpoint',
      'import',
      '--as',
      'production',
      copy,
      ...named,
      '--out',
      out,
      '--json',
    ]);
    expect(imported).toMatchObject({ code: 0, err: '' });
    const folderOf = (nodeId: number): string => join(out, `node-${nodeId}`);
    const after = await Promise.all(fresh.map(({ nodeId }) => boot(nodeId, fresh, folderOf(nodeId))));
    const [restored] = after;
    const target = must(restored).node;
    const expected = [...Array.from({ length: 10 }, (_, at) => `a${2 * at}`), 'paid'];
    expect(await itemsOf(target, 0)).toEqual(expected);
    expect(await itemsOf(target, 1)).toHaveLength(10);
    // The request was executed in the old cluster, and the new one remembers its result.
    const again = await target.propose(0, bytes('paid'), MACHINE, { requestId: requestId(1) });
    expect(again.result).toBe(first.result);
    expect(must(restored).lists.map((list) => list.executed)).toEqual([0, 0]);
    expect((await target.read<number>(1, 2, undefined)).result).toBe(10);
    await target.propose(1, bytes('more'), 2);
    expect((await target.read<number>(1, 2, undefined)).result).toBe(11);
    expect(must(restored).stored.executed).toBe(1);
    for (const { node: each } of after) await each.propose(0, bytes(`from ${each.nodeId}`), MACHINE);
    await until('all to have executed everything', () =>
      after.every(({ lists }) => must(lists[0]).items.length === expected.length + 3),
    );
    // Both clusters have a node 2, and neither has received anything from the other.
    expect(await itemsOf(node, 0)).toEqual([...expected, 'too late']);
    const gids = (each: Node): number[] => each.status().groups.map(({ gid }) => gid);
    expect(gids(target)).not.toEqual(gids(node));
    expect(gids(must(after[1]).node)).toEqual(gids(target));

    // A node with an old folder at the address of a new node is refused.
    await stop(must(after[0]).node);
    await stop(must(before[1]).node);
    for (const each of databases)
      if (each === must(after[0]).stored || each === must(before[1]).stored) each.close();
    const stranger = await boot(2, fresh, join(directory, 'old-2'));
    await must(after[1]).node.propose(0, bytes('without it'), MACHINE);
    expect(must(stranger.lists[0]).items).not.toContain('without it');
    await stop(stranger.node);
    stranger.stored.close();
    const back = await boot(2, fresh, folderOf(2));
    await until('node 2 to follow again', () => must(back.lists[0]).items.includes('without it'));
    expect(await itemsOf(back.node, 0)).toEqual([...must(after[1]?.lists[0]).items]);
  },
  LONG_MS,
);

test(
  'a backup that is restored on only one of the nodes: both sides report two clusters',
  async () => {
    const before = await bootOld();
    const [one, two] = [must(before[0]), must(before[1])];
    for (let groupIdx = 0; groupIdx < GROUPS; groupIdx++) {
      await one.node.propose(groupIdx, bytes('a'), MACHINE);
      await one.node.checkpoint(groupIdx);
    }
    const members = one.node.showMembership(0).members.map(({ nodeId, address }) => ({ nodeId, address }));
    const out = join(directory, 'new');
    const named = members.flatMap(({ nodeId, address }) => ['--node', `${nodeId}=${address}`]);
    expect(
      await gaios([
        'checkpoint',
        'import',
        '--as',
        'production',
        join(directory, 'old-1'),
        ...named,
        '--out',
        out,
      ]),
    ).toMatchObject({ code: 0 });
    await stop(one.node);
    const restored = await boot(1, members, join(out, 'node-1'));
    const says = ({ node }: Booted, id: number): boolean =>
      node.status().notices.some((line) => line.includes(`node ${id} belongs to a different cluster`));
    await until('both sides to report it', () => says(two, 1) && (says(restored, 2) || says(restored, 3)));
    expect(says(two, 3)).toBe(false);
  },
  LONG_MS,
);

test(
  'a backup can be made under constant load',
  async () => {
    const before = await bootOld();
    const { node } = must(before[0]);
    const diverged: unknown[] = [];
    for (const each of before) each.node.on('checkpointDivergence', (event) => diverged.push(event));
    const row = new Uint8Array(50_000);
    for (let at = 0; at < 200; at++) await node.propose(0, row, 2);
    const during = { isOver: false, proposed: 0 };
    const client = async (): Promise<void> => {
      for (; !during.isOver; during.proposed++) await node.propose(0, row.subarray(0, 100), 2);
    };
    const clients = Promise.all(Array.from({ length: 10 }, client));
    await until('some operations to be executed', () => during.proposed > 50);
    const admin = adminOf(node);
    const atBegin = during.proposed;
    const created = await gaios(['checkpoint', 'create', ...admin, '--json']);
    expect(created).toMatchObject({ code: 0, err: '' });
    const copy = join(directory, 'copy');
    expect(await gaios(['checkpoint', 'export', join(directory, 'old-1'), '--to', copy])).toMatchObject({
      code: 0,
      err: '',
    });
    expect(during.proposed).toBeGreaterThan(atBegin + 20);
    during.isOver = true;
    await clients;
    // All three nodes have made the same checkpoint.
    const made = before.map((each) => must(each.node.listCheckpoints(0).at(-1)));
    expect(new Set(made.map(({ id }) => id)).size).toBe(1);
    expect(diverged).toEqual([]);

    const [fresh] = await localAddresses([9]);
    const target = must(fresh);
    const out = join(directory, 'new');
    const named = ['--node', `${target.nodeId}=${target.address}`];
    expect(
      await gaios(['checkpoint', 'import', '--as', 'production', copy, ...named, '--out', out]),
    ).toMatchObject({ code: 0 });
    const after = await boot(9, [target], join(out, 'node-9'));
    const held = (await after.node.read<number>(0, 2, undefined)).result;
    expect(held).toBeGreaterThanOrEqual(200 + atBegin);
    expect(held).toBeLessThanOrEqual(200 + during.proposed);
    expect((await after.node.propose(0, row, 2)).result).toBe(1);
    expect((await after.node.read<number>(0, 2, undefined)).result).toBe(held + 1);
  },
  LONG_MS,
);

test(
  'a group that was destroyed and created again exists in a cluster made from a backup',
  async () => {
    const nodes = await localAddresses([1]);
    const oldFolder = join(directory, 'old-1');
    const { node, stored } = await boot(1, nodes, oldFolder);
    await node.destroyGroup(1);
    await node.createGroup({ groupIdx: 1, members: [1], kind: '' });
    await node.propose(1, bytes('a'), MACHINE);
    for (const groupIdx of [0, 1]) await node.checkpoint(groupIdx);
    await stop(node);
    stored.close();
    const out = join(directory, 'new');
    const named = `1=${must(nodes[0]).address}`;
    const imported = await gaios([
      'checkpoint',
      'import',
      '--as',
      'production',
      oldFolder,
      '--node',
      named,
      '--out',
      out,
    ]);
    expect(imported).toMatchObject({ code: 0, err: '' });
    const after = await boot(1, nodes, join(out, 'node-1'));
    await until('the node to know the second incarnation of group 1', () =>
      after.node.showGroups().some(({ groupIdx, life }) => groupIdx === 1 && life === 1),
    );
    await after.node.propose(1, bytes('b'), MACHINE);
    expect(await itemsOf(after.node, 1)).toEqual(['a', 'b']);
  },
  LONG_MS,
);
