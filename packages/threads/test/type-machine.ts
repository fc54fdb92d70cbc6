/** Notes the type of each value, for value-type.test.ts. */

import { CHECK_VALUE, StateMachine } from '@gaios/sm-base';

export class Types extends StateMachine {
  readonly smId = 1;
  readonly types: string[] = [];

  override [CHECK_VALUE](value: Uint8Array) {
    return Buffer.isBuffer(value) ? undefined : 'it is no Buffer';
  }
  execute(value: Uint8Array) {
    this.types.push(value.constructor.name);
  }
  override query() {
    return this.types;
  }
}
