import { StrictMachine, unchecked } from 'gaios';

export class Wallet extends StrictMachine {
  static smId = 1;
  state = { paid: 0 };
  pay = this.command(unchecked(), (cents) => (this.state.paid += cents));
  paid = this.view(() => this.state.paid);
}
