/** Throws an error that quotes a value, for thrown-errors.long.test.ts. */

import { GaiosError, StateMachine } from '@gaios/sm-base';

export const SECRET = 'ann@example.org';

export class Leaky extends StateMachine {
  readonly smId = 1;

  execute(): never {
    throw new GaiosError('UNAVAILABLE', SECRET);
  }
}
