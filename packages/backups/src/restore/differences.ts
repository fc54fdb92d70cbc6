/** What a restore does if its replay does not lead to the state that the cluster had. */

import { GaiosError } from '@gaios/sm-base';
import { timeText } from '../util/time-text.ts';

export const differenceHandler =
  ({ acceptDifferences }: { readonly acceptDifferences?: true }, warn: (text: string) => void) =>
  ({ code, message, facts }: GaiosError): void => {
    if (acceptDifferences) return warn(`${message}. The cluster may never have had this state`);
    const advice =
      `The last time that can be restored is ${timeText(facts['restorableMs'] as number)}, and later times need a later backup. ` +
      'If you gave --module, check that it has the code that the cluster ran. To go on anyway, add --accept-differences';
    throw new GaiosError(code, `${message}. ${advice}`, { facts });
  };
