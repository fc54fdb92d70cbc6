/** The release whose calls `bench zones` times. */

import { StrictMachine } from 'gaios';

export class Counter extends StrictMachine {
  static readonly smId = 1;
  state = { count: 0 };

  add = this.command(() => ++this.state.count);
  count = this.view(() => this.state.count);
}
