/** Machines for tests that need any machine at all. */

import { StrictMachine } from '../../packages/typed/machine/src/index.ts';
import { StateMachine } from '../../packages/sm-base/src/index.ts';

export class Counter extends StrictMachine {
  static smId = 1;
  state = { total: 0 };
  add = this.command(() => ++this.state.total);
  total = this.view(() => this.state.total);
}

export class ByteCounter extends StateMachine<number> {
  readonly smId = 1;
  count = 0;
  execute(): number {
    return ++this.count;
  }
  override query(): number {
    return this.count;
  }
}
