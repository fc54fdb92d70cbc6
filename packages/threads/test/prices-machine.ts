/** A module for the option `threads`, with a machine on SQLite whose further steps are in the options. */

import { pricesWith } from '@gaios/test-harness/prices';

export class Prices extends pricesWith(1) {
  constructor({ directory, options: { version, steps } }) {
    super({ directory });
    Prices.version = version;
    this.migrations = [...this.migrations, ...steps];
  }
}
