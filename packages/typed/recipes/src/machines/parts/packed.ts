/**
 * Users' values are kept encoded, since a decoded value can take a hundred times its size. The bytes are a Latin-1 string,
 * which takes less memory than a `Uint8Array`, and which a handler reads without a copy.
 */

import { decodeValue, encodePooled } from '@gaios/codec';
import { Encoded } from '@gaios/codec/internal';

/** Its length is its size in bytes. */
export type Packed = string & { readonly '~packed': true };

/** A handler gets the value as `Encoded` where `markEncodedField` allows that. */
export const pack = (value: unknown): Packed => {
  const { buffer, byteOffset, length } = value instanceof Encoded ? value.bytes : encodePooled(value);
  return Buffer.from(buffer, byteOffset, length).toString('latin1') as Packed;
};

export const unpack = (packed: Packed): unknown => decodeValue(Buffer.from(packed, 'latin1'));

/**
 * Stands for the value in a result or an event, and is encoded as the same bytes. No other code may see it.
 * `given` is what `pack` got, if that is at hand.
 */
export const asEncoded = (packed: Packed, given?: unknown): unknown =>
  given instanceof Encoded ? given : new Encoded(Buffer.from(packed, 'latin1'));
