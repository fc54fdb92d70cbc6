/** One replica of a strict machine whose entries a test writes by hand, under either revision of the rules. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { encodeEntry, nonceOf, replicaOf } from '@gaios/machine';
import { delayCommits } from '@gaios/sm-base/internal';
import { unchecked } from '../../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../src/index.ts';
import { at, Bench } from '../../../../sm-sqlite-base/test/support/numbers.ts';

const CLOCK = {
  setTimer: (delayMs, callback) => {
    const timer = setTimeout(() => callback(), delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

/** A class whose versions each add some steps. Its command and its view call a function of the test. */
const classOf = (versions, bodies, Plain) =>
  versions.reduce((previous, _, index) => {
    const Class = class Scripted extends StrictSqliteMachine {
      static smId = 1;
      static version = index + (Plain === undefined ? 1 : 2);
      migrations = versions.slice(0, index + 1).flat();
      act = this.command(unchecked(), (number) => bodies[number](this.database));
      look = this.view(unchecked(), (number) => bodies[number](this.database));
    };
    return previous === undefined ? Class : Object.assign(Class, { previous });
  }, Plain);

export class StrictLog {
  /** What the node is told of failed handlers. */
  failures = [];
  warnings = [];
  machine;
  directory;
  /** The nonces of the next entries are made of this number. */
  nonce = 7;
  #bodies = [];
  #create;
  #position;
  #version = 0;
  #instanceId = 0;

  /** `versions` has the new steps of each version. `Plain` is a class that comes before them, and is not strict. */
  constructor(bench, versions, { Plain, isChecking = false, ...options } = {}) {
    const Class = classOf(versions, this.#bodies, Plain);
    const directory = (this.directory = bench.folder());
    this.#create = (more) => {
      this.machine = bench.keep(new Class({ directory, ...Bench.options, ...options, ...more }));
      delayCommits(this.machine, CLOCK);
      const failed = (failure) => this.failures.push(failure);
      const warned = ({ message }) => this.warnings.push(message);
      this.replica.observer = { ...this.replica.observer, isChecking, failed, warned };
    };
    this.#create();
    this.#position = Plain === undefined ? 0 : 1;
  }

  get replica() {
    return replicaOf(this.machine);
  }

  restart(options = {}) {
    this.machine.close();
    this.#create(options);
  }

  /** The leader's trial of the next version. */
  rehearse(revision = 2) {
    const { rules } = this.replica.versions.all[this.#position];
    rules.prepareUpgrade({ groupIdx: 0, nowMs: 1, revision }, this.#from, []);
  }

  get #from() {
    return this.replica.versions.all[this.#position - 1]?.version ?? 0;
  }

  /** Later entries are made for the next version. */
  upgradeEntry(revision = 2) {
    const entry = this.replica.versions.all[this.#position].rules.upgradeEntry(this.#from, ['act']);
    const version = this.#version;
    this.#position++;
    this.#version = entry.to;
    return { ...entry, version, revision };
  }

  upgrade(revision = 2) {
    this.batch([this.upgradeEntry(revision)]);
    return this;
  }

  revise() {
    this.batch([{ kind: 'deployed', commands: [], version: this.#version, revision: 2 }]);
  }

  /** An entry with one command for each function or SQL. */
  entry(...bodies) {
    const commands = bodies.map((body) => {
      const argument = this.#argumentFor(typeof body === 'string' ? (database) => database.exec(body) : body);
      return { kind: 'command', name: 'act', argument, session: '', number: 0, floor: 0 };
    });
    return { kind: 'commands', commands, version: this.#version };
  }

  /** Returns the result of each command, or else the status of its reply. A batch that throws keeps its place. */
  batch(entries) {
    const replies = this.machine.executeBatch(...this.encoded(entries));
    this.#instanceId++;
    return replies
      .flatMap((reply) => reply.replies ?? reply)
      .map((reply) => (reply.status === 'result' ? decodeValue(reply.value) : (reply.status ?? reply)));
  }

  /** The values and contexts of the next instance. */
  encoded(entries) {
    const values = entries.map((entry) => encodeEntry(entry, { nextInteger: () => this.nonce }));
    return [values, values.map((_, index) => at(this.#instanceId + 1, index))];
  }

  call(body) {
    return this.batch([this.entry(body)])[0];
  }

  view(body) {
    const query = { name: 'look', argument: this.#argumentFor(body), gid: 1 };
    return decodeValue(this.machine.query(query, { groupIdx: 0 }).value);
  }

  value(sql) {
    return this.view((database) => database.value(sql));
  }

  #argumentFor(body) {
    return encodeValue(this.#bodies.push(body) - 1);
  }
}

export const errorOf = (body) => {
  try {
    body();
  } catch (error) {
    return { code: error.code, message: error.message };
  }
  return 'nothing';
};

/** Returns a function that makes the session's next entry. `floorAfter` gets the number of the last command. */
export const sessionOn = (log, nonce, floorAfter = () => 1) => {
  log.nonce = nonce;
  const open = [{ ...log.entry(), kind: 'open' }];
  const session = nonceOf(log.encoded(open)[0][0]);
  log.batch(open);
  let number = 0;
  return (...bodies) => {
    const entry = log.entry(...bodies);
    const floor = floorAfter(number);
    return {
      ...entry,
      commands: entry.commands.map((each) => ({ ...each, session, number: ++number, floor })),
    };
  };
};
