/** The rows of the meter, and the processes that they run on. */

import { startGaiosServers } from '../clients/gaios-servers.ts';
import { Cluster } from '../cluster/cluster.ts';
import { Floor, FLOOR } from '../floor/floor.ts';
import { launch, type Build } from '../harness/builds.ts';
import type { Child } from '../harness/child.ts';
import { freePorts, makeFolder } from '../harness/work-dir.ts';
import { oneZone } from '../peers/relay.ts';
import type { Servers } from '../peers/servers.ts';
import { startGaiosShop } from '../shop/gaios.ts';
import { makeProject } from '../start/template.ts';
import type { ClusterWork } from './caller-child.ts';
import type { Turn } from './calls.ts';
import type { NodeWork, Start } from './node-child.ts';
import type { Limit } from './verdict.ts';

type Running = Pick<Servers, 'ownPids' | 'stop'>;

export interface Processes {
  readonly pids: readonly number[];
  /** Asks the process that has the callers. */
  ask(name: 'turn', argument: unknown, timeoutMs: number): Promise<unknown>;
  stop(): Promise<void>;
}

/** Starts the processes of one side. */
export type Starter = (build: Build, parentFolder: string) => Promise<Processes>;

export interface Row extends Turn {
  readonly id: string;
  readonly start: Starter;
  readonly work: NodeWork | ClusterWork;
  /** For a row whose turns have so few calls that V8 is still compiling after the usual warm-up. */
  readonly warmTurns?: number;
  /** Other processes of this checkout, which make the same calls. With a `limit`, their time limits that of the row. */
  readonly beside?: { readonly name: string; readonly start: Starter; readonly limit?: Limit };
}

/** This limit only detects hangs. */
export const ASK_MS = 300_000;
const USERS = 500;
const NO_SYNCS = { synchronous: 'off' };

const processesOf = (callers: Child, servers?: Running): Processes => ({
  pids: [callers.pid, ...(servers?.ownPids ?? [])],
  ask: (...request) => callers.ask(...request),
  stop: async () => {
    await callers.stop();
    await servers?.stop();
  },
});

const oneNode =
  (machines: Start['machines']): Starter =>
  async (build, parentFolder) => {
    const callers = launch(build, new URL('node-child.js', import.meta.url), 'node');
    const [port] = await freePorts(1);
    await callers.ask('start', { machines, folder: makeFolder(parentFolder), port }, ASK_MS);
    return processesOf(callers);
  };

const withCallers = async (build: Build, servers: Running, name: string, of: unknown): Promise<Processes> => {
  const callers = launch(build, new URL('caller-child.js', import.meta.url), 'callers');
  await callers.ask(name, of, ASK_MS);
  return processesOf(callers, servers);
};

const bankOnThree =
  (store: 'memory' | 'sqlite'): Starter =>
  async (build, parentFolder) => {
    const module = new URL(`../bank/${store}-server.js`, import.meta.url);
    const { servers, address } = await startGaiosServers(build, parentFolder, module, NO_SYNCS);
    return withCallers(build, servers, 'bank', { address, store });
  };

const counterOnThree: Starter = async (build, parentFolder) => {
  const module = new URL('counter-server.js', import.meta.url);
  const { servers, address } = await startGaiosServers(build, parentFolder, module, NO_SYNCS);
  return withCallers(build, servers, 'counter', address);
};

const recipes: Starter = async (build, parentFolder) => {
  const { servers, address } = await startGaiosServers(build, parentFolder, undefined, NO_SYNCS);
  return withCallers(build, servers, 'map', address);
};

const bankOverHttp: Starter = async (build, parentFolder) => {
  const [peerPort, port] = await freePorts(2);
  const server = launch(build, new URL('node-child.js', import.meta.url), 'node');
  const address = `127.0.0.1:${port}`;
  const start: Start = {
    machines: 'memory',
    folder: makeFolder(parentFolder),
    port: peerPort!,
    clients: address,
  };
  await server.ask('start', start, ASK_MS);
  return withCallers(build, { ownPids: [server.pid], stop: () => server.stop() }, 'http', address);
};

const template: Starter = async (build, parentFolder) => {
  const project = makeProject(build, parentFolder);
  const { servers, ports } = await startGaiosShop(build, project, parentFolder, USERS, oneZone, NO_SYNCS);
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  return withCallers(build, servers, 'shop', {
    addresses,
    users: USERS,
  });
};

/** `node.propose` at the leader of three nodes, beside the floor. */
const proposalsTo = (groups: number): Pick<Row, 'start' | 'work' | 'beside'> => {
  const nodeChild = new URL('proposer-child.js', import.meta.url);
  const child = new URL('floor-child.js', import.meta.url);
  return {
    start: (build, parentFolder) => Cluster.start({ ...build, parentFolder, groups, leader: 1, nodeChild }),
    work: 'propose',
    beside: {
      name: FLOOR,
      start: (build, parentFolder) => Floor.start({ ...build, parentFolder, groups, child, syncs: false }),
    },
  };
};

const [oneGroup, twentyGroups] = [proposalsTo(1), proposalsTo(20)];
const [bytes, memory, sqlite] = [oneNode('bytes'), oneNode('memory'), oneNode('sqlite')];
const threeNodes = bankOnThree('memory');
const [keyed, threads] = [oneNode('keyed'), oneNode('threads')];
const beside = { name: 'no key', start: memory, limit: { ratio: 3, shortfall: 'BROKEN' } } as const;

/** A turn takes about 20 ms on one node, and 50 to 150 ms on three. Neighbours with one `start` share their processes. */
export const ROWS: readonly Row[] = [
  { id: 'propose/c50', start: bytes, work: 'propose', callers: 50, calls: 4_000 },
  { id: 'propose/c1', start: bytes, work: 'propose', callers: 1, calls: 250 },
  { id: 'request-id/c50', start: bytes, work: 'proposeWithId', callers: 50, calls: 2_000 },
  { id: 'handle/c100', start: bytes, work: 'proposeByHandle', callers: 100, calls: 1_500 },
  { id: 'thread/read/c100', start: threads, work: 'read', callers: 100, calls: 1_500 },
  { id: 'thread/object/c100', start: threads, work: 'readObject', callers: 100, calls: 1_500 },
  { id: 'thread/read/c1', start: threads, work: 'read', callers: 1, calls: 200 },
  { id: 'memory/transfer/c50', start: memory, work: 'transfer', callers: 50, calls: 600 },
  { id: 'memory/transfer/c1', start: memory, work: 'transfer', callers: 1, calls: 100 },
  { id: 'memory/view/c50', start: memory, work: 'view', callers: 50, calls: 1_200 },
  { id: 'sqlite/transfer/c50', start: sqlite, work: 'transfer', callers: 50, calls: 250 },
  { id: 'sqlite/view/c50', start: sqlite, work: 'view', callers: 50, calls: 800 },
  { id: 'key/transfer/c50', start: keyed, work: 'transfer', callers: 50, calls: 200, beside },
  { id: 'key/transfer/c1', start: keyed, work: 'transfer', callers: 1, calls: 50, beside },
  { id: 'key/given/c50', start: keyed, work: 'transferWithKey', callers: 50, calls: 200, beside },
  { id: 'two/transfer/c50', start: oneNode('two'), work: 'transfer', callers: 50, calls: 600 },
  { id: 'release/transfer/c50', start: oneNode('release'), work: 'transfer', callers: 50, calls: 600 },
  { id: 'cluster/g1/c100', ...oneGroup, callers: 100, calls: 2_000 },
  { id: 'cluster/g1/c1000', ...oneGroup, callers: 1_000, calls: 5_000 },
  { id: 'cluster/g1/c1', ...oneGroup, callers: 1, calls: 40 },
  { id: 'cluster/g20/c100', ...twentyGroups, callers: 100, calls: 1_000 },
  { id: 'nodes/transfer/c50', start: threeNodes, work: 'transfer', callers: 50, calls: 250 },
  { id: 'nodes/transfer/c1', start: threeNodes, work: 'transfer', callers: 1, calls: 30, warmTurns: 240 },
  { id: 'nodes/sqlite/c50', start: bankOnThree('sqlite'), work: 'transfer', callers: 50, calls: 250 },
  { id: 'nodes/client/c1000', start: counterOnThree, work: 'proposeByClient', callers: 1_000, calls: 3_000 },
  { id: 'map/set/c100', start: recipes, work: 'setObject', callers: 100, calls: 300 },
  { id: 'http/transfer/c50', start: bankOverHttp, work: 'postTransfer', callers: 50, calls: 150 },
  { id: 'http/view/c50', start: bankOverHttp, work: 'getBalance', callers: 50, calls: 200 },
  { id: 'template/order/c50', start: template, work: 'order', callers: 50, calls: 50 },
  { id: 'template/order/c1', start: template, work: 'order', callers: 1, calls: 6 },
  { id: 'template/list/c50', start: template, work: 'list', callers: 50, calls: 150 },
  { id: 'template/list/c1', start: template, work: 'list', callers: 1, calls: 30 },
];
