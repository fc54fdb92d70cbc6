/** Recognizes the names of the two channels. */

import type { Channel } from '@gaios/sm-base';

export function isChannel(value: unknown): value is Channel {
  return value === 'consensus' || value === 'bulk';
}
