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

/** A length has at most this many bytes. */
const VARINT_BYTES_MAX = 5;

/** The start of the field whose length stands at `at`. */
const fieldStart = (value: Uint8Array, at: number): number => {
  let last = at;
  while ((value[last] ?? 0) >= 0x80) last++;
  return last + 1;
};

/** The end of that field. It is beyond the end of `value` if the bytes are not a valid field. */
const fieldEnd = (value: Uint8Array, at: number, start: number): number => {
  if (start - at > VARINT_BYTES_MAX) return Number.POSITIVE_INFINITY;
  let length = 0;
  for (let digit = start - 1; digit >= at; digit--) length = length * 0x80 + ((value[digit] ?? 0) & 0x7f);
  return start + length;
};

/** Fields are views of `value`. Returns undefined if the bytes are not a valid operation. */
export const decodeOperation = (value: Uint8Array): Operation | undefined => {
  const code = value[0];
  const flags = value[1];
  if (code === undefined || flags === undefined) return undefined;
  const { buffer, byteOffset } = value;
  const fields: Buffer[] = [];
  for (let at = 2; at < value.length;) {
    const start = fieldStart(value, at);
    at = fieldEnd(value, at, start);
    if (at > value.length) return undefined;
    fields.push(Buffer.from(buffer, byteOffset + start, at - start));
  }
  return { code, flags, fields };
};

/** A view of the memory of the last operation. All operations of an instance share theirs. */
let viewed: { readonly memory?: ArrayBufferLike; readonly bytes: Buffer } = { bytes: Buffer.alloc(0) };

/**
 * Key and value of a `set` without flags, with one character per byte. Undefined for anything else. It is the most
 * common operation, and a view of each field would cost as much as storing it.
 */
export const decodePlainSet = (
  value: Uint8Array,
): { readonly key: string; readonly text: string } | undefined => {
  if (value[0] !== OPERATIONS.set || value[1] !== 0) return undefined;
  const keyStart = fieldStart(value, 2);
  const keyEnd = fieldEnd(value, 2, keyStart);
  if (keyEnd >= value.length) return undefined;
  const textStart = fieldStart(value, keyEnd);
  if (fieldEnd(value, keyEnd, textStart) !== value.length) return undefined;
  const { buffer, byteOffset } = value;
  // Memory can be resized.
  const isViewed = buffer === viewed.memory && byteOffset + value.length <= viewed.bytes.length;
  if (!isViewed) viewed = { memory: buffer, bytes: Buffer.from(buffer) };
  return {
    key: viewed.bytes.toString('latin1', byteOffset + keyStart, byteOffset + keyEnd),
    text: viewed.bytes.toString('latin1', byteOffset + textStart, byteOffset + value.length),
  };
};
