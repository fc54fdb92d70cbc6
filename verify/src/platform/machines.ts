/** The machines that every run has. Their ids leave room for those of the other workloads. */

import { StateMachine, type Clock } from '@gaios/sm-base';
import { z } from 'zod';
import { StrictMachine } from '../link/typed-link.ts';
import { List } from '../identity/computer.ts';

export class Writes extends List {
  static override smId = 101;
}

/** Makes the log of its group large. */
export class Ballast extends StrictMachine {
  static smId = 102;
  state = { bytes: 0 };
  add = this.command(z.instanceof(Uint8Array), (bytes) => (this.state.bytes += bytes.length));
}

export const SLOW = { smId: 103, operations: 8, costMs: 500 };

/** Makes the log of its group slow to execute, so that a new node has it long before it is current. */
export class Slow extends StateMachine<void> {
  readonly smId = SLOW.smId;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    super();
    this.#clock = clock;
  }

  execute(): Promise<void> {
    return new Promise((resolve) => void this.#clock.setTimer(SLOW.costMs, resolve));
  }
}
