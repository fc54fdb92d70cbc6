/** The simulator runs users' `StrictMachine`s and `StrictSqliteMachine`s, and finds their mistakes. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import { StrictSqliteMachine, SqliteStateMachine, type MachineDatabase } from '@gaios/sm-sqlite';
import { KvMachine } from '../../../../verify/src/sim/kv/machine.ts';
import { parseScenario, type ClientContext } from '@gaios/testkit/sim';
import { runScenario, simulate } from '../../../../verify/src/sim/run.ts';
import { StrictMachine } from 'gaios';
import { z } from 'zod';

jest.setTimeout(120_000);

class Counter extends StrictMachine {
  static readonly smId = 1;
  state = { total: 0 };
  add = this.command(z.int(), (amount) => (this.state.total += amount));
  total = this.view(() => this.state.total);
}

class Rows extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = ['CREATE TABLE amounts (amount INTEGER)'];
  add = this.command(
    z.int(),
    (amount) => this.database.run('INSERT INTO amounts VALUES (?)', amount).changes,
  );
}

const add = ({ machine }: ClientContext) => machine(Counter).add(1);
const small = {
  seed: 1,
  nodes: 3,
  learners: 0,
  spares: 0,
  simulatedMs: 1_000,
  faults: false,
  shrink: false,
} as const;

describe('mistakes', () => {
  /** A node refuses a private field with data, but cannot see this. */
  const firsts = new WeakMap<object, number>();
  const firstOf = (machine: object, value: number): number =>
    firsts.get(machine) ?? (firsts.set(machine, value), value);

  test('data outside the state', async () => {
    class Forgetful extends Counter {
      // A second run on the same state gives the same result, so only a restart shows the data.
      override add = this.command(z.int(), (amount) => {
        this.state.total += amount;
        return firstOf(this, this.state.total);
      });
    }
    const run = simulate({ ...small, mix: 'default', machines: [Forgetful], clients: [add] });
    await expect(run).rejects.toThrow(/after a restart.* the command add[^]*outside the saved state/);
  });

  test('data outside the database', async () => {
    class Forgetful extends Rows {
      override add = this.command(z.int(), (amount) => {
        const { lastInsertRowid } = this.database.run('INSERT INTO amounts VALUES (?)', amount);
        const first = firstOf(this, Number(lastInsertRowid));
        this.database.run('UPDATE amounts SET amount = ? WHERE rowid = ?', first, lastInsertRowid);
      });
    }
    const run = simulate({ ...small, nodes: 1, mix: 'default', machines: [Forgetful], clients: [add] });
    await expect(run).rejects.toThrow(/after a restart.* the command add/);
  });

  test('an argument that the schema refuses', async () => {
    const run = simulate({
      ...small,
      machines: [Counter],
      clients: [({ machine }) => machine(Counter).add(0.5)],
    });
    await expect(run).rejects.toThrow(/clients\[0\] on node \d: .*add: argument/);
  });

  test('options that would be ignored', async () => {
    await expect(simulate({ seed: 1, clients: [add] })).rejects.toThrow('`clients` needs `machines`');
    await expect(simulate({ seed: 1, machines: [new Counter() as never] })).rejects.toThrow(
      'array of classes',
    );
  });
});

test('a failure names its seed and a smaller run, which fails again', async () => {
  const options = {
    machines: [Counter],
    clients: [add],
    invariant: (state: Counter['state']) => state.total < 3,
  };
  const error = await simulate({ seed: 5, ...options }).catch((thrown: unknown) => thrown);
  const { message } = error as Error;
  expect(message).toMatch(/seed 5 failed.\ninvariant: Counter of group 0/);
  const scenario = parseScenario(/runScenario\(([^]*), \{ \.\.\.options/.exec(message)?.[1] ?? '');
  expect(scenario.operations.length).toBeLessThan(6);
  expect((await runScenario(scenario, options)).failure).toMatchObject({ check: 'invariant' });
});

test('a StrictSqliteMachine makes checkpoints, and its runs repeat exactly', async () => {
  const run = () =>
    simulate({
      seed: 3,
      nodes: 3,
      simulatedMs: 2_000,
      machines: [Rows],
      clients: [({ machine }) => machine(Rows).add(1)],
      invariant: (database) => database.value('SELECT count(*) FROM amounts WHERE amount <> 1') === 0,
    });
  const report = await run();
  expect(report.checkpoints.made).toBeGreaterThan(0);
  expect(await run()).toEqual(report);
});

describe('too little', () => {
  test('a starved run goes on until it has done enough', async () => {
    const starved = { ...small, operationsPerSecond: 1 };
    const typed = await simulate({
      ...starved,
      machines: [Counter],
      clients: [add],
      check: ({ total }) => total >= 20,
    });
    expect(typed.checkpoints.made).toBeGreaterThan(0);
    const bytes = await simulate({ ...starved, stateMachine: () => new KvMachine() });
    expect(bytes.failure).toBeUndefined();
    expect(bytes.executed).toBeGreaterThanOrEqual(20);
  });

  test('clients that call no command', async () => {
    await expect(simulate({ ...small, nodes: 1, machines: [Counter] })).rejects.toThrow(
      '0 operations were executed',
    );
  });

  test('a machine that offers no checkpoints', async () => {
    const { failure } = await simulate({
      ...small,
      nodes: 1,
      mix: 'checkpoints',
      stateMachine: () => new KvMachine(),
    });
    expect(failure).toMatchObject({ check: 'too little', message: expect.stringContaining('0 checkpoints') });
  });

  test('a SqliteStateMachine makes checkpoints', async () => {
    class Values extends SqliteStateMachine {
      readonly smId = 1;
      readonly migrations = ['CREATE TABLE seen (value BLOB)'];
      protected apply(database: MachineDatabase, value: Uint8Array) {
        return database.run('INSERT INTO seen VALUES (?)', value).lastInsertRowid;
      }
    }
    const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
    const open = new Map<string, Values>();
    const { failure, checkpoints } = await simulate({
      ...small,
      groups: 1,
      mix: 'checkpoints',
      stateMachine: (_, nodeId, disk) => {
        const directory = join(root, `${nodeId}-${disk}`);
        open.get(directory)?.close();
        return open.set(directory, new Values({ directory })).get(directory)!;
      },
      workload: { operation: (index) => ({ kind: 'propose', smId: 1, values: [Buffer.from(`${index}`)] }) },
    });
    for (const machine of open.values()) machine.close();
    rmSync(root, { recursive: true, force: true });
    expect(failure).toBeUndefined();
    expect(checkpoints.made).toBeGreaterThan(0);
  });
});
