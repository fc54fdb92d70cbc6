/** The machine of `bench overload` that runs on a thread. */

import { StateMachine } from 'gaios/engine';
import { spin } from '../harness/spin.ts';

/** A value is the number of steps for which `execute` keeps its core busy, as text. */
export class Spinning extends StateMachine<number> {
  readonly smId: number = 4;

  execute(value: Uint8Array): number {
    return spin(Number(Buffer.from(value).toString()));
  }
}
