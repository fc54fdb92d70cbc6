/** The change of v2.mjs without a version. */

import { Wallet as WalletV2 } from './v2.mjs';

export class Wallet extends WalletV2 {
  static version = 1;
}
