/** A counter whose commands may also fail. A release and a server export it, so it has a file of its own. */

import { reject, StrictMachine, unchecked } from 'gaios';

export class StrictCounter extends StrictMachine {
  static readonly smId = 3;
  state = { count: 0 };

  add = this.command(unchecked<Uint8Array>(), () => ++this.state.count);
  // These two change the state first, so that there is something to undo.
  addAndThrow = this.command(unchecked<Uint8Array>(), (): number => {
    throw new Error(`${++this.state.count} is too much`);
  });
  addAndReject = this.command(unchecked<Uint8Array>(), () => {
    this.state.count++;
    return reject('TOO_MUCH');
  });
  total = this.view(() => this.state.count);
}
