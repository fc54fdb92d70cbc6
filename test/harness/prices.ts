/** A `SqliteStateMachine` whose steps a test chooses. */

import { SqliteStateMachine } from '@gaios/sm-sqlite';

export const FIRST = 'CREATE TABLE prices (amount INTEGER NOT NULL) STRICT';
export const DOUBLE = 'UPDATE prices SET amount = amount * 2';

/** An operation adds a price, and the query returns their sum. */
export const pricesWith = (version: number, ...steps) =>
  class Prices extends SqliteStateMachine {
    static version = version;
    smId = 1;
    migrations = [FIRST, ...steps];

    apply(database, [amount]) {
      return database.run('INSERT INTO prices (amount) VALUES (?)', amount).changes;
    }

    query(sql, { groupIdx }) {
      return this.read(groupIdx, (database) => database.value(sql ?? 'SELECT total(amount) FROM prices'));
    }
  };
