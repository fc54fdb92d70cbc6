/** Only the fee, without a version. */

import { unchecked } from 'gaios';
import { Wallet as WalletV1 } from './v1.mjs';

export class Wallet extends WalletV1 {
  pay = this.command(unchecked(), (cents) => (this.state.paid += cents + 30));
}
