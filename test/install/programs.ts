/** Programs of a user. They are text, because their imports resolve only where Gaios is installed. */

/**
 * Runs three nodes with SQLite machines. Node 3 misses so much that it has to load a checkpoint, and is then read.
 * Prints the count, and whether node 3 loaded it instead of executing every operation.
 */
export const threeNodes = (sqlite: string): string => `
import { Node } from 'gaios';
import { SqliteStateMachine } from '${sqlite}';

class Rows extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE rows (value BLOB)'];
  applied = 0;
  apply(database, value) {
    this.applied++;
    database.run('INSERT INTO rows VALUES (?)', value);
  }
  query() {
    return this.read(0, (database) => database.value('SELECT count(*) FROM rows'));
  }
}

const start = async (nodeId) => {
  const rows = new Rows({ directory: 'data/rows-' + nodeId });
  const node = await Node.run({
    nodeId,
    nodes: [1, 2, 3].map((id) => ({ nodeId: id, address: '127.0.0.1:' + (7000 + id) })),
    dataDir: 'data/node-' + nodeId,
    stateMachines: () => [rows],
    largeValueMode: process.argv[2] === 'large',
    synchronous: 'off',
    timeoutMs: 60_000,
    tuning: {
      checkpointEveryInstances: 50,
      checkpointRestMs: 0,
      holdLogCount: 0,
      cleanSettleMs: 0,
      cleanIntervalMs: 10,
      cleanLagMax: 20,
    },
  });
  return { node, rows, stop: () => node.close().then(() => rows.close()) };
};

const main = async () => {
  const [one, two, three] = await Promise.all([1, 2, 3].map(start));
  await three.node.readBarrier(0);
  await three.stop();
  for (let count = 0; count < 200; count++) await one.node.propose(0, Uint8Array.of(count), 1);
  while ([one, two].some(({ node }) => node.getMinChosenInstanceId(0) < 50))
    await new Promise((resolve) => setTimeout(resolve, 20));
  const back = await start(3);
  const { result } = await back.node.read(0, 1, undefined);
  console.log(result, back.rows.applied < 200 ? 'from a checkpoint' : 'from the log');
  await Promise.all([one, two, back].map(({ stop }) => stop()));
};
main();
`;

/** Prints the names that each entry exports, and whether the errors of the parts are of the class that `gaios` has. */
export const exportedNames = (sqlite: string, testkit: string): string => `
const [gaios, sqlite, testkit, cluster] = await Promise.all(
  ['gaios', '${sqlite}', '${testkit}', '${testkit}/cluster'].map((name) => import(name)),
);
const errors = await Promise.all(
  [
    async () => gaios.Node.run({}),
    async () => new sqlite.SqliteStateMachine({}),
    async () => testkit.checkDeterminism(() => 'the same machine twice', []),
  ].map((fail) => fail().catch((error) => error instanceof gaios.GaiosError)),
);
console.log(JSON.stringify({ names: [gaios, sqlite, testkit, cluster].map(Object.keys), errors }));
`;

/** Prints the names of `gaios/engine` that mean something else in `gaios`. */
export const engineCopies = `
import * as gaios from 'gaios';
import * as engine from 'gaios/engine';
console.log(Object.keys(engine).filter((name) => name in gaios && engine[name] !== gaios[name]), typeof engine.SMFac);
`;

export const typed = `
import { Node } from 'gaios';
import type { StateMachine } from 'gaios/engine';
import { SqliteStateMachine } from 'gaios/sqlite';
import { checkDeterminism } from 'gaios/testkit';
import { TestCluster } from 'gaios/testkit/cluster';

class One extends SqliteStateMachine<number> {
  readonly smId = 1;
  readonly migrations = [];
  protected override apply(): number {
    return 1;
  }
}
const make = (): StateMachine<number> => new One({ directory: 'one' });
await checkDeterminism(make, []);
const cluster = await TestCluster.start({ seed: 1, voters: 3, stateMachines: () => [make()] });
export const node: Node = cluster.node(1);
// @ts-expect-error the types are not any
await Node.run({ nodeId: 'one' });
`;

/** The files of a CommonJS application, in which a node and a handle are providers. It has no `skipLibCheck`. */
export const nestApplication = {
  'tsconfig.json': JSON.stringify({
    compilerOptions: {
      module: 'commonjs',
      target: 'es2022',
      strict: true,
      declaration: true,
      experimentalDecorators: true,
      outDir: 'dist',
    },
  }),
  'app.ts': `
import { mkdtempSync } from 'node:fs';
import { Inject, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Node, StrictMachine, type Handle } from 'gaios';
export type { StrictSqliteMachine } from 'gaios/sqlite';

export class Seats extends StrictMachine {
  static smId = 1;
  state = { free: 100 };
  book = this.command(() => --this.state.free);
}

const nodes = [{ nodeId: 1, address: '127.0.0.1:7101' }];
const run = () => Node.run({ nodeId: 1, nodes, dataDir: mkdtempSync('data-'), stateMachines: () => [new Seats()] });

@Module({
  providers: [
    { provide: 'node', useFactory: run },
    { provide: 'seats', inject: ['node'], useFactory: (node: Node) => node.machine(Seats) },
  ],
})
class App {
  constructor(@Inject('node') readonly node: Node) {}
  onApplicationShutdown() {
    return this.node.close();
  }
}

export const bookOnce = async () => {
  const app = await NestFactory.createApplicationContext(App, { logger: ['error'] });
  const free = await app.get<Handle<Seats>>('seats').book({ timeoutMs: 100_000 });
  await app.close();
  return free;
};
`,
  'main.ts': `import { bookOnce } from './app'; void bookOnce().then(console.log);`,
  'app.spec.ts': `
import { bookOnce } from './app';
test('books a seat', async () => expect(await bookOnce()).toBe(99), 200_000);
`,
};

/**
 * A server that needs both tsx and esbuild: enums, which Node.js refuses, an alias in a second tsconfig.json, a release, and a
 * machine on a thread. It prints what they answer, and stops.
 */
export const typeScriptServer = {
  'server.ts': `
import { Size } from './parts/index.js';
export const machines = new URL('./seats.mjs', import.meta.url);
export const threads = { module: new URL('./lengths.ts', import.meta.url), count: 1 };
export const start = async (node) => {
  const { result } = await node.propose(0, new Uint8Array(Size.Small), 7, { timeoutMs: 100_000 });
  console.log('the answer is', result);
  process.kill(process.pid, 'SIGTERM');
};
`,
  'lengths.ts': `
import { isMainThread } from 'node:worker_threads';
import { StateMachine } from 'gaios/engine';
enum Place { Main, Thread }
export class Lengths extends StateMachine {
  smId = 7;
  execute(value: Uint8Array) {
    return value.length + ' on a ' + Place[isMainThread ? 0 : 1];
  }
}
`,
  'parts/tsconfig.json': '{ "compilerOptions": { "paths": { "@sizes": ["./sizes.ts"] } } }',
  'parts/index.ts': `export { Size } from '@sizes';`,
  'parts/sizes.ts': 'export enum Size { Small = 3 }',
};
