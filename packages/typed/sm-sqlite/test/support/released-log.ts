/** One replica under releases, whose entries a test writes by hand. A release is here a class, in memory or on SQLite. */

import { decodeValue, encodeValue } from '@gaios/codec';
import { encodeEntry, replicaOf } from '@gaios/machine';
import { unchecked } from '../../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../src/index.ts';
import { at, Bench } from '../../../../sm-sqlite-base/test/support/numbers.ts';

const classes = [];

/** A class has the API level of its `static level`. */
const releaseOf = (Class) => {
  if (!classes.includes(Class)) classes.push(Class);
  const hash = `${classes.indexOf(Class)}`;
  return {
    hash,
    bytes: new TextEncoder().encode(hash),
    level: Class.level ?? 2,
    classes: new Map([[1, Class]]),
  };
};

export const withSteps = (migrations, options = {}) =>
  class Tables extends StrictSqliteMachine {
    static smId = 1;
    migrations = migrations;
    constructor(given) {
      super({ ...given, ...Bench.options, ...options });
    }
    exec = this.command(unchecked(), (sql) => this.database.exec(sql));
    each = this.command(unchecked(), (sql) =>
      ['get', 'all', 'value', 'run'].map((name) => this.database[name](sql)),
    );
    value = this.view(unchecked(), (sql) => this.database.value(sql));
  };

export class ReleasedLog {
  machine;
  directory;
  instanceId = 0;
  #bench;

  constructor(bench, First, Own = First) {
    this.#bench = bench;
    this.directory = bench.folder();
    this.restart(Own);
    if (!this.switchTo(First)) throw new Error(this.trial(First).error);
  }

  get replica() {
    return replicaOf(this.machine);
  }

  /** `Own` is the class of the process. */
  restart(Own = this.machine.constructor) {
    this.machine?.close();
    this.machine = new Own({ directory: this.directory });
    if (this.replica.hasFiles) this.#bench.keep(this.machine);
    this.replica.loadRelease = (_, hash) => releaseOf(classes[Number(hash)]);
  }

  trial(Next) {
    return this.replica.trySwitch(0, { release: releaseOf(Next), to: 1_000, nowMs: 1 });
  }

  switchTo(Next, isConfirmed = false) {
    const { hash, bytes } = releaseOf(Next);
    return this.#execute({ kind: 'switch', to: this.replica.version(0) + 1, hash, bytes, isConfirmed });
  }

  call(name, value?) {
    const command = { kind: 'command', name, argument: encodeValue(value), session: '', number: 0, floor: 0 };
    return this.#execute({ kind: 'commands', commands: [command] });
  }

  view(name, value?) {
    return decodeValue(this.replica.view(0, { name, argument: encodeValue(value), gid: 1 }).value);
  }

  #execute(entry) {
    const value = encodeEntry({ version: this.replica.version(0), ...entry }, { nextInteger: () => 7 });
    const reply = this.machine.execute(value, at(++this.instanceId));
    return reply.status === 'result' ? decodeValue(reply.value) : reply.status;
  }
}
