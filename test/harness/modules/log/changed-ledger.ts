/** A later version of the ledger, which treats some texts differently. */

import type { ExecuteContext } from 'gaios';
import { Ledger } from './ledger.ts';

export class ChangedLedger extends Ledger {
  override execute(value: Uint8Array, context: ExecuteContext): number {
    const text = Buffer.from(value).toString();
    if (text === 'throws') throw new Error('a bug\u001b[2J');
    const result = super.execute(Buffer.from(text === 'other state' ? 'OTHER STATE' : text), context);
    return text === 'other result' ? -result : result;
  }
}
