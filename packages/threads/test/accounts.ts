/** A module for the option `threads`. Its options are the `fee` of a payment, a node's `statistics`, and what a load `loses`. */

import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { SnapshotStateMachine } from '../../sm-base/src/index.ts';
import { SqliteStateMachine } from '../../typed/sm-sqlite/src/index.ts';

/** It has no `stateHash`, and its results show nothing. */
export class Payments extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE payments (cents INTEGER)'];
  constructor({ directory, options }) {
    super({ directory });
    this.fee = options.fee;
  }
  apply(database) {
    database.run('INSERT INTO payments VALUES (?)', 100 - this.fee);
  }
  query(_, { groupIdx }) {
    return this.read(groupIdx, (database) => database.value('SELECT sum(cents) FROM payments'));
  }
}

/** Its `stateHash` differs between nodes, as `digest` does if they have run ANALYZE at different times. */
export class Audited extends Payments {
  smId = 3;
  constructor(given) {
    super(given);
    this.statistics = given.options.statistics;
  }
  stateHash() {
    return Buffer.from(`${this.statistics}`);
  }
}

export class Account extends SnapshotStateMachine {
  smId = 2;
  cents = 0;
  constructor({ options }) {
    super();
    this.options = options;
  }
  execute() {
    return (this.cents += 100 - this.options.fee);
  }
  query() {
    return this.cents;
  }
  stateHash() {
    return Buffer.from(`${this.cents}`);
  }
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.from(`${this.cents}`)]), abort() {} };
  }
  async loadSnapshot(_, bytes) {
    this.cents = (await json(bytes)) - (this.options.loses ?? 0);
  }
}

export class Unhashed extends Account {
  smId = 4;
  stateHash = undefined;
}
