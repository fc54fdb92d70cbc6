/** A user's module with a `StrictSqliteMachine`. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { unchecked } from 'gaios';

export class Bank extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = ['CREATE TABLE bookings (amount INTEGER NOT NULL)'];

  book = this.command(unchecked<number>(), (amount) => {
    this.database.run('INSERT INTO bookings VALUES (?)', this.booked(amount));
  });
  balance = this.view(() => Number(this.database.value('SELECT sum(amount) FROM bookings')));

  protected booked(amount: number): number {
    return amount;
  }
}
