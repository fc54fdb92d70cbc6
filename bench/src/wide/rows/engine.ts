/** Proposals and reads of a `StateMachine`. */

import { deepEqual, equal } from 'node:assert/strict';
import { join } from 'node:path';
import { SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite';
import type { QueryContext, StateMachineHandle } from 'gaios/engine';
import { Child } from '../../harness/child.ts';
import { freePorts } from '../../harness/work-dir.ts';
import { syncedDatabase, syncedLog } from '../bare.ts';
import { callRows, type Calls } from '../calls.ts';
import { interfaces, type Call } from '../interfaces.ts';
import { TALLY, Tally } from '../machines/tally.ts';
import { clientOf, startNode, startNodes, TIMEOUT_MS, type Options, type Served } from '../nodes.ts';
import type { Prepare, Row } from '../row.ts';
import { listOf, type Scene } from '../scene.ts';

const TABLE = 'CREATE TABLE texts (id INTEGER PRIMARY KEY, text BLOB) STRICT';
const INSERT = 'INSERT INTO texts (text) VALUES (?)';

class Texts extends SqliteStateMachine<number> {
  readonly smId = TALLY;
  readonly migrations = [TABLE];

  protected override apply(database: MachineDatabase, value: Uint8Array): number {
    return database.run(INSERT, value).changes;
  }

  override query(_: unknown, { groupIdx }: QueryContext): unknown {
    return this.read(groupIdx, (database) => database.value('SELECT count(*) FROM texts'));
  }
}

const bytesOf = (text: unknown): Buffer => Buffer.from(text as string);

const callOf =
  (handle: StateMachineHandle): Call =>
  (name, text) =>
    name === 'read' ? handle.read(text) : handle.propose(bytesOf(text));

const asJson =
  (call: Call): Call =>
  (name, text) =>
    call(name, name === 'read' ? text : { $bytes: bytesOf(text).toString('base64') });

/** As `interfaces`, with the members `propose` and `read`. On the node, a key is the client of a request id. */
const engineInterfaces = {
  node:
    (_, { node }) =>
    async (name, text, clientId) => {
      if (name === 'read') return (await node.read(0, TALLY, text)).result;
      const options = clientId === undefined ? undefined : { requestId: { clientId, number: 1 } };
      return (await node.propose(0, bytesOf(text), TALLY, options)).result;
    },
  handle: (_, { node }) => callOf(node.stateMachine(TALLY)),
  client: async (scene, { address }) => callOf((await clientOf(scene, address)).stateMachine(TALLY)),
  http: (scene, served) => asJson(interfaces.http(scene, served, { smId: TALLY })),
  command: (scene, served) => asJson(interfaces.command(scene, served, { smId: TALLY })),
} satisfies Record<string, (scene: Scene, served: Served) => Call | Promise<Call>>;

type Feature = Omit<Calls<keyof typeof engineInterfaces>, 'id' | 'sizes'>;
type Start = (scene: Scene) => Promise<Served>;

const exposed = { clients: { expose: [TALLY] } };
const tally: Options = { ...exposed, stateMachines: () => [new Tally()] };

const alone: Start = (scene) => startNode(scene, () => tally);
const onSqlite: Start = (scene) =>
  startNode(scene, (dataDir) => ({
    stateMachines: () => [new Texts({ directory: join(dataDir, 'machines') })],
  }));
const onThreads: Start = (scene) =>
  startNode(scene, () => ({ threads: { module: new URL('../machines/tally.js', import.meta.url) } }));

const among =
  (role: 'leader' | 'follower', optionsOf?: (nodeId: number) => Options): Start =>
  async (scene) => {
    const all = await startNodes(scene, 3, (_, nodeId) => ({ ...tally, ...optionsOf?.(nodeId) }));
    return all.find(({ node }) => (node.status().groups[0]!.leader === node.nodeId) === (role === 'leader'))!;
  };

const overTls: Start = async (scene) => {
  const issue = (name: string, more: string): Promise<string> => {
    const common = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=${name}`;
    return scene.exec('openssl', `${common} -keyout ${name}.key -out ${name}.crt ${more}`.split(' '));
  };
  await issue('ca', '-addext keyUsage=critical,keyCertSign');
  for (const id of [1, 2, 3])
    await issue(
      `node-${id}`,
      `-CA ca.crt -CAkey ca.key -addext basicConstraints=critical,CA:FALSE -addext subjectAltName=URI:gaios://node/${id}`,
    );
  return among('leader', (id) => ({
    secret: undefined,
    tls: {
      caFile: scene.path('ca.crt'),
      certFile: scene.path(`node-${id}.crt`),
      keyFile: scene.path(`node-${id}.key`),
    },
  }))(scene);
};

const proposals = (start: Start): Feature => ({
  member: 'propose',
  argumentOf: (scene) => scene.text(100),
  open: async (scene, via) => {
    const served = await start(scene);
    return {
      call: await engineInterfaces[via](scene, served),
      check: async ({ length }) => equal((await served.node.read(0, TALLY)).result, length),
    };
  },
  bare: { name: 'synced file', open: syncedLog },
});

const threeLogs: Feature['bare'] = {
  name: '3 synced files',
  open: (scene) => {
    const logs = listOf(3, (at) => syncedLog(scene, `log-${at}`));
    return (text) => Promise.all(logs.map((append) => append(text)));
  },
};

const oneTable: Feature['bare'] = {
  name: 'better-sqlite3',
  open: (scene) => {
    const { database, commit } = syncedDatabase(scene, TABLE);
    const insert = database.prepare(INSERT);
    return (text) => {
      insert.run(bytesOf(text));
      return commit();
    };
  },
};

const reads = (start: Start): Feature => ({
  member: 'read',
  argumentOf: (scene) => scene.text(8),
  open: async (scene, via) => {
    const served = await start(scene);
    await served.node.propose(0, bytesOf('first'), TALLY);
    return {
      call: await engineInterfaces[via](scene, served),
      check: (results) => deepEqual(new Set(results), new Set([1])),
    };
  },
  bare: { name: 'a function', open: () => () => 1 },
});

/** The first proposals of a new process. Its node and its callers are those of the meter, so it does not sync. */
const inNewProcess =
  (warmUps: number): Prepare =>
  async (scene) => {
    const child = new Child(new URL('../../meter/node-child.js', import.meta.url), 'node');
    scene.adopt({ pids: [child.pid], stop: () => child.stop() });
    const [port] = await freePorts(1);
    await child.ask('start', { machines: 'bytes', folder: scene.path(), port }, TIMEOUT_MS);
    const propose = (calls: number): Promise<unknown> =>
      child.ask('turn', { work: 'propose', callers: 50, calls }, TIMEOUT_MS);
    await propose(warmUps * scene.size);
    // A turn fails if one of its proposals does.
    return { run: () => propose(scene.size), check: () => {} };
  };

const cold: Row = {
  id: 'propose/cold/process',
  item: 'call',
  size: 1_000,
  prepare: inNewProcess(0),
  baselines: [{ name: 'the same, warm', prepare: inNewProcess(10) }],
};

const served = { node: 2_000, handle: 1_000, client: 600, http: 300 };

export const rows: Row[] = [
  callRows({ ...proposals(alone), id: 'propose', sizes: { ...served, command: 1 } }),
  callRows({ ...proposals(alone), id: 'propose/one-caller', callers: 1, sizes: { node: 60 } }),
  callRows({
    ...proposals(alone),
    id: 'propose/request-ids',
    hasIdempotencyKeys: true,
    sizes: { node: 2_000 },
  }),
  callRows({ ...proposals(onSqlite), id: 'propose/sqlite', bare: oneTable, sizes: { node: 1_000 } }),
  callRows({ ...proposals(onThreads), id: 'propose/threads', sizes: { node: 1_000 } }),
  callRows({
    ...proposals(among('leader')),
    id: 'propose/three-nodes',
    bare: threeLogs,
    sizes: { node: 1_000 },
  }),
  callRows({
    ...proposals(among('follower')),
    id: 'propose/follower',
    bare: threeLogs,
    sizes: { node: 1_000 },
  }),
  callRows({ ...proposals(overTls), id: 'propose/tls', bare: threeLogs, sizes: { node: 1_000 } }),
  cold,
  callRows({ ...reads(alone), id: 'read', sizes: served }),
  callRows({ ...reads(among('follower')), id: 'read/follower', sizes: { node: 2_000 } }),
].flat();
