/** A machine with an effect. */

import { StrictMachine } from 'gaios';

export class Orders extends StrictMachine {
  static smId = 1;
  state = {};
  mail = this.effect();
}
