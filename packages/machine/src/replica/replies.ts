/** Turns what a handler returned into a reply. */

import { encodeValue } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';
import { isRejection } from '../protocol/rejection.ts';
import type { Reply, ReplyStatus } from '../protocol/service.ts';

const NO_VALUE = new Uint8Array(0);
const RESULT = { name: 'result' };

export const statusReply = (status: ReplyStatus): Reply => ({ status, value: NO_VALUE });

/** @throws GaiosError NOT_ENCODABLE, VALUE_TOO_LARGE */
export const resultReply = (result: unknown): Reply =>
  isRejection(result)
    ? { status: 'rejected', value: encodeValue([result.code, result.details], { name: 'rejection' }) }
    : { status: 'result', value: encodeValue(result, RESULT) };

/** A command has changed the state whether or not its result can be sent, so the group goes on. */
export const commandReply = (result: unknown): Reply => {
  try {
    return resultReply(result);
  } catch (error) {
    if (!(error instanceof GaiosError)) throw error;
    // Not the message: the reply is part of the state, and messages change between versions.
    return { status: 'lost', value: encodeValue([error.code, error.facts['path']]) };
  }
};
