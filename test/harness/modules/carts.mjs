/** A typed machine with many more groups than a small cluster has nodes. */

import { StrictMachine, unchecked } from 'gaios';

export class Carts extends StrictMachine {
  static smId = 1;
  static groups = 12;
  state = { counts: new Map() };

  add = this.command(unchecked(), (user) => {
    const count = (this.state.counts.get(user) ?? 0) + 1;
    this.state.counts.set(user, count);
    return count;
  });

  countOf = this.view(unchecked(), (user) => this.state.counts.get(user));
}
