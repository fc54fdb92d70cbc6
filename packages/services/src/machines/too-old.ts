/** Recognizes the router's refusal of a call for which the other node's version of Gaios is too old. */

import { GaiosError } from '@gaios/sm-base';

export const isTooOld = (error: unknown): boolean =>
  error instanceof GaiosError && error.facts['isTooOld'] === true;
