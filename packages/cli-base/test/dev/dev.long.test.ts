/** `gaios dev` with TypeScript, and while its module is edited. */

import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { connect, type Client } from '../../../typed/client/src/index.ts';
import { DevProject } from './dev-project.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';

jest.setTimeout(180_000);

let project: DevProject;
const clients: Client[] = [];

beforeEach(() => void (project = new DevProject()));
afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await project.process?.signal('SIGTERM');
  await ServerProcess.killAll();
  rmSync(project.folder, { recursive: true, force: true });
});

type Handle = Record<string, (argument?: unknown) => Promise<unknown>> & {
  watch(): AsyncIterable<{ event: unknown }>;
};

const machines = async (...smIds: number[]): Promise<Handle[]> => {
  const client = await connect(project.address, { timeoutMs: 60_000 });
  clients.push(client);
  return smIds.map((smId) => client.machine(smId) as unknown as Handle);
};

const wallet = ({ state = 'paid: 0', fee = '0', more = '' } = {}): string => `
export class Wallet extends StrictMachine {
  static smId = 1;
  state = { ${state} };
  pay = this.command(unchecked<number>(), (cents) => { this.emit(cents); return (this.state.paid += cents + ${fee}); });
  all = this.view(() => this.state);
  ${more}
}`;

const notes = (steps: string[]): string => `
export class Notes extends StrictSqliteMachine {
  static smId = 2;
  migrations = ${JSON.stringify(steps)};
  run = this.command(unchecked<string>(), (sql) => this.database.run(sql).lastInsertRowid);
  rows = this.view(unchecked<string>(), (sql) => this.database.all(sql));
}`;

test('new rules, fields and migrations take over the data, and a client goes on', async () => {
  const TABLE = 'CREATE TABLE notes (text TEXT)';
  const imported = `import { FEE } from './fee.js';`;
  project.write('fee.ts', 'export enum FEE { now = 0 }');
  project.write(
    'machines.ts',
    imported +
      wallet({ fee: 'FEE.now' }) +
      notes([TABLE]) +
      `export { LockMachine } from ${JSON.stringify(new URL('../../../typed/recipes/dist/index.js', import.meta.url))};`,
  );
  await project.start();
  const [money, table] = await machines(1, 2);
  const events = money.watch()[Symbol.asyncIterator]();
  const first = events.next();
  expect(await money.pay(100)).toBe(100);
  expect((await first).value.event).toBe(100);
  for (const sql of ["INSERT INTO notes VALUES ('x'), ('a')", "DELETE FROM notes WHERE text = 'x'"])
    await table.run(sql);
  expect(project.said).toBe('');

  expect(await project.edit('export enum FEE { now = 30 }', 'fee.ts')).toBe(
    'fee.ts has changed.\nThe nodes serve the new code.\n',
  );
  expect(await money.pay(1)).toBe(131);
  expect((await events.next()).value.event).toBe(1);

  const step = 'ALTER TABLE notes ADD COLUMN stars INTEGER DEFAULT 3';
  expect(await project.edit(wallet({ state: 'paid: 0, fees: 7' }) + notes([TABLE, step]))).toBe(
    'machines.ts has changed.\nWallet: state.fees is new, so it was set to its initial value.\nThe nodes serve the new code.\n',
  );
  expect(await money.all()).toEqual({ paid: 131, fees: 7 });
  expect(await table.rows('SELECT rowid, * FROM notes')).toEqual([{ rowid: 2, text: 'a', stars: 3 }]);
  await events.return?.();
});

test('what an edit drops is named, and can be had back', async () => {
  const timer = `later = this.timer(() => {}); plan = this.command(() => this.later.set('key', Infinity));`;
  const before =
    wallet({ state: 'paid: 0, old: 5', more: timer }) + notes(['CREATE TABLE notes (text TEXT)']);
  project.write('machines.ts', before);
  await project.start('--data-dir', 'data');
  const [money, table] = await machines(1, 2);
  await Promise.all([money.pay(100), money.plan(), table.run("INSERT INTO notes VALUES ('a')")]);

  const said = await project.edit(wallet());
  expect(said).toContain('Wallet: state.old was removed, so its value was dropped.\n');
  expect(said).toContain('have become dead letters: 1.\n');
  expect(said).toContain('Machine 2 is no longer exported, so its data was dropped.\n');
  expect(await money.all()).toEqual({ paid: 100 });
  expect(await project.process.signal('SIGINT')).toBe(0);

  project.write('machines.ts', before);
  await project.start('--data-dir', /--data-dir (data\/before-\S+)/.exec(said)![1]);
  const [oldMoney, oldTable] = await machines(1, 2);
  expect(await oldMoney.all()).toEqual({ paid: 100, old: 5 });
  expect(await oldTable.rows('SELECT * FROM notes')).toEqual([{ text: 'a' }]);
  expect(project.said).toBe('');
});

test('a failing command is one line, and broken code costs no data', async () => {
  const TABLE = 'CREATE TABLE notes (text TEXT)';
  const good = wallet({ more: 'bug = this.command(() => this.state.no.such);' });
  project.write('machines.ts', good + notes([TABLE]));
  await project.start();
  const [money, table] = await machines(1, 2);
  await Promise.all([money.pay(100), table.run("INSERT INTO notes VALUES ('a'), ('a')")]);
  expect(await project.says(')\n', () => expect(money.bug()).rejects.toThrow('such'))).toMatch(
    /^error: the command Wallet\.bug threw: Cannot read properties of undefined \(reading 'such'\) \(machines\.ts:9:\d+\)\n$/,
  );

  expect(await project.says('serve the old code', () => project.write('machines.ts', 'class {'))).toMatch(
    /machines\.ts:3:6/,
  );
  expect(await money.pay(1)).toBe(101);
  const unique = notes([TABLE, 'CREATE UNIQUE INDEX texts ON notes (text)']);
  expect(await project.says('the data is kept', () => project.write('machines.ts', good + unique))).toContain(
    'UNIQUE',
  );
  await project.says('Save a file', () =>
    project.write('machines.ts', `import './new.js';${good}${notes([TABLE])}`),
  );
  await project.edit('', 'new.ts');
  expect(await money.all()).toEqual({ paid: 101 });
  expect(await table.rows('SELECT * FROM notes')).toHaveLength(2);
});

test('a command that stalls its group is dropped, and a real version beside its exported previous class is upgraded to', async () => {
  const code = wallet({
    more: `bug = this.command(unchecked(), () => {});
    execute(value, at) { return Buffer.from(value).includes('boom') ? this.no.such : super.execute(value, at); }`,
  });
  project.write('machines.ts', code);
  await project.start();
  const [money] = await machines(1);
  await money.pay(100);
  expect(await project.says('is stalled', () => expect(money.bug('boom')).rejects.toThrow(/./))).toMatch(
    /^error: group 0 is stalled: .* \(machines\.ts:10:\d+\)\n/,
  );
  expect(await project.edit(`${code}\n`)).toContain(
    "Machine 1 cannot execute bug('boom') [version 1], so that command and its later ones were dropped",
  );
  expect(await money.pay(1)).toBe(101);

  await project.edit(`${code}
    export class Wallet2 extends StrictMachine {
      static smId = 1;
      static version = 2;
      static previous = Wallet;
      static migrate = ({ paid }: Wallet['state']) => ({ euros: paid / 100 });
      state = { euros: 0 };
      all = this.view(() => this.state);
    }`);
  while (!('euros' in ((await money.all()) as object))) continue;
  expect(await money.all()).toEqual({ euros: 1.01 });

  // Without "type": "module", TypeScript is CommonJS.
  project.write('package.json', '{}');
  const serve = project.gaios(
    'serve',
    'machines.ts',
    '--node-id=1',
    '--nodes=1=127.0.0.1:1',
    '--data-dir=unused',
    '--check',
  );
  await serve.prints('machines: Wallet2\n');
});

const TELLS_PID = `\nimport { writeFileSync } from 'node:fs'; export const start = () => writeFileSync('pid', String(process.pid));`;
const signalNodes = (name: NodeJS.Signals): boolean =>
  process.kill(Number(readFileSync(`${project.folder}/pid`, 'utf8')), name);

test('killed nodes start again on the same data, and nodes that crash at each start wait for an edit', async () => {
  const crashes = `\nimport { existsSync } from 'node:fs'; if (existsSync('crash')) process.kill(process.pid, 'SIGKILL');`;
  const code = wallet() + notes(['CREATE TABLE notes (text TEXT)']) + TELLS_PID + crashes;
  project.write('machines.ts', code);
  await project.start();
  const [money, table] = await machines(1, 2);
  await Promise.all([money.pay(100), table.run("INSERT INTO notes VALUES ('a')")]);
  const RESTART =
    'error: the process that runs the nodes ended with SIGKILL. The nodes start again on the same data.\n';
  expect(await project.says('serve again.\n', () => signalNodes('SIGKILL'))).toBe(
    `${RESTART}The nodes serve again.\n`,
  );
  expect(await money.pay(1)).toBe(101);
  expect(await table.rows('SELECT * FROM notes')).toEqual([{ text: 'a' }]);

  project.write('crash', '');
  expect(await project.says('Save a file', () => signalNodes('SIGKILL'))).toContain(RESTART.repeat(4));
  rmSync(`${project.folder}/crash`);
  await project.edit(code);
  expect(await money.all()).toEqual({ paid: 101 });
});

test('the first code throws outside a handler, and the temporary data outlast that', async () => {
  const throws = `\nprocess.on('SIGUSR2', () => { throw new Error('a bug'); });`;
  project.write('machines.ts', wallet() + TELLS_PID + throws);
  await project.start();
  const [money] = await machines(1);
  await money.pay(100);
  expect(await project.says('Save a file', () => signalNodes('SIGUSR2'))).toContain('a bug');
  await project.edit(wallet());
  expect(await money.all()).toEqual({ paid: 100 });
});

test('after a kill, changed code takes the data from the logs', async () => {
  project.write('machines.ts', wallet() + TELLS_PID);
  await project.start('--data-dir', 'data');
  await (await machines(1))[0].pay(100);
  // Paused, so that the command cannot start the nodes again.
  void project.process.signal('SIGSTOP');
  signalNodes('SIGKILL');
  await project.process.signal('SIGKILL');

  project.write('machines.ts', wallet({ state: 'paid: 0, fees: 7' }));
  await project.start('--data-dir', 'data');
  expect(project.said).toContain('The last run did not save its state');
  expect(await (await machines(1))[0].all()).toEqual({ paid: 100, fees: 7 });
});

const SERVER = `export const machines = new URL('./machines.ts', import.meta.url);`;

test('each edit is a release, which keeps the data even where production would refuse it', async () => {
  const TABLE = 'CREATE TABLE notes (text TEXT)';
  project.module = 'server.ts';
  project.write('server.ts', SERVER);
  project.write('machines.ts', wallet({ state: 'paid: 0, tags: 0' }) + notes([TABLE]));
  await project.start();
  const [money, table] = await machines(1, 2);
  await Promise.all([money.pay(100), table.run("INSERT INTO notes VALUES ('a')")]);

  const bug = 'bug = this.command(() => this.state.no.such);';
  const starred = notes(['CREATE TABLE notes (text TEXT, stars INTEGER DEFAULT 3)']);
  const said = await project.edit(
    wallet({ state: 'paid: 0, tags: [], fees: 7', fee: '30', more: bug }) + starred,
  );
  expect(said).toContain('state.tags has changed from number to array, so it was reset');
  expect(said).toContain('Notes: its migrations were edited');
  expect(await money.pay(1)).toBe(131);
  expect(await table.rows('SELECT * FROM notes')).toEqual([{ text: 'a', stars: 3 }]);
  expect(await project.says(')\n', () => expect(money.bug()).rejects.toThrow('such'))).toMatch(
    /Wallet\.bug threw: .* \(machines\.ts:9:\d+\)\n$/,
  );

  expect(
    await project.says('serve the old code', () =>
      project.write('machines.ts', wallet({ fee: 'process.env.FEE' })),
    ),
  ).toContain('machines.ts:7: a release sees no environment variables');
  const converting = (body: string): string =>
    wallet({ state: 'euros: 0', more: `static migrations = { euros: (old) => ${body} };` }) + starred;
  expect(
    await project.says('the data is kept', () => project.write('machines.ts', converting('old.no.such'))),
  ).toContain('such');
  expect(await project.edit(converting('({ euros: old.paid / 100 })'))).toContain(
    'the migration "euros" has run',
  );
  expect(await money.all()).toEqual({ euros: 1.31 });

  // The migration is gone, one machine has moved to SQLite, one is removed, and one is new.
  await project.edit(
    notes([TABLE]).replace('smId = 2', 'smId = 1').replace('Notes', 'Moved') +
      wallet().replace('smId = 1', 'smId = 3'),
  );
  const [moved, kept, added] = await machines(1, 2, 3);
  expect(await moved.rows('SELECT * FROM notes')).toEqual([]);
  expect(await kept.rows('SELECT text FROM notes')).toEqual([{ text: 'a' }]);
  expect(await added.pay(5)).toBe(5);
});

test('the data pass from classes to releases, through a kill, and back', async () => {
  const table = notes(['CREATE TABLE notes (text TEXT)']);
  const asClasses = `export * from './machines.js';`;
  project.module = 'server.ts';
  project.write('server.ts', asClasses);
  project.write('machines.ts', wallet() + table);
  await project.start('--data-dir', 'data');
  const [money, rows] = await machines(1, 2);
  await Promise.all([money.pay(100), rows.run("INSERT INTO notes VALUES ('a')")]);
  await project.edit(SERVER + TELLS_PID, 'server.ts');
  await project.edit(wallet({ fee: '10' }) + table);
  expect(await money.pay(1)).toBe(111);
  await project.says('serve again', () => signalNodes('SIGKILL'));
  expect(await money.all()).toEqual({ paid: 111 });

  // The restart finds other code, which must not replay the log.
  await project.says('serve the old code', () => project.write('machines.ts', 'class {'));
  await project.says('the data is kept', () => signalNodes('SIGKILL'));
  await project.edit(wallet({ state: 'paid: 0, fees: 7', fee: '50' }) + table);
  expect(await money.all()).toEqual({ paid: 111, fees: 7 });
  await project.edit(asClasses, 'server.ts');
  expect(await money.pay(1)).toBe(162);
  expect(await rows.rows('SELECT * FROM notes')).toEqual([{ text: 'a' }]);
});

test('with authenticate, gaios call gets in by the variables that the command prints, or as a user', async () => {
  const hook = `export const authenticate = ({ token }) => token === 'of ann' && { subject: 'ann' };`;
  project.write('machines.ts', hook + wallet({ more: 'who = this.view((at) => at.caller?.subject ?? 0);' }));
  await project.start();
  const printed = Object.fromEntries(
    Array.from(project.process.out.matchAll(/export (\w+)='?([^'\n]*)/g), ([, name, value]) => [name, value]),
  );
  const call = async (env) => {
    const command = new ServerProcess([...GAIOS, 'call', '1', 'who'], env);
    await command.ended;
    return (command.out + command.err).trim();
  };
  expect(await call(printed)).toBe('0');
  expect(await call({ ...printed, GAIOS_TOKEN: 'of ann' })).toBe('"ann"');
  expect(await call({ GAIOS_CLIENTS: printed.GAIOS_CLIENTS })).toContain('refused this client');
});

test('with authorize, a flag opens the counters of the map', async () => {
  project.write(
    'machines.ts',
    `export { MapMachine } from ${JSON.stringify(new URL('../../../typed/recipes/dist/index.js', import.meta.url))};
export const authorize = () => true;`,
  );
  await project.start('--clients-counters-and-expiry');
  const [, addresses] = /export GAIOS_CLIENTS=(.*)/.exec(project.process.out);
  const command = new ServerProcess([...GAIOS, 'call', 'map', 'incrementCount', '{"key":"visits"}'], {
    GAIOS_CLIENTS: addresses,
  });
  await command.ended;
  expect([command.err, JSON.parse(command.out).count]).toEqual(['', 1]);
});

/** The ports that the system gives to other programs. On Linux, so many attempts almost surely meet one of nine free ports. */
const portsOnOffer = async (): Promise<Set<number>> => {
  const ports = new Set<number>();
  for (let attempt = 0; attempt < 8_000; attempt++) {
    const server = createServer().listen({ port: 0, host: '127.0.0.1' });
    await once(server, 'listening');
    ports.add((server.address() as AddressInfo).port);
    server.close();
  }
  return ports;
};

test('with --port 0, no other program gets a port while its node does not listen', async () => {
  const counter = `export class Counter extends StrictMachine { static smId = 1; state = {}; }`;
  project.write(
    'machines.ts',
    `import { existsSync } from 'node:fs';
    console.error('loading');
    while (!existsSync('go')) await new Promise((resolve) => setTimeout(resolve, 20));
    ${counter}`,
  );
  project.process = project.gaios('dev', project.module, '--port', '0', '--json');
  await project.says('loading', () => {});
  const beforeStart = await portsOnOffer();
  project.write('go', '');
  await project.process.prints('secretFile');
  const ports = Array.from(project.process.out.matchAll(/"127\.0\.0\.1:(\d+)"/g), ([, port]) => Number(port));
  expect(ports).toHaveLength(9);

  const failing = `${counter} export const start = () => { throw new Error('not now'); };`;
  await project.says('The nodes have stopped', () => project.write('machines.ts', failing));
  const inReload = await portsOnOffer();
  expect([beforeStart, inReload].map((offered) => ports.filter((port) => offered.has(port)))).toEqual([
    [],
    [],
  ]);
  await project.says('The nodes serve the new code', () => project.write('machines.ts', counter));
});
