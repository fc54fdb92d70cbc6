/** A machine that needs four groups. */

import { StrictMachine } from 'gaios';

export class Spread extends StrictMachine {
  static smId = 1;
  static groups = 4;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
}
