/** Turns what a machine has returned into a reply. */

import { encodePooled, encodeValue, VALUE_BYTES_MAX } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import { isRejection } from './rejection.ts';
import type { Reply } from './service.ts';

const replyBy =
  (encode: typeof encodeValue) =>
  (result: unknown, exact = false, bytesMax = VALUE_BYTES_MAX): Reply =>
    isRejection(result)
      ? {
          status: 'rejected',
          value: encode([result.code, result.details], { name: 'rejection', exact, bytesMax }),
        }
      : { status: 'result', value: encode(result, { name: 'result', exact, bytesMax }) };

/**
 * `exact`: the result may hold a `Date` or a `Buffer`, as that of a strict machine may.
 * @throws GaiosError NOT_ENCODABLE, VALUE_TOO_LARGE
 */
export const resultReply = replyBy(encodeValue);

/** Like `resultReply`. The reply of a view is never stored, so it needs no memory of its own. */
export const viewReply = replyBy(encodePooled);

/** A command has changed the state whether or not its result can be sent, so the group goes on. */
export const commandReply = (result: unknown, exact = false): Reply => {
  try {
    return resultReply(result, exact);
  } catch (error) {
    if (!(error instanceof GaiosError)) throw error;
    // Not the message: the reply is part of the state, and messages change between versions.
    return { status: 'lost', value: encodeValue([error.code, error.facts['path']]) };
  }
};
