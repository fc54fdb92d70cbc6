/** Copies of a cluster, old disks and old computers beside a cluster that serves, with real sockets and real disks. */

import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { freePort } from '../../../../test/support/ports.ts';
import { connect } from '../../../typed/client/src/index.ts';
import { Node, StrictMachine, unchecked, type NodeOptions } from '../../../node/src/index.ts';
import { until as untilNamed } from '@gaios/test-harness/sockets';
import { Authority } from '@gaios/test-harness/certificates';
import { gaios, repairFolders } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

class List extends StrictMachine {
  static smId = 1;
  state = { items: [] as string[] };
  add = this.command(unchecked<string>(), (item) => this.state.items.push(item));
  all = this.view(() => this.state.items);
}

const LONG_MS = 120_000;
const authority = new Authority();
const credentials = {
  'a secret': () => ({ secret: 'a secret that all nodes share' }),
  certificates: (nodeId) => ({ tls: authority.node(nodeId) }),
};
const tuning = { transportRefusedRetryMs: 300, transportBackoffMaxMs: 300, transportProbeMs: 300 };

let ports: number[];
let credentialsOf: (nodeId: number) => Partial<NodeOptions>;
const running = new Set<Node>();

const at = (nodeId: number, host = nodeId) => ({ nodeId, address: `127.0.0.1:${ports[host - 1]}` });
const production = () => [at(1), at(2), at(3)];
/** Node 3 has the address of production's node 3. */
const staging = () => [at(1, 4), at(2, 5), at(3)];

const start = async (folder: string, nodeId: number, nodes, more: Partial<NodeOptions> = {}) => {
  const node = await Node.run({
    nodeId,
    nodes,
    dataDir: join(directory, folder),
    timeoutMs: 30_000,
    tuning,
    stateMachines: () => [new List()],
    ...credentialsOf(nodeId),
    ...more,
  });
  running.add(node);
  return node;
};
const boot = (nodeId: number, more?: Partial<NodeOptions>) => start(`${nodeId}`, nodeId, production(), more);
const bootAll = (more?: (nodeId: number) => Partial<NodeOptions>) =>
  Promise.all([1, 2, 3].map((nodeId) => boot(nodeId, more?.(nodeId))));

const facts = () => [...running].map((node) => `${node.nodeId}: ${noticesOf(node)}`).join('\n');
const until = (condition: () => boolean) => untilNamed(String(condition), condition, { facts });
const add = (node: Node, item: string) => node.machine(List).add(item);
const noticesOf = (node: Node) => node.status().notices.join('\n');
const says = (node: Node, text: string) => until(() => noticesOf(node).includes(text));
const isLinked = (node: Node, nodeId: number) =>
  node.status().peers.some((peer) => peer.nodeId === nodeId && peer.state === 'up');
const stateOf = (node: Node) => node.status().groups[0]?.state;

/** Puts the contents of one folder into another. The database keeps its inode, as in the snapshot of a volume. */
const overwrite = (folder: string, from: string): void => {
  const [to, source] = [join(directory, folder), join(directory, from)];
  for (const name of readdirSync(to)) if (name !== 'gaios.db') rmSync(join(to, name), { recursive: true });
  for (const name of readdirSync(source)) {
    if (name === 'gaios.db') writeFileSync(join(to, name), readFileSync(join(source, name)));
    else cpSync(join(source, name), join(to, name), { recursive: true });
  }
};

/** Rolls these nodes back to before the item `today`, and leaves them stopped. Returns the nodes that still run. */
const rollBack = async (nodeIds: readonly number[]): Promise<Node[]> => {
  const nodes = await bootAll();
  await add(nodes[0], 'yesterday');
  for (const nodeId of nodeIds) {
    await nodes[nodeId - 1].close();
    cpSync(join(directory, `${nodeId}`), join(directory, `snapshot-${nodeId}`), { recursive: true });
    nodes[nodeId - 1] = await boot(nodeId);
    // A node that knows the leader has exchanged heartbeats with its peers.
    await add(nodes[nodeId - 1], 'today');
    await until(() => nodes[0].readiness({ forRestart: true }).ready);
  }
  for (const nodeId of nodeIds) await nodes[nodeId - 1].close();
  for (const nodeId of nodeIds) overwrite(`${nodeId}`, `snapshot-${nodeId}`);
  return nodes.filter(({ nodeId }) => !nodeIds.includes(nodeId));
};

const repair = (...folders: string[]) => repairFolders(folders.map((folder) => join(directory, folder)));

beforeEach(async () => {
  ports = await Promise.all(Array.from({ length: 9 }, freePort));
  credentialsOf = credentials['a secret'];
});

afterEach(async () => {
  await Promise.all([...running].map((node) => node.close()));
  running.clear();
}, LONG_MS);

describe.each(Object.keys(credentials))('with %s', (name) => {
  beforeEach(() => {
    credentialsOf = credentials[name];
  });

  test(
    'a restored copy takes no place in production, and gets none of its clients',
    async () => {
      const clients = (host: number) => ({
        clients: { address: `127.0.0.1:${ports[5 + host]}`, allowAnonymous: true },
      });
      let [one, two, three] = await bootAll(clients);
      await add(one, 'first');
      await one.backup({ to: join(directory, 'backup') });
      const members = staging().flatMap(({ nodeId, address }) => ['--node', `${nodeId}=${address}`]);
      await gaios([
        'checkpoint',
        'import',
        '--as',
        'production',
        join(directory, 'backup'),
        ...members,
        '--out',
        join(directory, 'copy'),
      ]);
      const client = await connect(three.clientUrl, { timeoutMs: 30_000 });
      await one.close();
      // The copy also gets the port on which the client knows node 1.
      const copy = await start('copy/node-1', 1, staging(), clients(1));
      await start('copy/node-2', 2, staging());
      await says(three, 'node 1 belongs to a different cluster');
      await says(copy, 'node 3 belongs to a different cluster');
      one = await boot(1);
      await until(() => isLinked(one, 3));
      await two.close();
      for (const item of ['second', 'third']) await client.machine(List).add(item);
      await client.close();
      expect(await one.machine(List).all()).toEqual(['first', 'second', 'third']);
      expect(await copy.machine(List).all()).toEqual(['first']);
      expect(isLinked(copy, 3)).toBe(false);
    },
    LONG_MS,
  );

  test(
    'an empty node gets nothing at another address, until the member is moved there',
    async () => {
      const [one, , three] = await bootAll();
      await add(one, 'first');
      await one.close();
      const empty = await start('empty', 1, [at(1, 4), at(2), at(3)]);
      await says(three, `gaios member move 1 ${at(1, 4).address}`);
      await says(empty, 'gaios member move 1');
      for (const node of [three, empty])
        expect(noticesOf(node)).toMatch(/may belong to another cluster.*gives it the cluster's data/);
      expect(empty.status().groups[0]).toMatchObject({ gid: 0, chosenUpTo: 0 });
      await three.changeAllGroups({ kind: 'changeAddress', ...at(1, 4) });
      await until(() => stateOf(empty) === 'running');
      expect(await empty.machine(List).all()).toEqual(['first']);
    },
    LONG_MS,
  );

  test(
    'a majority that was rolled back does not serve, even without the intact node, and a repair loses nothing',
    async () => {
      const [one] = await rollBack([2, 3]);
      let copies = await Promise.all([2, 3].map((nodeId) => boot(nodeId)));
      for (const node of copies) await says(node, 'neither votes nor serves');
      await says(one, 'gaios repair plan');
      await Promise.all([one, ...copies].map((node) => node.close()));
      copies = await Promise.all([2, 3].map((nodeId) => boot(nodeId)));
      for (const node of copies) {
        await expect(node.propose(0, new Uint8Array(1), 1)).rejects.toMatchObject({ code: 'GROUP_STOPPED' });
        expect(node.readiness({ forTraffic: true }).ready).toBe(false);
        await node.close();
      }
      await repair('1', '2', '3');
      await Promise.all([2, 3].map((nodeId) => boot(nodeId)));
      expect(await (await boot(1)).machine(List).all()).toEqual(['yesterday', 'today', 'today']);
    },
    LONG_MS,
  );

  test(
    'initial voters that have lost their disks bootstrap no second cluster, also after a restart',
    async () => {
      const initialVoters = await bootAll();
      await add(initialVoters[0], 'first');
      const four = await start('4', 4, [...production(), { ...at(4), role: 'learner' }]);
      await initialVoters[0].addMember(0, 4, at(4).address);
      await Promise.all(initialVoters.map((node) => node.close()));
      for (const nodeId of [1, 2, 3]) rmSync(join(directory, `${nodeId}`), { recursive: true });
      const first = await boot(1);
      await says(first, `add 4=${at(4).address} to the \`nodes\` option`);
      await Promise.all([first.close(), four.close()]);
      const [one] = await bootAll();
      await until(() => isLinked(one, 2) && isLinked(one, 3));
      await expect(one.machine(List).add('new', { timeoutMs: 1_500 })).rejects.toThrow(
        'may not bootstrap it',
      );
      expect(noticesOf(one)).toContain('To begin a new cluster on purpose');
    },
    LONG_MS,
  );

  test(
    'the bound disk takes the place of a removed computer that has connected first',
    async () => {
      const [one, two, three] = await bootAll();
      await add(one, 'first');
      await three.close();
      await add(one, 'second');
      await one.removeMember(0, 3);
      const moved = [at(1), at(2), { ...at(3, 4), role: 'learner' }];
      let successor = await start('successor', 3, moved);
      await one.addMember(0, 3, at(3, 4).address);
      await successor.close();
      const old = await boot(3);
      await until(() => isLinked(old, 1) && isLinked(old, 2));
      successor = await start('successor', 3, moved);
      await two.close();
      expect(await add(successor, 'third')).toBe(3);
      await says(one, `a second process, whose options name ${at(3).address}`);
    },
    LONG_MS,
  );
});

test(
  'a node that was rolled back rebuilds from a quorum, and keeps its old folder',
  async () => {
    await rollBack([3]);
    const copy = await boot(3);
    await until(() => copy.status().state === 'storage-failed');
    expect(noticesOf(copy)).toContain('Restart this node');
    await copy.close();
    const three = await boot(3);
    await until(() => stateOf(three) === 'running');
    expect(await three.machine(List).all()).toEqual(['yesterday', 'today']);
    const [, keptIn] = /kept in (set-aside-\w+-1)/.exec(noticesOf(three)) ?? [];
    expect(existsSync(join(directory, '3', keptIn, 'gaios.db'))).toBe(true);
  },
  LONG_MS,
);

test(
  'a repair recognises a folder that was rolled back, although its node has never run on it',
  async () => {
    const [one] = await rollBack([2, 3]);
    await one.close();
    expect(await repair('1', '3')).toContain('TAKEN FOR SNAPSHOTS OR COPIES');
    const [, three] = await Promise.all([1, 3].map((nodeId) => boot(nodeId)));
    expect(await three.machine(List).all()).toEqual(['yesterday', 'today', 'today']);
  },
  LONG_MS,
);

test(
  'folders that were rolled back can be repaired if no other is left',
  async () => {
    const [one] = await rollBack([2, 3]);
    const copies = await Promise.all([2, 3].map((nodeId) => boot(nodeId)));
    for (const node of copies) await says(node, 'neither votes nor serves');
    await Promise.all([one, ...copies].map((node) => node.close()));
    await repair('2', '3');
    const [two] = await Promise.all([2, 3].map((nodeId) => boot(nodeId)));
    expect(await add(two, 'later')).toBeGreaterThan(1);
    expect(two.status().groups[0]?.members).toHaveLength(2);
  },
  LONG_MS,
);

test(
  'empty nodes that name themselves otherwise than their peers do are found by dialling',
  async () => {
    const named = (self: number) =>
      production().map((node) =>
        node.nodeId === self ? { ...node, address: `localhost:${ports[self - 1]}` } : node,
      );
    const listening = (nodeId: number) => ({ listenAddress: at(nodeId).address });
    const nodes = await Promise.all([1, 2, 3].map((id) => start(`${id}`, id, named(id), listening(id))));
    expect(await add(nodes[0], 'first')).toBe(1);
    await until(() => nodes.every((node) => !noticesOf(node).includes('refuse')));
  },
  LONG_MS,
);
