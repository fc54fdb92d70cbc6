/**
 * What a program that was written against 0.3.0 adds to `ledgers.mjs`: a strict wallet in memory (smId 5) and one on SQLite
 * (smId 6), each in two groups and with two versions. Archives hold its log, so never change what a handler does.
 *
 * A booking leaves five rows: its own, and those of its message, the message's outcome, its timer, and its effect's outcome.
 * Each row is also an event. So anything that is lost, repeated or changed shows.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { shown } from './values.mjs';
import { inTypedPackage } from './packages.mjs';

const require = createRequire(join(process.argv[2], 'packages/cli/package.json'));
const load = (path) => import(pathToFileURL(path).href);
const { reject, StrictMachine, unchecked } = await load(require.resolve('gaios'));
const { StrictSqliteMachine } = await load(require.resolve('@gaios/sm-sqlite'));
const { connect } = await load(inTypedPackage(process.argv[2], 'client/dist/index.js'));

const rates = () => Object.fromEntries(Array.from({ length: 65 }, (_, index) => [`c${index}`, 1]));

class InMemory extends StrictMachine {
  static smId = 5;
  state = {
    rows: [],
    users: new Map([['ann', 1]]),
    numbers: [],
    plans: { free: { limits: { calls: 10 } } },
    rates: rates(),
  };
  insert(row) {
    return this.state.rows.push(row);
  }
  select() {
    return this.state.rows.map(shown);
  }
  migrated() {
    const { top, plans, rates: all } = this.state;
    return { top, deep: plans.free.limits.users, wide: all.added };
  }

  /** As lodash does: it tries to hide the tag, and goes on if it cannot. */
  typeOfMap() {
    try {
      this.state.users[Symbol.toStringTag] = undefined;
    } catch {}
    return Object.prototype.toString.call(this.state.users);
  }
  freeze() {
    return Object.isFrozen(Object.freeze(this.state.plans.free));
  }
  farIndex() {
    const { numbers } = this.state;
    numbers[100_000] = 1;
    const { length } = numbers;
    numbers.length = 0;
    return length;
  }
  reorder() {
    const { numbers } = this.state;
    numbers.push({ n: 2 }, { n: 3 }, undefined, { n: 1 });
    // oxlint-disable-next-line unicorn/no-array-sort -- the state is to change
    numbers.sort((a, b) => a.n - b.n).reverse();
    return structuredClone(numbers.splice(0));
  }
}

const TABLES = `
  CREATE TABLE rows (position INTEGER PRIMARY KEY, text TEXT NOT NULL) STRICT;
  CREATE TABLE codes (code TEXT) STRICT;
  CREATE TABLE customers (id INTEGER PRIMARY KEY, name TEXT);
  CREATE TABLE orders (id INTEGER PRIMARY KEY, customer INTEGER REFERENCES customers ON DELETE CASCADE);
  CREATE TABLE notes (code INTEGER REFERENCES rows DEFERRABLE INITIALLY DEFERRED);
  INSERT INTO customers VALUES (1, 'ann');
  INSERT INTO orders VALUES (1, 1), (2, 1)`;
const REBUILD = `
  PRAGMA foreign_keys = OFF;
  CREATE TABLE new_customers (id INTEGER PRIMARY KEY, name TEXT NOT NULL);
  INSERT INTO new_customers SELECT id, name FROM customers;
  DROP TABLE customers;
  ALTER TABLE new_customers RENAME TO customers;
  PRAGMA foreign_keys = ON`;

class InSqlite extends StrictSqliteMachine {
  static smId = 6;
  migrations = [TABLES];
  insert(row) {
    return this.database.run('INSERT INTO rows VALUES (NULL, ?)', shown(row)).lastInsertRowid;
  }
  select() {
    return this.database.all('SELECT text FROM rows ORDER BY position').map(({ text }) => text);
  }
  migrated() {
    return { orders: this.database.value('SELECT count(*) FROM orders') };
  }

  bindInteger() {
    const code = this.database.value('INSERT INTO codes VALUES (?) RETURNING code', 8);
    return [code, this.database.value('SELECT 100 / ?', 8)];
  }
  breakDeferredKey() {
    return this.database.run('INSERT INTO notes VALUES (-1)').changes;
  }
}

class Missing extends StrictMachine {
  static smId = 7;
  state = {};
}

/** `hasNote` adds a command without a new version. `isEdited` changes a command without one, which is a mistake. */
const walletOn = (Base, { hasNote, isEdited }) =>
  class Wallet extends Base {
    static groups = 2;

    /** `to` is the group that gets the message. */
    book = this.command(unchecked(), ({ id, data, to, inMs, ending }, at) => {
      const row = { kind: 'booked', id, subject: at.caller?.subject, data, at: new Date() };
      const position = this.#append({ ...row, drawn: [at.uuid(), at.random(), Math.random()] });
      this.pay.send(row, { key: KEYS[to] });
      this.settle.after(id, inMs, row);
      if (ending === 'rejects') return reject('REFUSED', { position });
      if (ending === 'throws') throw new Error('a bug');
      return isEdited ? -position : position;
    });
    credit = this.internal((row) => this.#append({ ...row, kind: 'credited' }));
    pay = this.message(
      () => Wallet,
      'credit',
      (outcome, { id, subject }) => void this.#append({ kind: 'paid', id, subject, outcome }),
    );
    settle = this.timer(({ id, subject }) => {
      this.#append({ kind: 'settled', id, subject, effectId: this.mail.add({ id, subject }) });
    });
    mail = this.effect((outcome, payload) => void this.#append({ kind: 'mailed', ...payload, outcome }));
    cancel = this.command(unchecked(), (id) => this.settle.cancel(id) || this.alarm.cancel(id));

    remind = this.command(unchecked(), ({ id, inMs }, { nowMs }) => this.alarm.set(id, nowMs + inMs, id));
    alarm = this.timer(() => reject('NOBODY_LISTENS'));
    /** The message has no receiver and no continuation, so it becomes a dead letter. */
    misdirect = this.command(unchecked(), (id) => this.astray.send(id));
    astray = this.message(() => Missing, 'credit');
    limit = this.command(unchecked(), (limits) => this.setLimits(limits));
    note = hasNote ? this.command(unchecked(), (id) => this.#append({ kind: 'noted', id })) : undefined;

    /** Runs a method of the base class whose outcome may depend on the revision of the rules. */
    probe = this.command(unchecked(), (name) => {
      const result = this[name]();
      this.#append({ kind: 'probed', id: name, result });
      return result;
    });

    rows = this.view(({ cursor }) => ({ rows: this.select(), cursor }));
    afterMigration = this.view(() => this.migrated());
    mine = this.feed({ by: ({ subject }) => subject, key: ({ caller }) => caller.subject });

    #append(row) {
      this.emit(row);
      return this.insert(row);
    }
  };

/** A key of each group. */
const KEYS = ['d', 'a'];

const classesOf = (code) => {
  const [Memory, Sqlite] = [walletOn(InMemory, code), walletOn(InSqlite, code)];
  if (code.version === 1) return [Memory, Sqlite];
  return [
    class Wallet extends Memory {
      static version = 2;
      static previous = Memory;
      state = {
        ...this.state,
        top: 1,
        plans: { free: { limits: { calls: 10, users: 3 } } },
        rates: { ...rates(), added: 2 },
      };
    },
    class Wallet extends Sqlite {
      static version = 2;
      static previous = Sqlite;
      migrations = [TABLES, REBUILD];
    },
  ];
};

export const walletsOf = (code) => {
  const [Memory, Sqlite] = classesOf(code);
  return {
    authenticate: ({ token }) => ({ subject: token }),
    machinesIn: (directory) => [new Memory(), new Sqlite({ directory })],
    methodsOf: (node, address) => methodsOf(node, address, [Memory, Sqlite]),
  };
};

/** What the parent may call. `where` is `{ groupIdx, smId }`, and `address` that of the node's port for clients. */
const methodsOf = (node, address, classes) => {
  const clients = new Map();
  const handleOf = async (subject, { groupIdx, smId }) => {
    if (!clients.has(subject)) clients.set(subject, connect(address, { token: subject, timeoutMs: 60_000 }));
    return (await clients.get(subject)).machine(smId, { groupIdx });
  };
  return {
    performMail: () => {
      for (const Class of classes) node.perform(Class, 'mail', (_, { id }) => id);
    },
    /** Calls a command or view through a client. Resolves with the result as text, or with the code of the error. */
    as: async (subject, where, name, ...argument) =>
      (await handleOf(subject, where))[name](...argument).then(shown, ({ code }) => code),
    /** The same for several subjects at the same moment, through handles of the node. */
    together: (calls) =>
      Promise.all(
        calls.map(([subject, { groupIdx, smId }, name, argument]) => {
          const handle = node.machine(smId, { groupIdx, caller: { subject } });
          return handle[name](argument).then(shown, ({ code }) => code);
        }),
      ),
    signOut: async (subject) => {
      await (await clients.get(subject)).close();
      clients.delete(subject);
    },
    /** So many events of the subject's own. */
    mine: async (subject, where, after, count) => {
      const events = [];
      for await (const { cursor, event } of (await handleOf(subject, where)).watch('mine', { after }))
        if (events.push({ cursor, text: shown(event) }) === count) break;
      return events;
    },
    administer: ({ groupIdx, smId }, method, ...args) =>
      node.machineAdmin(smId, { groupIdx })[method](...args),
  };
};
