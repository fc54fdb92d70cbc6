/** A node of `bench cluster` whose machine has `executeBatch`. */

import { serveDiscard } from './serve-discard.ts';
import { Discard } from './serve-node.ts';

class BatchDiscard extends Discard {
  override executeBatch(values: readonly Uint8Array[]): undefined[] {
    return values.map(() => this.execute());
  }
}

serveDiscard(BatchDiscard);
