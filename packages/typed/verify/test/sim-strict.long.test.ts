/** The simulator runs users' strict machines, deploys their versions, and finds their mistakes. */

import { randomUUID } from 'node:crypto';
import { describe, expect, jest, test } from '@jest/globals';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { simulate } from '../../../../verify/src/sim/run.ts';
import { reject, StrictMachine } from 'gaios';
import { z } from 'zod';
import { Counter } from '../../../../test/support/counters.ts';

jest.setTimeout(120_000);

const calling = (name) => [({ machine }) => machine(1)[name]()];
const small = {
  seed: 1,
  nodes: 3,
  learners: 0,
  spares: 0,
  simulatedMs: 500,
  faults: false,
  shrink: false,
  clients: calling('add'),
} as const;
const withAdd = (handler) =>
  class Changed extends Counter {
    add = this.command(() => handler(this));
    alarm = this.timer(() => reject('NO'));
    calls = 0;
  };

test('the agreed time and chance are no mistake', async () => {
  const Drawing = withAdd((machine) => {
    machine.state.total = Date.now() + Math.random();
    return [new Date(), crypto.randomUUID()];
  });
  const report = await simulate({ ...small, machines: [Drawing] });
  expect(report.clients.acknowledged).toBeGreaterThan(10);
});

test('a machine that was never called is checked with its initial state', async () => {
  class Rows extends StrictSqliteMachine {
    static smId = 2;
    migrations = ['CREATE TABLE rows (value)'];
  }
  const counts = [];
  const check = (state, { machine }) =>
    machine !== Rows || counts.push(state.value('SELECT count(*) FROM rows'));
  await simulate({ ...small, nodes: 1, machines: [Counter, Rows], check });
  expect(counts).toEqual([0]);
});

describe('mistakes', () => {
  test.each([
    ['an imported source of chance', () => randomUUID(), /at.uuid\(\)/],
    [
      'a clock that is not agreed',
      () => performance.now() < 0,
      /calls performance.now in the command add: use at.nowMs/,
    ],
    [
      'a field outside the state',
      (machine) => machine.calls++,
      /handler: the command Changed.add changes the field calls/,
    ],
    [
      'a rejection that is dropped',
      () => void reject('NO'),
      /mistake: .*called reject\('NO'\) and then succeeded/,
    ],
    [
      'a handler that throws',
      (machine) => machine.state.missing.name,
      /handler: the command Changed.add threw: [^]*sim-strict.long.test.ts[^]*mayFail: \['add'\]/,
    ],
    [
      'a dead letter',
      (machine) => machine.alarm.set('key', 0),
      /alarm rejected with NO[^]*mayFail: \['alarm'\]/,
    ],
  ])('%s', async (_, handler, message) => {
    await expect(simulate({ ...small, nodes: 1, machines: [withAdd(handler)] })).rejects.toThrow(message);
  });

  test('a view that changes the state', async () => {
    class Counting extends Counter {
      total = this.view(() => this.state.total++);
    }
    const run = simulate({ ...small, nodes: 1, machines: [Counting], clients: calling('total') });
    await expect(run).rejects.toThrow('the view Counting.total changes the state');
  });

  test('mayFail expects failures, and a client can deal with the dead letters', async () => {
    const Failing = withAdd((machine) => machine.alarm.set('key', 0));
    const letters = [];
    const list = async ({ machineAdmin }) => letters.push(...(await machineAdmin(Failing).deadLetters()));
    const options = { ...small, nodes: 1, machines: [Failing], clients: [...small.clients, list] };
    await simulate({ ...options, mayFail: ['alarm'] });
    expect(letters[0]).toMatchObject({ kind: 'timer', name: 'alarm' });
    await expect(simulate({ ...options, mayFail: ['alram'] })).rejects.toThrow('`mayFail` names alram');
  });
});

describe('a deployment', () => {
  class V1 extends StrictMachine {
    static smId = 1;
    state = { total: 0 };
    add = this.command((at) => {
      this.remind.set('key', at.nowMs + 1e9);
      return ++this.state.total;
    });
    remind = this.timer(() => {});
  }
  class V2 extends StrictMachine {
    static smId = 1;
    static version = 2;
    static previous = V1;
    static migrate = ({ total }) => ({ cents: 100 * total });
    state = { cents: 0 };
    add = this.command(() => (this.state.cents += 100));
    tip = this.command(z.int(), (cents) => void this.receipt.add(cents));
    remind = this.timer(() => {});
    receipt = this.effect();
  }
  const deployed = { ...small, simulatedMs: 2_000, operationsPerSecond: 20 };

  test('passes through each version, and calls that a node does not know yet are no mistake', async () => {
    const seen = new Set();
    const trace = [];
    await simulate({
      ...deployed,
      machines: [V2],
      clients: [...small.clients, ({ machine }) => machine(V2).tip(1)],
      performers: ({ perform }) => perform(V2, 'receipt', () => {}),
      invariant: (state, { machine }) => seen.add(`${machine.name} ${Object.keys(state).join()}`),
      check: ({ cents }) => cents >= 100,
      print: (line) => /gets stage|UNKNOWN_NAME|classes are deleted/.test(line) && trace.push(line),
    });
    expect([...seen]).toEqual(['V1 total', 'V2 cents']);
    expect(trace.filter((line) => line.includes('gets stage 1'))).toHaveLength(3);
    expect(trace.join()).toMatch(/UNKNOWN_NAME.*classes are deleted/);
  });

  test('is left out with deploy: false', async () => {
    const invariant = (_, { machine }) => machine === V2;
    const report = await simulate({ ...small, nodes: 1, machines: [V2], deploy: false, invariant });
    expect(report.executed).toBeGreaterThan(20);
  });

  test('finds a migration that fails, also if the upgrade is held', async () => {
    class Broken extends V2 {
      static previous = V1;
      static holdUpgrade = true;
      static migrate = (old) => ({ cents: old.missing.cents });
    }
    const run = simulate({ ...deployed, nodes: 1, machines: [Broken] });
    await expect(run).rejects.toThrow(/migration: the migration to version 2 of Broken failed/);
  });

  test('finds a timer that the new version has lost', async () => {
    class Without extends V2 {
      static previous = V1;
      static migrate = V2.migrate;
      remind = undefined;
    }
    const run = simulate({ ...deployed, nodes: 1, machines: [Without] });
    await expect(run).rejects.toThrow(/version 2 of Without does not have the timer remind.*dead letter/);
  });
});
