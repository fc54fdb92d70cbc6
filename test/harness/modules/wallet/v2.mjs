/** A fee, and a new shape of the state. */

import { StrictMachine, unchecked } from 'gaios';
import { Wallet as WalletV1 } from './v1.mjs';

export class Wallet extends StrictMachine {
  static smId = 1;
  static version = 2;
  static previous = WalletV1;
  static migrate = ({ paid }) => ({ totals: { paid, fees: 0 } });
  state = { totals: { paid: 0, fees: 0 } };
  pay = this.command(unchecked(), (cents) => {
    this.state.totals.fees += 30;
    return (this.state.totals.paid += cents + 30);
  });
  paid = this.view(() => this.state.totals.paid);
}
