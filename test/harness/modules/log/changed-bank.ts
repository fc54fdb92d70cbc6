/** A later version of the bank, with an index and a limit. */

import { Bank } from './bank.ts';

export class ChangedBank extends Bank {
  override migrations = [
    'CREATE TABLE bookings (amount INTEGER NOT NULL)',
    'CREATE INDEX amounts ON bookings (amount)',
  ];

  protected override booked(amount: number): number {
    return Math.min(amount, 100);
  }
}
