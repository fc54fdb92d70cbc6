/** The simulator checks users' invariants over all groups, and waits for their messages. */

import { expect, jest, test } from '@jest/globals';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { simulate } from '../../../../verify/src/sim/run.ts';
import { reject, StrictMachine } from 'gaios';
import { z } from 'zod';

jest.setTimeout(120_000);

const Transfer = z.object({ to: z.int(), cents: z.int() });

/** Each group is one account. It refuses odd amounts. */
class Account extends StrictMachine {
  static smId = 1;
  static groups = 3;
  state = { cents: 100 };
  transfer = this.command(Transfer, ({ to, cents }) => {
    this.state.cents -= cents;
    this.pay.send({ cents }, { groupIdx: to });
  });
  credit = this.internal(({ cents }) => (cents % 2 === 1 ? reject('ODD') : (this.state.cents += cents)));
  pay = this.message(
    () => Account,
    'credit',
    (outcome, { cents }) => void (outcome.status === 'refused' && (this.state.cents += cents)),
  );
}

class SqliteAccount extends StrictSqliteMachine {
  static smId = 1;
  static groups = 3;
  migrations = ['CREATE TABLE account (cents); INSERT INTO account VALUES (100)'];
  transfer = this.command(Transfer, ({ to, cents }) => {
    this.#add(-cents);
    this.pay.send({ cents }, { groupIdx: to });
  });
  credit = this.internal(({ cents }) => (cents % 2 === 1 ? reject('ODD') : this.#add(cents)));
  pay = this.message(
    () => SqliteAccount,
    'credit',
    (outcome, { cents }) => void (outcome.status === 'refused' && this.#add(cents)),
  );
  #add(cents) {
    this.database.run('UPDATE account SET cents = cents + ?', cents);
  }
}

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const centsIn = (state) => state.cents ?? state.value('SELECT cents FROM account');
const booked = ({ states }) => sum(states(Account).map(centsIn));
const underWay = ({ messages }) => sum(messages(Account, 'pay').map(({ payload }) => payload.cents));
const isConstant = (all) => booked(all) + underWay(all) === 300;

const transfers = ({ machine, random }) =>
  machine(1, { groupIdx: random.below(3) }).transfer({ to: random.below(3), cents: 1 + random.below(9) });
const small = {
  seed: 1,
  nodes: 1,
  learners: 0,
  spares: 0,
  simulatedMs: 300,
  faults: false,
  mix: 'default',
  shrink: false,
  clients: [transfers],
} as const;

class AccountV2 extends Account {
  static version = 2;
  static previous = Account;
}

test.each([SqliteAccount, AccountV2])('the money is constant through faults: %p', async (machine) => {
  const seen = new Set();
  const ends = [];
  const report = await simulate({
    seed: 4,
    nodes: 3,
    learners: 0,
    spares: 0,
    simulatedMs: 1_500,
    operationsPerSecond: 20,
    mix: 'default',
    faults: { kinds: ['crash', 'partition'], everyMs: 300 },
    machines: [machine],
    clients: [transfers],
    globalInvariant: (all) => {
      for (const { outcome } of [...all.messages(machine, 'pay'), ...all.replies(machine, 'pay')])
        seen.add(outcome?.status);
      return isConstant(all);
    },
    globalCheck: (all) => ends.push([booked(all), underWay(all), all.replies(machine, 'pay')]),
  });
  expect(report.faults).not.toEqual({});
  expect(seen).toEqual(new Set([undefined, 'refused', 'done']));
  expect(ends).toEqual([[300, 0, []]]);
});

test('money that is lost is found at the operation that loses it, in a run with all groups', async () => {
  class Forgetful extends Account {
    pay = this.message(
      () => Account,
      'credit',
      () => {},
    );
  }
  const run = simulate({ ...small, shrink: true, machines: [Forgetful], globalInvariant: isConstant });
  await expect(run).rejects.toThrow(
    /global invariant: after an entry of the kind channel in Forgetful of group \d: it returned false[^]*"groups": ?3/,
  );
});

test('a refused message that has become a dead letter is still under way', async () => {
  class Deaf extends Account {
    pay = this.message(() => Account, 'credit');
  }
  const run = simulate({
    ...small,
    machines: [Deaf],
    mayFail: ['pay'],
    globalInvariant: isConstant,
    globalCheck: (all) => underWay(all) === 0,
  });
  await expect(run).rejects.toThrow('global check: it returned false');
});

test('the last checks wait for chains of messages and effects', async () => {
  class Relay extends StrictMachine {
    static smId = 1;
    static groups = 2;
    state = { begun: 0, ended: 0 };
    begin = this.command(() => void (this.state.begun++, this.work.add(6)));
    work = this.effect((_, left) => this.pass.send(left, { groupIdx: left % 2 }));
    pass = this.message(() => Relay, 'take');
    take = this.internal((left) => (left === 0 ? this.state.ended++ : this.work.add(left - 1)));
  }
  const counts = [];
  await simulate({
    ...small,
    machines: [Relay],
    clients: [({ machine }) => machine(1, { groupIdx: 0 }).begin()],
    performers: ({ perform, sleep }) => perform(Relay, 'work', () => sleep(1_000), { concurrency: 100 }),
    check: ({ begun, ended }, { groupIdx }) => groupIdx > 0 || counts.push(begun, ended),
  });
  expect(counts[0]).toBeGreaterThan(10);
  expect(counts[1]).toBe(counts[0]);
});

test('a message that never gets an outcome fails the run', async () => {
  class Stuck extends StrictMachine {
    static smId = 1;
    state = {};
    transfer = this.command(() => void this.pay.send({ cents: 2 }));
    pay = this.message(() => Later, 'credit');
  }
  // It spoils the receipt of each delivery.
  class Later extends StrictMachine {
    static smId = 2;
    state = {};
    credit = this.internal(() => {});
    execute(value, context) {
      const reply = super.execute(value, context);
      return Buffer.from(value).includes('credit') && Buffer.from(value).includes('cents')
        ? { status: 'backlog-full', value: new Uint8Array(0) }
        : reply;
    }
  }
  const run = simulate({
    ...small,
    machines: [Stuck, Later],
    clients: [({ machine }) => machine(1).transfer()],
  });
  await expect(run).rejects.toThrow(
    'Stuck of group 0 has a message to machine 2 of group 0 that gets no outcome',
  );
});

test.each([
  [{ groups: 2 }, 'Account is spread over 3 groups, but `groups` is 2'],
  [{ globalInvariant: ({ messages }) => messages(Account, 'credit') }, 'Account has no message credit'],
  [{ globalCheck: ({ states }) => states({ smId: 9, name: 'Other' }) }, 'Other is not one of the classes'],
  [{ globalInvariant: () => Promise.resolve(true) }, 'it must be synchronous'],
])('a mistake in the options is named: %p', async (options, message) => {
  await expect(simulate({ ...small, machines: [Account], ...options })).rejects.toThrow(message);
});
