/** Mistakes that start a second cluster beside production, with the same node ids and an address of production. */

import { violated } from '@gaios/testkit-base/internal';
import { List, MAIN, type Computer } from './computer.ts';
import { membersAt, type Estate } from './estate.ts';

const APART = 'apart';

/** Three computers for staging. The one with the id of `shared` has the address of that node of production. */
const stagingBeside = (estate: Estate, shared: Computer): { own: Computer[]; twin: Computer } => {
  const hosts = [1, 2, 3].map((nodeId) => (nodeId === shared.nodeId ? shared.host : estate.newHost()));
  const nodes = membersAt(hosts);
  const all = hosts.map((host, at) => estate.add({ cluster: 'staging', nodeId: at + 1, host, nodes }));
  const twin = all[shared.nodeId - 1] as Computer;
  return { own: all.filter((computer) => computer !== twin), twin };
};

/**
 * Gives staging what an import of a backup would: production's data under new history ids, on new disks. Meanwhile the
 * twin stands in for the shared address, in another segment, where it also takes the port for clients from `shared`.
 */
const restore = async (estate: Estate, shared: Computer, all: readonly Computer[]): Promise<void> => {
  const backup = (await estate.items()).slice(0, 5);
  shared.kill();
  for (const computer of all) computer.moveTo(APART);
  for (const computer of all) computer.start();
  await estate.until('staging is restored', () => all.every(({ serves }) => serves));
  const list = all[0]?.node?.machine(List);
  await estate.complete('staging has the backup', Promise.all(backup.map(async (item) => list?.add(item))));
};

/** Restarts the nodes of production that have namesakes in staging, and lets staging purge meanwhile. */
const restartBeside = async (
  estate: Estate,
  shared: Computer,
  staging: readonly Computer[],
): Promise<void> => {
  for (const { nodeId, node } of staging) {
    const computer = estate.production[nodeId - 1] as Computer;
    computer.kill();
    await estate.pass(500, 6_000);
    node?.purge({ timeoutMs: 2_000 }).catch(() => {});
    await estate.pass(100, 1_000);
    computer.start();
    await estate.until(`${computer.name} is back`, () => computer.serves && shared.isConnectedTo(computer));
    await estate.served();
  }
};

const reports = (estate: Estate, computer: Computer, text: string): Promise<void> =>
  estate.until(`${computer.name} says "${text}"`, () => computer.notices.includes(text));

/** A new cluster, whose `nodes` option still has an address of production. */
export const newCluster = async (estate: Estate): Promise<void> => {
  const shared = estate.production[estate.random.below(3)] as Computer;
  const { own } = stagingBeside(estate, shared);
  for (const computer of own) computer.start();
  await reports(estate, shared, 'it may belong to another cluster');
  await restartBeside(estate, shared, own);
  if (!estate.random.chance(0.5)) return;
  // Now the nodes that share the address are all empty.
  shared.mount();
  shared.start();
  await estate.until('the empty node has rebuilt', () => shared.serves);
};

/** A backup that was restored with an address of production. */
export const restoredCluster = async (estate: Estate): Promise<void> => {
  const shared = estate.production[estate.random.below(3)] as Computer;
  const { own, twin } = stagingBeside(estate, shared);
  await restore(estate, shared, [...own, twin]);
  twin.kill();
  if (estate.random.chance(0.3)) shared.mount();
  for (const computer of own) computer.moveTo(MAIN);
  shared.start();
  await estate.until(`${shared.name} is back`, () => shared.serves);
  await reports(estate, shared, 'belongs to a different cluster');
  await restartBeside(estate, shared, own);
};

/** A node of staging gets the address of a node of production that is down. The client has learned it, or was given it. */
export const reusedAddress = async (estate: Estate): Promise<void> => {
  const shared = estate.production[estate.random.below(3)] as Computer;
  const { own, twin } = stagingBeside(estate, shared);
  await restore(estate, shared, [...own, twin]);
  for (const computer of [...own, twin]) computer.moveTo(MAIN);
  await estate.served();
  // The client loses its connections, and dials every address that it knows. It was given that of node 1, and may follow
  // that address to another cluster once no other address answers.
  const others = estate.production.filter((computer) => computer !== shared);
  for (const down of shared.nodeId === 1 ? others.map((computer) => [computer]) : [others]) {
    for (const computer of down) computer.kill();
    await estate.pass(1_000, 4_000);
    for (const computer of down) computer.start();
    await estate.served(8);
  }
  twin.kill();
};

/** A backup is restored with production's addresses, but only one node is started on its new folder. */
export const partlyRestored = async (estate: Estate): Promise<void> => {
  const shared = estate.production[estate.random.below(3)] as Computer;
  const all = estate.production.map(({ nodeId, host, nodes }) =>
    estate.add({ cluster: 'staging', nodeId, host, nodes, clientHost: estate.newHost() }),
  );
  await restore(estate, shared, all);
  const twin = all[shared.nodeId - 1] as Computer;
  for (const computer of all) if (computer !== twin) computer.kill();
  twin.moveTo(MAIN);
  for (const computer of [...estate.production, twin])
    if (computer !== shared) await reports(estate, computer, 'belongs to a different cluster');
  await estate.served();
};

/** All computers are cloned. The clones run by themselves at first, and then reach production. */
export const clonedCluster = async (estate: Estate): Promise<void> => {
  const hosts = estate.production.map(() => estate.newHost());
  const clones = estate.production.map(({ nodeId, disk }, at) => {
    const clone = estate.add({ cluster: 'staging', nodeId, host: hosts[at] ?? 0, nodes: membersAt(hosts) });
    clone.mountCopy(disk.clone());
    clone.moveTo(APART);
    return clone;
  });
  const isIdle = estate.random.chance(0.5);
  if (!isIdle) await estate.served();
  estate.isQuiet = isIdle;
  for (const clone of clones) clone.start();
  await estate.pass(2_000, 4_000);
  // Each clone looks for a peer at its address in the log, which is production's.
  const [gone, ...others] = clones;
  gone?.kill();
  for (const clone of others) clone.moveTo(MAIN);
  await estate.until('production reports a clone', () =>
    estate.production.some(({ notices }) => /restored copy|second process|seen a later state/.test(notices)),
  );
  await estate.pass(1_000, 4_000);
  if (clones.some(({ setAside }) => setAside !== undefined))
    violated('two clusters', 'a clone gives up its disk, to join production');
};
