/** The `StateMachine` of the engine's rows. This module is also that of `threads`, so it exports no other class. */

import { StateMachine } from 'gaios/engine';

export const TALLY = 1;

export class Tally extends StateMachine<number> {
  readonly smId = TALLY;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  override query(): number {
    return this.#count;
  }
}
