/** Turns what a handler returned into a reply, and a reply into a tombstone. */

import { createHash } from 'node:crypto';
import { decodeValue, encodePooled, encodeValue, VALUE_BYTES_MAX } from '@gaios/codec';
import { GaiosError, NO_BYTES } from '@gaios/sm-base';
import { isRejection, type Rejection } from '../protocol/rejection.ts';
import type { Reply, ReplyStatus } from '../protocol/service.ts';

export const statusReply = (status: ReplyStatus): Reply => ({ status, value: NO_BYTES });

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

/**
 * The reply for a rejection that a handler has thrown. Its type is not among the handler's results, so the third element
 * tells a handle to throw it, too.
 */
export const thrownReply = ({ code, details }: Rejection): Reply => ({
  status: 'rejected',
  value: encodeValue([code, details, true], { name: 'rejection', exact: true, bytesMax: VALUE_BYTES_MAX }),
});

export const DONE = resultReply(undefined);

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

/** What a purge leaves of a reply. One that holds no data, such as `true` or a bare rejection, stays as it is. */
export const tombstoneOf = ({ status, value }: Reply): Reply => {
  const reply = { status, value };
  if (status === 'failed' || value.length <= 1) return reply;
  if (status === 'result') return purged();
  const [code, details] = decodeValue(value) as [string, unknown];
  if (status === 'rejected') return details === undefined ? reply : purged(code);
  return code === 'PURGED' ? reply : purged();
};

const purged = (...rejection: readonly string[]): Reply => ({
  status: 'lost',
  value: encodeValue(['PURGED', ...rejection]),
});

/** What a purge leaves of a key or a subject. It is stored, so it never changes. */
export const hashedName = (name: string): string =>
  `purged:${createHash('sha256').update(name, 'utf16le').digest('base64url')}`;

export const isHashedName = (name: string): boolean => /^purged:[\w-]{43}$/.test(name);
