/** A later version of the bank, with a limit. */

import { Bank } from './bank.ts';

export class ChangedBank extends Bank {
  protected override booked(amount: number): number {
    return Math.min(amount, 100);
  }
}
