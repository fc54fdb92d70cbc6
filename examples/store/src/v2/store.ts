/** The second version of the shard, which can append. */

import type { ExecuteContext } from 'gaios/engine';
import { entryOf } from '../entries.ts';
import { VALUE_LENGTH_MAX } from '../operations.ts';
import type { Database } from '../rows.ts';
import * as first from '../store.ts';
import { decode, type Operation } from './operations.ts';

export class Shard extends first.Shard {
  static readonly version = 2;

  protected override operationOf(
    db: Database,
    bytes: Uint8Array,
    context: ExecuteContext,
  ): Operation | undefined {
    const operation = decode(bytes);
    // Version 1 ignores the field. So must this code, until all nodes have it.
    if (operation?.append !== true || (context.version ?? 1) < 2) return operation;
    const value = (entryOf(db, operation.key).value ?? '') + (operation.value ?? '');
    return value.length > VALUE_LENGTH_MAX ? undefined : { ...operation, value };
  }
}
