/**
 * The encoding of writes in the log: one byte for the operation, one byte of flags, then the fields, each after its
 * length as a varint. Keys, values and numbers are all fields of bytes.
 */

/** Never change these numbers: existing logs contain them. */
export const OPERATIONS = {
  set: 1,
  delete: 2,
  getDelete: 3,
  increment: 4,
  append: 5,
  setMany: 6,
  flush: 7,
  compareAndSet: 8,
  setExpiring: 9,
  expire: 10,
  persist: 11,
  getExpiring: 12,
  setManyIfAbsent: 13,
  rename: 14,
  setRange: 15,
  incrementFloat: 16,
  /** Its fields are operations. */
  transaction: 17,
  /** A read that goes through the log (queries.ts). */
  query: 18,
  /** Deletes some expired keys, and returns the agreed time. */
  sweep: 19,
} as const;

const LAST_CODE = Math.max(...Object.values(OPERATIONS));

/** Whether an encoded operation was added after the first release (format-machine.ts). */
export const needsFormatMark = (operation: Uint8Array): boolean => {
  const code = operation[0] ?? 0;
  return code > OPERATIONS.compareAndSet && code <= LAST_CODE;
};

export type OperationCode = (typeof OPERATIONS)[keyof typeof OPERATIONS];

/** Flags of `set` and `setExpiring`. The first one is also a flag of `rename`. */
export const SET_IF_ABSENT = 1;
export const SET_IF_PRESENT = 2;
export const SET_RETURNS_OLD = 4;
/** Returns 1 or 0, like SETNX. */
export const SET_RETURNS_COUNT = 8;

/** Flags of `expire`: conditions on the present deadline. */
export const EXPIRE_IF_NONE = 1;
export const EXPIRE_IF_ANY = 2;
export const EXPIRE_IF_LATER = 4;
export const EXPIRE_IF_EARLIER = 8;

/** The field for a deadline. `in` counts from the agreed time of the operation. Numbers are milliseconds. */
export type Expiry = `in ${bigint}` | `at ${bigint}` | 'keep' | 'never';

export interface Operation {
  readonly code: number;
  readonly flags: number;
  readonly fields: readonly Buffer[];
}

const varintBytes = (value: number): number => {
  let bytes = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes++;
  return bytes;
};

export const encodeOperation = (code: OperationCode, fields: readonly Buffer[] = [], flags = 0): Buffer => {
  let size = 2;
  for (const field of fields) size += varintBytes(field.length) + field.length;
  const bytes = Buffer.allocUnsafe(size);
  bytes[0] = code;
  bytes[1] = flags;
  let at = 2;
  for (const field of fields) {
    let rest = field.length;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes[at++] = (rest & 0x7f) | 0x80;
    bytes[at++] = rest;
    bytes.set(field, at);
    at += field.length;
  }
  return bytes;
};

/** Fields are views of `value`. Returns undefined if the bytes are not a valid operation. */
export const decodeOperation = (value: Uint8Array): Operation | undefined => {
  // This runs for every operation on every node, so avoid a Buffer view of the whole, and iterators.
  const code = value[0];
  const flags = value[1];
  if (code === undefined || flags === undefined) return undefined;
  const { buffer, byteOffset } = value;
  const fields: Buffer[] = [];
  let at = 2;
  while (at < value.length) {
    let length = 0;
    let scale = 1;
    let byte: number;
    do {
      byte = value[at++] ?? -1;
      if (byte === -1 || scale > 2 ** 28) return undefined;
      length += (byte & 0x7f) * scale;
      scale *= 0x80;
    } while (byte >= 0x80);
    if (length > value.length - at) return undefined;
    fields.push(Buffer.from(buffer, byteOffset + at, length));
    at += length;
  }
  return { code, flags, fields };
};
