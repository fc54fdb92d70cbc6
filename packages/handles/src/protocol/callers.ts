/** Who makes a call (docs/clients.md). */

import { encodeValue } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';

/** Who makes a call. You may add properties, such as roles. Keep it small, since it is stored with each command. */
export interface Caller {
  /** The permanent id of the user or service. Sessions and idempotency keys belong to this subject. */
  readonly subject: string;
}

const SUBJECT_LENGTH_MAX = 256;
const CALLER_BYTES_MAX = 2_048;

/** SQLite's text and protobuf do not keep a lone surrogate, so two subjects could become one. */
const isSubject = (value: unknown): boolean =>
  typeof value === 'string' && value !== '' && value.length <= SUBJECT_LENGTH_MAX && !/\p{Cs}/u.test(value);

/** @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE, VALUE_TOO_LARGE */
export const encodeCaller = (caller: unknown): Uint8Array => {
  if (isSubject((caller as Partial<Caller> | null | undefined)?.subject))
    return encodeValue(caller, { name: 'caller', bytesMax: CALLER_BYTES_MAX });
  throw new GaiosError(
    'INVALID_ARGUMENT',
    `a caller must be an object whose \`subject\` is a string of 1 to ${SUBJECT_LENGTH_MAX} characters`,
  );
};
