/** A stopped cluster of 0.2.0 comes up on this build, after no other edits of its program than those of the changelog's steps. */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { killAll, run, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

afterEach(killAll);

const WALLET = `
  state = { cents: new Map() };
  deposit = this.command(unchecked(), ({ to, cents }) => {
    this.state.cents.set(to, (this.state.cents.get(to) ?? 0) + cents);
    this.emit(cents);
    return this.state.cents.get(to);
  });
  promise = this.command(unchecked(), (inMs, at) => this.gift.set('ann', at.nowMs + inMs, 1_000));
  gift = this.timer((cents) => void this.state.cents.set('ann', this.state.cents.get('ann') + cents));
  balance = this.view(unchecked(), (name) => this.state.cents.get(name));
  cursor = this.view((at) => at.cursor);`;

const NOTES = `
  migrations = ['CREATE TABLE notes (text TEXT NOT NULL)'];
  add = this.command(unchecked(), (text) => void this.database.run('INSERT INTO notes VALUES (?)', text));
  all = this.view(() => this.database.all('SELECT text FROM notes').map(({ text }) => text));`;

const JOBS = `
  webHook = this.effect();
  finished(_queue, { body }) {
    this.webHook.add(body);
  }`;

const CLASSES_OF_0_2_0 = `
import { Machine } from 'gaios';
import { SqliteMachine } from '@gaios/sm-sqlite';
class Wallet extends Machine { static smId = 1; ${WALLET} }
class Notes extends SqliteMachine { static smId = 2; ${NOTES} }
class Jobs extends QueueMachine { ${JOBS} }`;

/** CHANGELOG.md, "Classes of 0.2.0". */
const CLASSES_AFTER_THE_STEPS = `
import { StrictMachine } from 'gaios';
import { Machine, QueueMachineV1, SqliteMachine } from 'gaios/migrate';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
class OldWallet extends Machine { static smId = 1; ${WALLET} }
class Wallet extends StrictMachine { static smId = 1; static version = 2; static previous = OldWallet; ${WALLET} }
class OldNotes extends SqliteMachine { static smId = 2; ${NOTES} }
class Notes extends StrictSqliteMachine { static smId = 2; static version = 2; static previous = OldNotes; ${NOTES} }
class OldJobs extends QueueMachineV1 { ${JOBS} }
class Jobs extends QueueMachine { static previous = OldJobs; static migrate = QueueMachine.migrate; ${JOBS} }`;

const programWith = (classes: string) => `
import { Node, unchecked } from 'gaios';
import { MapMachine, Queue, QueueMachine, ReplicatedMap } from '@gaios/recipes';
import { serveParent } from ${JSON.stringify(new URL('parent.mjs', import.meta.url))};
${classes}
const options = JSON.parse(process.argv[3]);
const stateMachines = () =>
  [new Wallet(), new Notes({ directory: options.dataDir + '/machines' }), new Jobs(), new MapMachine()];
const node = await Node.run({ ...options, stateMachines });
const [queue, map] = [new Queue(node, 'mails'), new ReplicatedMap(node)];
const hooks = [];
serveParent(node, {
  ask: (smId, name, ...argument) => node.machine(smId)[name](...argument),
  eventAfter: async (after) => {
    for await (const { event } of node.machine(Wallet).watch({ after })) return event;
  },
  add: (body) => queue.add(body),
  work: async () => {
    const job = await queue.take();
    return (await job.finish()) && job.body;
  },
  perform: () => void node.perform(Jobs, 'webHook', (body) => hooks.push(body)),
  hooks: () => hooks,
  set: (key, value) => map.set(key, value),
  get: async (key) => (await map.get(key)).value,
});`;

let projects = 0;
const install = (checkout: string, classes: string): string => {
  const folder = join(directory, `project-${++projects}`);
  mkdirSync(folder);
  symlinkSync(join(checkout, 'packages/cli/node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'main.mjs'), programWith(classes));
  return join(folder, 'main.mjs');
};

const GIFT_MS = 20_000;

needs('git')(
  'a stopped cluster of 0.2.0 with a Machine, a SqliteMachine and a subclass of the queue comes up whole',
  async () => {
    const release = await buildRelease(COMMITS['0.2.0']);
    const port = await freePorts(3);
    const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
    const optionsOf = (nodeId: number) => ({
      nodeId,
      nodes,
      dataDir: join(directory, `node-${nodeId}`),
      timeoutMs: 30_000,
    });
    const startAll = (checkout: string, program: string) =>
      Promise.all(nodes.map(({ nodeId }) => Service.start(checkout, optionsOf(nodeId), program)));

    const old = await startAll(release, install(release, CLASSES_OF_0_2_0));
    const write = async (service: Service, text: string) => {
      await service.call('ask', 1, 'deposit', { to: 'ann', cents: 5 });
      await service.call('ask', 2, 'add', text);
      await service.call('add', text);
      await service.call('set', text, 1n);
    };
    await write(old[0], 'in a checkpoint');
    await old[0].checkpoint(0);
    const cursor = await old[1].call('ask', 1, 'cursor');
    await write(old[1], 'in the log');
    expect(await old[1].call('work')).toBe('in a checkpoint');
    await old[2].close();
    await write(old[0], 'missed by node 3');
    await old[0].call('ask', 1, 'promise', GIFT_MS);
    await Promise.all([old[0].close(), old[1].kill()]);

    // Whoever only mends the import is told the rest of the step, and loses nothing.
    const halfDone = CLASSES_OF_0_2_0.replace(/'(gaios|@gaios\/sm-sqlite)'/g, "'gaios/migrate'");
    const attempt = [install(thisCheckout, halfDone), thisCheckout, JSON.stringify(optionsOf(1))];
    await expect(run(process.execPath, attempt)).rejects.toThrow(
      /Copy Wallet into a typed machine.*Classes of 0\.2\.0/,
    );

    const upgraded = await startAll(thisCheckout, install(thisCheckout, CLASSES_AFTER_THE_STEPS));
    await write(upgraded[2], 'new');
    const texts = ['in a checkpoint', 'in the log', 'missed by node 3', 'new'];
    for (const service of upgraded) {
      expect(await service.call('ask', 2, 'all')).toEqual(texts);
      for (const text of texts) expect(await service.call('get', text)).toBe(1n);
      expect(await service.call('eventAfter', cursor)).toBe(5);
      await until(
        'the old timer has fired',
        async () => (await service.call('ask', 1, 'balance', 'ann')) === 1_020,
      );
      await service.call('perform');
    }
    for (const text of texts.slice(1)) expect(await upgraded[0].call('work')).toBe(text);
    const hooks = async () => new Set((await Promise.all(upgraded.map((each) => each.call('hooks')))).flat());
    await until(
      'each web hook is called, also that of 0.2.0',
      async () => (await hooks()).size === texts.length,
    );

    await upgraded[0].checkpoint(0);
    for (const service of upgraded) {
      const [{ machines, forks }] = (await service.call('status')).groups;
      expect([machines.map(({ version }) => version), forks, service.faults]).toEqual([
        [2, 2, 2, 2],
        undefined,
        [],
      ]);
    }
  },
  900_000,
);
