/** `TestCluster` and `simulate` run machines from a module, and deploy an edit of it. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { simulate, type ClientContext } from '@gaios/testkit/sim';

interface Till {
  add(cents: number): Promise<number>;
}

const folder = mkdtempSync(join(tmpdir(), 'gaios-testkit-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let modules = 0;
const moduleOf = (text: string, path = join(folder, `${++modules}.js`)): string => {
  writeFileSync(path, text);
  return path;
};

const inMemory = (fee: number, more = ''): string => `
  import { StrictMachine, unchecked } from 'gaios';
  export class Till extends StrictMachine {
    static smId = 1;
    state = { cents: 0${fee > 0 ? ', fees: 0' : ''} };
    add = this.command(unchecked(), (cents) => (this.state.cents += cents - ${fee}));
    ${more}
  }`;

const onSqlite = (fee: number): string => `
  import { unchecked } from 'gaios';
  import { StrictSqliteMachine } from 'gaios/sqlite';
  export class Till extends StrictSqliteMachine {
    static smId = 1;
    migrations = ['CREATE TABLE lines (cents INTEGER)'];
    add = this.command(unchecked(), (cents) => {
      this.database.run('INSERT INTO lines VALUES (?)', cents - ${fee});
      return this.database.value('SELECT sum(cents) FROM lines');
    });
  }`;

describe.each([
  ['in memory', inMemory],
  ['on SQLite', onSqlite],
])('TestCluster, %s', (_, codeWith) => {
  test('only deploy puts an edit in force, once all nodes have it, and a restarted or a new node runs it', async () => {
    const machines = moduleOf(codeWith(0));
    const cluster = await TestCluster.start({ machines });
    const add = (nodeId: number): Promise<number> =>
      cluster.complete((cluster.node(nodeId).machine(1) as unknown as Till).add(10));
    expect(await add(1)).toBe(10);

    moduleOf(codeWith(1), machines);
    await cluster.restart(3);
    await cluster.deploy(machines, { nodeIds: [1, 2] });
    await expect(cluster.waitForRelease(3_000)).rejects.toThrow('not within 3000 ms');
    expect(await add(2)).toBe(20);

    await cluster.deploy(machines);
    await cluster.waitForRelease();
    expect(await add(3)).toBe(29);

    await cluster.complete(cluster.node(1).checkpoint(0));
    await cluster.restart(1);
    expect(await add(1)).toBe(38);
    await cluster.addNode(4);
    await cluster.complete(cluster.node(1).addLearner(0, 4, cluster.addressOf(4)));
    expect(await add(4)).toBe(47);
    await cluster.close();
  }, 30_000);
});

test.each([
  ['Date.now() + Math.random()', undefined],
  ['performance.now()', 'NOT_DETERMINISTIC'],
])('the initial value %s in a release gives the error %s', async (initial, code) => {
  const machines = moduleOf(inMemory(0).replace('cents: 0', `cents: 0, since: ${initial}`));
  const cluster = await TestCluster.start({ machines, voters: 1 });
  const added = (cluster.node(1).machine(1) as unknown as Till).add(10);
  expect(
    await cluster.complete(
      added.then(
        () => undefined,
        (error) => error.code,
      ),
    ),
  ).toBe(code);
  await cluster.close();
});

describe('simulate', () => {
  const options = {
    seed: 1,
    nodes: 1,
    learners: 0,
    spares: 0,
    simulatedMs: 500,
    faults: false,
    shrink: false,
    clients: [({ machine }: ClientContext) => (machine(1) as unknown as Till).add(10)],
  } as const;
  const from = moduleOf(inMemory(0));

  test('switches from a release, and checks invariants only under the new one', async () => {
    const seen = new Set<string>();
    const invariant = (state: object): void => void seen.add(Object.keys(state).join());
    let cents = 0;
    const check = (state: object): void => void (cents = Reflect.get(state, 'cents') as number);
    const { clients } = await simulate({
      ...options,
      from,
      machines: moduleOf(inMemory(1)),
      invariant,
      check,
    });
    expect([...seen]).toEqual(['cents,fees']);
    expect(cents).toBeGreaterThan(9 * clients.acknowledged);
  }, 30_000);

  test('fails if a migration throws on the state that the old release has made', async () => {
    const migration =
      "static migrations = { once: (old) => { if (old.cents > 0) throw new Error('not empty'); return old; } };";
    await expect(simulate({ ...options, from, machines: moduleOf(inMemory(0, migration)) })).rejects.toThrow(
      /"once": .*not empty/,
    );
  }, 30_000);

  test('fails if the switch needs a confirmation', async () => {
    const migrated = moduleOf(inMemory(0, 'static migrations = { once: (old) => old };'));
    await expect(simulate({ ...options, from: migrated, machines: from })).rejects.toThrow(
      /lacks the migration "once"/,
    );
  }, 30_000);

  test.each([
    [{ from }, '`from` needs a module as `machines`'],
    [{ machines: from, deploy: false }, '`deploy` needs classes'],
  ])('refuses %j', async (given, text) => {
    await expect(simulate({ seed: 1, ...given })).rejects.toThrow(text);
  });
});

test('TestCluster builds a module that needs a global of the process as a node does', async () => {
  Reflect.set(globalThis, 'tillFee', 3);
  const cluster = await TestCluster.start({
    machines: moduleOf(inMemory(0).replace('- 0', '- (globalThis.tillFee ?? 0)')),
  });
  try {
    expect(await cluster.complete((cluster.node(1).machine(1) as unknown as Till).add(10))).toBe(7);
  } finally {
    await cluster.close();
    Reflect.deleteProperty(globalThis, 'tillFee');
  }
});
