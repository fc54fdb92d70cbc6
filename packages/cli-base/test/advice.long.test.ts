/**
 * An operator does what the status or a refusal says (test/advice/list.ts). The cluster must then be healthy, and have
 * every acknowledged write that no text has warned of. Repairs need real folders, so these are real nodes in this process.
 */

import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { advised } from '../../../test/advice/list.ts';
import { freePort } from '../../../test/support/ports.ts';
import { Node, StrictMachine, unchecked, type NodeOptions } from '../../node/src/index.ts';
import { until as untilNamed } from '@gaios/test-harness/sockets';
import { writeCheckpoint } from '@gaios/test-harness/checkpoint-folders';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

jest.setTimeout(180_000);

class List extends StrictMachine {
  static smId = 1;
  state = { items: [] as string[] };
  add = this.command(unchecked<string>(), (item) => this.state.items.push(item));
  all = this.view(() => this.state.items);
}

const THREE = [1, 2, 3];
const tuning = { transportRefusedRetryMs: 300, transportBackoffMaxMs: 300, transportProbeMs: 300 };

let ports: number[];
let groupCount: number;
/** By host. A host has an address and a folder. Unless a test says otherwise, its number is the node's id. */
const running = new Map<number, Node>();

const at = (nodeId: number, host = nodeId) => ({ nodeId, address: `127.0.0.1:${ports[host]}` });
const folder = (host: number | string) => join(directory, `${host}`);
const node = (host: number) => running.get(host)!;

const boot = async (host: number, more: Partial<NodeOptions> = {}): Promise<Node> => {
  const started = await Node.run({
    nodeId: host,
    nodes: [...THREE.map((id) => at(id)), ...(host > 3 ? [{ ...at(host), role: 'learner' as const }] : [])],
    dataDir: folder(host),
    secret: SECRET,
    adminAddress: '127.0.0.1:0',
    synchronous: 'off',
    timeoutMs: 30_000,
    groupCount,
    tuning,
    stateMachines: () => [new List()],
    ...more,
  });
  running.set(host, started);
  return started;
};
const bootAll = (hosts = THREE) => Promise.all(hosts.map((host) => boot(host)));
const stop = async (...hosts: number[]) => {
  const nodes = hosts.map(node);
  for (const host of hosts) running.delete(host);
  await Promise.all(nodes.map((each) => each.close()));
};
const stopAll = () => stop(...running.keys());
const wipe = (host: number) => rmSync(folder(host), { recursive: true });

const snapshot = (host: number) => cpSync(folder(host), folder(`snapshot-${host}`), { recursive: true });
/** The database keeps its inode, as in the snapshot of a volume. */
const rollBack = (host: number): void => {
  const [to, from] = [folder(host), folder(`snapshot-${host}`)];
  for (const name of readdirSync(to)) if (name !== 'gaios.db') rmSync(join(to, name), { recursive: true });
  for (const name of readdirSync(from)) {
    if (name === 'gaios.db') writeFileSync(join(to, name), readFileSync(join(from, name)));
    else cpSync(join(from, name), join(to, name), { recursive: true });
  }
  rmSync(from, { recursive: true });
};

const run = (args: readonly (string | number)[], hosts = [...running.keys()]) => {
  const GAIOS_ADMIN = hosts.map((host) => node(host).adminAddress).join();
  return gaios(args, { env: { GAIOS_ADMIN, GAIOS_SECRET_FILE: folder('secret') } });
};
const succeeds = async (args: readonly (string | number)[], hosts?: number[]) => {
  const ran = await run(args, hosts);
  if (ran.code !== 0) throw new Error(`gaios ${args.join(' ')}: ${ran.out}${ran.err}`);
  return ran.out;
};
/** For commands that only look, and pass once the cluster has settled. */
const passes = async (args: readonly (string | number)[], hosts?: number[]) => {
  for (let tries = 0; tries < 150 && (await run(args, hosts)).code !== 0; tries++) await sleep(200);
  return succeeds(args, hosts);
};

const linesOf = (host: number): string => {
  const { notices, groups } = node(host).status();
  return [
    ...notices,
    ...groups.flatMap(({ reason = '', membershipSteps }) => [reason, ...membershipSteps]),
  ].join('\n');
};
const until = (condition: () => boolean) =>
  untilNamed(String(condition), condition, {
    limitMs: 30_000,
    facts: () => [...running.keys()].map((host) => `${host}: ${linesOf(host)}`).join('\n'),
  });
const says = async (host: number, text: string): Promise<string> => {
  await until(() => linesOf(host).includes(text));
  return linesOf(host);
};
const failureOf = (call: Promise<unknown>) => call.then(String, (error: Error) => error.message);

const add = (host: number, item: string) => node(host).machine(List).add(item);

const expectHealthy = async (items: readonly string[], hosts = [...running.keys()]): Promise<void> => {
  await passes(['status', '--check'], hosts);
  for (const host of hosts) expect(await node(host).machine(List).all()).toEqual(items);
  expect(await succeeds(['status'], hosts)).not.toMatch(/gaios (repair|member|rebalance)|stop this node/);
};

const begin = async (): Promise<void> => {
  await bootAll();
  await add(1, 'first');
  await expectHealthy(['first']);
};

/** Restarts the node around its snapshot, so that its peers see a later boot. */
const snapshotAndGoOn = async (...hosts: number[]): Promise<void> => {
  await stop(...hosts);
  for (const host of hosts) snapshot(host);
  await bootAll(hosts);
  await passes(['status', '--check']);
};

const repair = async (plan: readonly string[], hosts: readonly number[]): Promise<string> => {
  const folders = hosts.map(folder);
  const out = await succeeds([...plan, ...folders]);
  const [, apply = ''] = /gaios (repair apply .*) FOLDERS/.exec(out) ?? [];
  await succeeds([...apply.split(' '), ...folders]);
  return out;
};

/** "Start it with an empty folder, but only if `gaios disk check` passes". */
const emptyIf = async (check: readonly string[], host: number): Promise<void> => {
  if (running.has(host)) await stop(host);
  await passes(check);
  wipe(host);
  await boot(host);
};

beforeEach(async () => {
  ports = await Promise.all(Array.from({ length: 8 }, freePort));
  groupCount = 1;
  writeFileSync(folder('secret'), SECRET);
});

afterEach(stopAll);

test.each([1, 2])(
  'a majority was rolled back: the repair that node %i advises loses nothing',
  async (asked) => {
    await begin();
    await snapshotAndGoOn(2, 3);
    await add(2, 'second');
    await expectHealthy(['first', 'second']);
    await stop(2, 3);
    [2, 3].forEach(rollBack);
    await bootAll([2, 3]);
    // Node 2 may learn of the other copy before it learns of its own.
    const lines = await says(asked, asked === 1 ? 'gaios repair plan' : 'its disk is a restored copy');
    const plan =
      asked === 1 ? advised('no quorum without a copy', lines) : advised('own disk rolled back', lines);
    await stopAll();
    await repair(plan, THREE);
    await bootAll();
    await expectHealthy(['first', 'second']);
  },
);

/** Leaves all nodes stopped. The voters are snapshots from before `second`, which only the learner has. */
const loseVotersBesideLearner = async (): Promise<void> => {
  await begin();
  await boot(4);
  await node(1).addLearner(0, 4, at(4).address);
  await snapshotAndGoOn(...THREE);
  await add(1, 'second');
  await expectHealthy(['first', 'second']);
  await stopAll();
  THREE.forEach(rollBack);
};

test('after a repair of snapshots, a learner that returns stops nobody, and can be added again', async () => {
  await loseVotersBesideLearner();
  expect(await succeeds(['repair', 'plan', ...THREE.map(folder)])).toContain('--restored');
  expect(await repair(['repair', 'plan', '--restored'], THREE)).toContain('MAY BE LOST');
  await bootAll();
  await add(1, 'after');
  await boot(4);
  const check = advised('refused as removed', await says(4, 'is removed'));
  await expectHealthy(['first', 'after'], THREE);
  await emptyIf(check, 4);
  await succeeds(['member', 'add', 4, at(4).address], THREE);
  await expectHealthy(['first', 'after']);
});

test('without that repair, the learner stops the voters, and their advice lets the operator keep the new writes', async () => {
  await loseVotersBesideLearner();
  await bootAll();
  await add(1, 'after');
  await boot(4);
  for (const host of THREE) await says(host, 'neither votes nor serves');
  const plan = advised('own disk rolled back', linesOf(1));
  await stopAll();
  const { err } = await run([...plan, ...[1, 2, 3, 4].map(folder)]);
  expect(err).toMatch(/REPAIR_UNDECIDED.*two histories.*are lost\. Plan again with --restored/);
  expect(err).toContain(`is in ${folder(4)}, and ends with instance`);
  await repair(plan, THREE);
  await bootAll();
  await expectHealthy(['first', 'after']);
});

test("repaired copies are a cluster of their own, and take no place of production's", async () => {
  await begin();
  await stopAll();
  const copies = [4, 5, 6];
  for (const host of copies) cpSync(folder(host - 3), folder(host), { recursive: true });
  await repair(['repair', 'plan', '--restored'], copies);
  await bootAll([2, 3]);
  const nodes = copies.map((host) => at(host - 3, host));
  await Promise.all(copies.map((host) => boot(host, { nodeId: host - 3, nodes })));
  await add(4, 'staging');
  await add(2, 'production');
  expect(node(2).status().peers).not.toContainEqual(expect.objectContaining({ nodeId: 1, state: 'up' }));
  for (const host of copies)
    await succeeds(advised('other address on record', await says(host, 'on record')), copies);
  await boot(1);
  await expectHealthy(['first', 'staging'], copies);
  await expectHealthy(['first', 'production'], THREE);
});

test.each(['member', 'new node'])(
  'an empty node at another address is moved as the %s advises',
  async (who) => {
    await begin();
    await stop(1);
    await boot(4, { nodeId: 1, nodes: [at(1, 4), at(2), at(3)] });
    const move =
      who === 'member'
        ? advised('unknown disk elsewhere', await says(2, 'gaios member move'))
        : advised('refused for its address', await says(4, 'gaios member move'));
    // The refused node is named first.
    await succeeds(
      move.map((word) => (word === 'ADDRESS' ? at(1, 4).address : word)),
      [4, 2, 3],
    );
    await expectHealthy(['first']);
  },
);

test('a node that was rolled back rebuilds even if its program ends at once, and all its old disks are named', async () => {
  await begin();
  for (const _ of [1, 2]) {
    await snapshotAndGoOn(3);
    await stop(3);
    rollBack(3);
    // Such a program sees its first call fail.
    const starts = async () => {
      const failure = await failureOf(boot(3).then(() => node(3).machine(List).all()));
      if (failure !== 'first' && running.has(3)) await stop(3);
      return failure === 'first';
    };
    expect((await starts()) || (await starts()) || (await starts())).toBe(true);
    await expectHealthy(['first']);
  }
  const aside = readdirSync(folder(3)).filter((name) => name.startsWith('set-aside-'));
  expect(aside.filter((name) => linesOf(3).includes(name))).toHaveLength(2);
  await passes(advised('disk replaced', linesOf(3)));
  for (const name of aside) rmSync(join(folder(3), name), { recursive: true });
  expect(node(3).status().notices).toEqual([]);
  await expectHealthy(['first']);
});

test.each(['repairs', 'begins anew'])(
  'two voters have lost their disks, and the operator %s',
  async (does) => {
    await begin();
    await stop(1, 2);
    [1, 2].forEach(wipe);
    await bootAll([1, 2]);
    for (const host of THREE) await says(host, 'cannot get a leader');
    const plan = advised('voters on new disks', linesOf(1));
    await stopAll();
    if (does === 'repairs') await repair(plan, THREE);
    else THREE.forEach(wipe);
    await bootAll();
    await expectHealthy(does === 'repairs' ? ['first'] : []);
  },
);

test('a removed node that has seen more of the disks is to be stopped, and not the cluster', async () => {
  await begin();
  await snapshotAndGoOn(1, 2);
  await stopAll();
  [1, 2].forEach(rollBack);
  await bootAll([1, 2]);
  await add(1, 'after');
  await succeeds(['member', 'remove', 3, '--force']);
  await boot(3);
  expect(await says(1, 'Stop the process at')).not.toContain('stop this node');
  await stop(3);
  await expectHealthy(['first', 'after']);
});

test('an old disk that returns after its successor was bound is emptied', async () => {
  await begin();
  await stop(3);
  renameSync(folder(3), folder('old'));
  await boot(3);
  await expectHealthy(['first']);
  await stop(3);
  wipe(3);
  renameSync(folder('old'), folder(3));
  await boot(3);
  await emptyIf(advised('binding lost', await says(3, 'permanently lost')), 3);
  await expectHealthy(['first']);
});

test('a removed node is added again', async () => {
  await begin();
  await succeeds(['member', 'remove', 3]);
  const check = advised('removed from group 0', await says(3, 'If you want to add it again'));
  const addAgain = (timeoutMs: number) => node(1).addMember(0, 3, at(3).address, { timeoutMs });
  expect(advised('added with its old folder', await failureOf(addAgain(3_000)))).toEqual(check);
  await emptyIf(check, 3);
  await addAgain(30_000);
  await expectHealthy(['first']);
});

test('a node returns to a group that it has left', async () => {
  groupCount = 2;
  await begin();
  const list = (host: number) => node(host).machine(List, { groupIdx: 1 });
  await list(1).add('other');
  await node(1).removeMember(1, 3);
  await node(1).addLearner(1, 3, at(3).address);
  const rebalance = advised('disk has left a group', await says(3, 'has left the group before'));
  await succeeds(rebalance.map((word) => (word === 'N' ? 3 : word)));
  expect(
    node(1)
      .showMembership(1)
      .members.map(({ role }) => role),
  ).toEqual(['voter', 'voter', 'voter']);
  await expectHealthy(['first']);
  expect(await list(3).all()).toEqual(['other']);
});

test('a node was added at a wrong address', async () => {
  await begin();
  await boot(4, { nodes: [at(1), { ...at(4), role: 'learner' }] });
  const addAt = (address: string, timeoutMs: number) => node(1).addMember(0, 4, address, { timeoutMs });
  await node(1).addLearner(0, 4, '127.0.0.1:1');
  expect(await failureOf(addAt('127.0.0.1:1', 2_000))).toContain('node 4 does not answer at 127.0.0.1:1');
  const move = advised('added at another address', await failureOf(addAt(at(4).address, 30_000)));
  await succeeds(
    move.map((word) => (word === 'ADDRESS' ? at(4).address : word)),
    THREE,
  );
  await addAt(at(4).address, 30_000);
  await expectHealthy(['first']);
});

test('a new node that the members refuse is added', async () => {
  await begin();
  await boot(4);
  const refusal = () =>
    node(4)
      .status()
      .peers.find(({ state }) => state === 'refused')?.reason;
  await until(() => refusal() !== undefined);
  await succeeds([...advised('not added yet', refusal()), 4, at(4).address], THREE);
  await expectHealthy(['first']);
});

test('a node of another cluster was added by mistake, and is removed', async () => {
  await begin();
  await boot(4, { nodes: [at(4)] });
  await add(4, 'other');
  const refusal = await failureOf(node(1).addMember(0, 4, at(4).address, { timeoutMs: 3_000 }));
  await succeeds(advised('added node refuses', refusal), THREE);
  await expectHealthy(['first'], THREE);
  await expectHealthy(['other'], [4]);
});

test('a node that is gone for good is removed, as the console advises', async () => {
  await begin();
  await stop(3);
  await add(1, 'second');
  await until(() =>
    node(1)
      .status()
      .peers.some(({ state }) => state === 'down'),
  );
  // The console gives a node that has stopped in order a minute to return.
  let remedy: RegExpExecArray | null = null;
  for (let tries = 0; remedy === null && tries < 500; tries++, await sleep(200)) {
    const overview = await (await fetch(`http://${node(1).adminAddress}/console/overview`)).text();
    remedy = /"purpose":"([^"]*)","command":"([^"]*)"/.exec(overview);
  }
  await succeeds(advised('node down', `${remedy?.[1]}: \`${remedy?.[2]}\``));
  await expectHealthy(['first', 'second']);
});

test('a node of three is gone for good, and is replaced as the status advises', async () => {
  await begin();
  await stop(3);
  await add(1, 'second');
  await emptyIf(advised('node down, and none has room', await succeeds(['status'])), 3);
  await expectHealthy(['first', 'second']);
});

test('a node of four is gone for good, and is drained and removed as the status advises', async () => {
  groupCount = 4;
  await begin();
  await boot(4);
  await succeeds(['member', 'add', 4, at(4).address]);
  await succeeds(['rebalance', '--replicas', 3]);
  await stop(3);
  const status = await succeeds(['status']);
  await succeeds(advised('node down, and others have room', status));
  await succeeds(/then `gaios ([^`]+)/.exec(status)![1].split(' '));
  await expectHealthy(['first']);
  for (const { members } of node(1).showGroups())
    expect(members.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)).toEqual([1, 2, 4]);
});

test('a group that cannot be bootstrapped is destroyed, and created again', async () => {
  await begin();
  await stop(3);
  const create = (members: number[], timeoutMs: number) =>
    node(1).createGroup({ groupIdx: 7, members, kind: '' }, { timeoutMs });
  const destroy = advised('created without voters', await failureOf(create([1, 3], 3_000)));
  expect(advised('not bootstrapped', await says(1, 'and waits for'))).toEqual(destroy);
  expect(
    advised('not bootstrapped, so no change', await failureOf(node(1).addMember(7, 2, at(2).address))),
  ).toEqual(destroy);
  await succeeds(destroy);
  // This time the group does not run on the node that is asked.
  await failureOf(create([2, 3], 3_000));
  const ends = await node(1).changeAllGroups({ kind: 'removeMember', nodeId: 3 });
  const errors = ends.map((end) => ('error' in end ? String(end.error) : ''));
  await succeeds(advised('not bootstrapped, so still a member', errors.join('\n')));
  await create([1, 2], 30_000);
  await succeeds(['member', 'remove', 3]);
  await expectHealthy(['first']);
});

test.each(['gaios.marker', 'gaios.db'])(
  'a node that has lost %s starts with an empty folder',
  async (file) => {
    await begin();
    await stop(3);
    rmSync(join(folder(3), file));
    const refusal = await failureOf(boot(3));
    const check =
      file === 'gaios.db' ? advised('database missing', refusal) : advised('marker lost', refusal);
    await emptyIf(
      check.map((word) => (word === 'NODE' ? '3' : word)),
      3,
    );
    await expectHealthy(['first']);
  },
);

test('the notice about a moved folder advises adoption until the new disk is bound, and not if the old one is damaged', async () => {
  const move = (host: number): void => {
    snapshot(host);
    wipe(host);
    renameSync(folder(`snapshot-${host}`), folder(host));
  };
  await begin();
  await stopAll();
  THREE.forEach(move);
  await bootAll();
  const commands = THREE.map((host) => [
    ...advised('moved disk replaced', linesOf(host)),
    '--yes',
    folder(host),
  ]);
  await stopAll();
  for (const command of commands) await succeeds(command);
  await bootAll();
  await expectHealthy(['first']);

  await stop(3);
  move(3);
  await boot(3);
  await until(() => !linesOf(3).includes('disk adopt'));
  expect(linesOf(3)).toContain('counts as lost');
  await expectHealthy(['first']);

  await stopAll();
  writeFileSync(join(folder(2), 'gaios.db'), Buffer.alloc(8192, 1));
  await boot(2);
  expect(linesOf(2)).toContain('counts as lost: what it holds is damaged');
  expect(linesOf(2)).not.toContain('disk adopt');
});

test('the only node has been moved, and has then lost its marker', async () => {
  const alone = { nodes: [at(1)], ifMoved: 'refuse' as const };
  await boot(1, alone);
  await add(1, 'first');
  await stop(1);
  snapshot(1);
  wipe(1);
  renameSync(folder('snapshot-1'), folder(1));
  await succeeds([...advised('folder moved', await failureOf(boot(1, alone))), '--yes', folder(1)]);
  rmSync(join(folder(1), 'gaios.marker'));
  expect(await failureOf(boot(1, alone))).toContain('Otherwise run `gaios disk mend-marker`');
  await succeeds(['disk', 'mend-marker', '--yes', folder(1)]);
  await boot(1, alone);
  await expectHealthy(['first']);
});

test('a checkpoint with a machine that is ahead is replaced by a new one', async () => {
  await boot(1, { nodes: [at(1)] });
  await add(1, 'first');
  await writeCheckpoint(folder(1), { instanceId: 1, bytes: Uint8Array.of(1), heldBy: 2 });
  const exporting = ['checkpoint', 'export', folder(1), '--to', folder('backup')];
  await succeeds(advised('checkpoint ahead', (await run(exporting)).err));
  await succeeds(exporting);
  await expectHealthy(['first']);
});

test('a backup of checkpoints that do not fit together succeeds after new ones were made', async () => {
  await boot(1, { nodes: [at(1)] });
  await add(1, 'first');
  await node(1).createGroup({ groupIdx: 7, members: [1], kind: '' });
  await node(1).checkpoint(0);
  await succeeds(['group', 'destroy', 7, '--delete-data']);
  await node(1).createGroup({ groupIdx: 7, members: [1], kind: '' });
  await node(1).checkpoint(7);
  const exporting = ['checkpoint', 'export', folder(1), '--to', folder('backup')];
  await succeeds(advised('checkpoints do not fit', (await run(exporting)).err));
  await succeeds(exporting);
  await expectHealthy(['first']);
});
