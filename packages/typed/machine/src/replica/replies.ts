/** The replies that only typed machines give, and what a purge leaves of a reply. */

import { createHash } from 'node:crypto';
import { decodeValue, encodeValue, VALUE_BYTES_MAX } from '@gaios/codec';
import { NO_BYTES } from '@gaios/sm-base';
import { resultReply, type Rejection, type Reply, type ReplyStatus } from '@gaios/handles/internal';

export const statusReply = (status: ReplyStatus): Reply => ({ status, value: NO_BYTES });

/**
 * The reply for a rejection that a handler has thrown. Its type is not among the handler's results, so the third element
 * tells a handle to throw it, too.
 */
export const thrownReply = ({ code, details }: Rejection): Reply => ({
  status: 'rejected',
  value: encodeValue([code, details, true], { name: 'rejection', exact: true, bytesMax: VALUE_BYTES_MAX }),
});

export const DONE = resultReply(undefined);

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
