/** Checks and names the arguments and results of live queries, for both kinds of machine. */

import { hash } from 'node:crypto';
import { FEED_ARGUMENT_BYTES_MAX } from '@gaios/handles/internal';
import { GaiosError, NO_BYTES } from '@gaios/sm-base';

/** @throws GaiosError VALUE_TOO_LARGE */
export const checkLiveArgument = (argument: Uint8Array): void => {
  if (argument.length <= FEED_ARGUMENT_BYTES_MAX) return;
  const detail = `the argument of a live view may have at most ${FEED_ARGUMENT_BYTES_MAX} bytes`;
  throw new GaiosError('VALUE_TOO_LARGE', detail);
};

/** Names an argument or a result, alike on all nodes. `text` has no NUL, so the parts cannot be confused. */
export const digest = (text: string, bytes: Uint8Array | undefined): string =>
  hash('sha256', Buffer.concat([Buffer.from(`${text}\0`), bytes ?? NO_BYTES]), 'base64url');
