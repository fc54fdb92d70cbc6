/** A map of numbers in both kinds of strict machine, for classes that tests build on it. */

import { StrictMachine } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';

export const inMemory = (Base) =>
  class InMemory extends Base {
    static smId = 1;
    state = { numbers: new Map(), kept: [] };
    put(key, number) {
      this.state.numbers.set(key, number);
    }
    insert(key, number) {
      if (this.state.numbers.has(key)) throw new Error('UNIQUE constraint failed');
      this.put(key, number);
    }
    numberOf(key) {
      return this.state.numbers.get(key) ?? 0;
    }
    all = this.view(() => Object.fromEntries(this.state.numbers));
  };

export const onSqlite = (Base) =>
  class OnSqlite extends Base {
    static smId = 1;
    migrations = ['CREATE TABLE numbers (key TEXT PRIMARY KEY, number NOT NULL)'];
    put(key, number) {
      this.database.run('REPLACE INTO numbers (key, number) VALUES (?, ?)', key, number);
    }
    insert(key, number) {
      this.database.run('INSERT INTO numbers (key, number) VALUES (?, ?)', key, number);
    }
    numberOf(key) {
      return this.database.value('SELECT number FROM numbers WHERE key = ?', key) ?? 0;
    }
    all = this.view(() =>
      Object.fromEntries(this.database.all('SELECT * FROM numbers').map(({ key, number }) => [key, number])),
    );
  };

export const MemoryNumbers = inMemory(StrictMachine);
export const SqliteNumbers = onSqlite(StrictSqliteMachine);
export const strictKinds = [
  ['StrictMachine', MemoryNumbers],
  ['StrictSqliteMachine', SqliteNumbers],
];

/** What a view answers on each node. */
export const onEveryNode = ({ cluster, done }, view = 'all', argument?) =>
  done(Promise.all(cluster.nodes.map((node) => node.machine(1)[view](argument))));

/** The nodes restart one after the other with this class, and those that are not named keep theirs. */
export const deploy = async ({ cluster, code }, Class, nodeIds = [1, 2, 3]) => {
  code.Class = Class;
  for (const nodeId of nodeIds) {
    await cluster.restart(nodeId);
    await cluster.advance(3_000);
  }
};

export const statusOn = ({ cluster }, nodeId) => cluster.node(nodeId).status().groups[0];
