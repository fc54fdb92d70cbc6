/** The module that the row `threads/handle` serves: a counter on bytes, beside the same counter as a strict machine. */

import { StateMachine } from 'gaios/engine';

export { StrictCounter } from '../machine/strict-counter.ts';

export const BYTE_COUNTER = 1;
export const expose = [BYTE_COUNTER];

export class ByteCounter extends StateMachine<number> {
  readonly smId = BYTE_COUNTER;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  override query(): number {
    return this.#count;
  }
}
