/**
 * The row of a silent client as bytes, in memory and in checkpoints alike. A bucket is a sequence of such records.
 *
 *     u32  the size of the record
 *     u16  where its results begin
 *     u32  when it was stored, in seconds on the clock of its table
 *     u8   the length of the clientId, and the clientId as UTF-8
 *     varints: `forgottenUpTo`, and for each request its number, smId, instanceId and batchIndex
 *     for each request: the length of its result as a varint, and the result. Length 0: the result is lost.
 *
 * Integers are little-endian. Replicas may differ in which results they have lost, and so in the size, but in nothing else.
 */

import type { ClientResult, ClientRow } from '@gaios/core';

export type Row = ClientRow<Uint8Array | undefined>;

const RESULTS_AT = 4;
const STORED_AT = 6;
const ID_LENGTH_AT = 10;
const ID_AT = 11;
const VARINT_BYTES_MAX = 8;

const u16 = (bytes: Uint8Array, at: number): number => bytes[at]! | (bytes[at + 1]! << 8);
const u32 = (bytes: Uint8Array, at: number): number => u16(bytes, at) + u16(bytes, at + 2) * 0x1_0000;

export const sizeAt = u32;
export const storedAt = (bucket: Uint8Array, at: number): number => u32(bucket, at + STORED_AT);
export const resultBytesAt = (bucket: Uint8Array, at: number): number =>
  u32(bucket, at) - u16(bucket, at + RESULTS_AT);

/**
 * Returns the offset of a client's record in the bucket, or -1. The client's id is the first `length` bytes of `id`.
 */
export const indexOfClient = (bucket: Uint8Array, end: number, id: Uint8Array, length: number): number => {
  for (let at = 0; at < end; at += u32(bucket, at)) {
    if (bucket[at + ID_LENGTH_AT] !== length) continue;
    // Compare from the last byte backwards, since ids tend to differ at their ends.
    let left = length;
    while (left > 0 && bucket[at + ID_AT + left - 1] === id[left - 1]) left--;
    if (left === 0) return at;
  }
  return -1;
};

/** The number of records and the bytes of their results. Undefined if the records do not fill the bucket exactly. */
export const measure = (bucket: Uint8Array): { count: number; resultBytes: number } | undefined => {
  let [count, resultBytes] = [0, 0];
  for (let at = 0; at < bucket.length; at += u32(bucket, at), count++) {
    const resultsAt = u16(bucket, at + RESULTS_AT);
    const size = u32(bucket, at);
    if (!(ID_AT + bucket[at + ID_LENGTH_AT]! < resultsAt && resultsAt <= size && at + size <= bucket.length))
      return undefined;
    resultBytes += size - resultsAt;
  }
  return { count, resultBytes };
};

/** Returns the part of a bucket that is the same on all replicas: its records without their sizes and results. */
export const withoutResults = (bucket: Uint8Array): Uint8Array => {
  const common = new Uint8Array(bucket.length);
  let length = 0;
  for (let at = 0; at < bucket.length; at += u32(bucket, at))
    for (let from = at + RESULTS_AT, to = at + u16(bucket, at + RESULTS_AT); from < to;)
      common[length++] = bucket[from++]!;
  return common.subarray(0, length);
};

/** Returns an upper bound for the size of a row's record. */
export const bytesToWrite = ({ results }: Row, idLength: number): number =>
  results.reduce(
    (sum, { result }) => sum + 5 * VARINT_BYTES_MAX + (result?.length ?? 0),
    ID_AT + idLength + VARINT_BYTES_MAX,
  );

/**
 * Writes a row as a record at `start`, and returns the offset of the record's end. `id` is the row's clientId as UTF-8.
 */
export const writeRecord = (
  bucket: Uint8Array,
  start: number,
  { forgottenUpTo, results }: Row,
  id: Uint8Array,
  storedSeconds: number,
): number => {
  const cursor = new Cursor(bucket, start + ID_AT);
  cursor.put(id);
  cursor.write(forgottenUpTo);
  for (const { number, smId, instanceId, batchIndex } of results)
    cursor.write(number).write(smId).write(instanceId).write(batchIndex);
  writeFixed(bucket, start + RESULTS_AT, 2, cursor.at - start);
  for (const { result } of results) {
    cursor.write(result?.length ?? 0);
    if (result !== undefined) cursor.put(result);
  }
  writeFixed(bucket, start, 4, cursor.at - start);
  writeFixed(bucket, start + STORED_AT, 4, storedSeconds);
  bucket[start + ID_LENGTH_AT] = id.length;
  return cursor.at;
};

/** Decodes the record at `start`. The results in the row are copies, so they stay valid when the bucket changes. */
export const readRecord = (bucket: Uint8Array, start: number, clientId: string): Row => {
  const end = start + u16(bucket, start + RESULTS_AT);
  const numbers = new Cursor(bucket, start + ID_AT + bucket[start + ID_LENGTH_AT]!);
  const bytes = new Cursor(bucket, end);
  const forgottenUpTo = numbers.read();
  const results: ClientResult<Uint8Array | undefined>[] = [];
  while (numbers.at < end) {
    const [number, smId, instanceId, batchIndex] = [
      numbers.read(),
      numbers.read(),
      numbers.read(),
      numbers.read(),
    ];
    const length = bytes.read();
    const result = length === 0 ? undefined : bucket.slice(bytes.at, (bytes.at += length));
    results.push({ number, smId, instanceId, batchIndex, result });
  }
  return { clientId, forgottenUpTo, results };
};

/**
 * Drops the results of the instances up to `upTo` from a bucket, in place, and returns its new end. A result of one byte, such as
 * `true`, holds no data, and stays.
 */
export const eraseResults = (bucket: Uint8Array, end: number, upTo: number): number => {
  const [numbers, bytes] = [new Cursor(bucket, 0), new Cursor(bucket, 0)];
  let to = 0;
  while (bytes.at < end) {
    const start = to;
    const resultsAt = u16(bucket, bytes.at + RESULTS_AT);
    to = move(bucket, to, bytes.at, (bytes.at += resultsAt));
    numbers.at = start + ID_AT + bucket[start + ID_LENGTH_AT]!;
    numbers.skip();
    while (numbers.at < start + resultsAt) {
      const instanceId = numbers.skip().skip().read();
      numbers.skip();
      const at = bytes.at;
      const length = bytes.read();
      bytes.at += length;
      if (instanceId > upTo || length === 1) to = move(bucket, to, at, bytes.at);
      else bucket[to++] = 0;
    }
    writeFixed(bucket, start, 4, to - start);
  }
  bucket.fill(0, to, end);
  return to;
};

/** Moves the bytes between `from` and `until` to the offset `to`, and returns the offset of their new end. */
const move = (bytes: Uint8Array, to: number, from: number, until: number): number => {
  if (to !== from) bytes.copyWithin(to, from, until);
  return to + until - from;
};

const writeFixed = (bytes: Uint8Array, at: number, length: number, value: number): void => {
  for (let index = 0; index < length; index++) bytes[at + index] = value >>> (8 * index);
};

/** Reads or writes varints of up to 53 bits, as Protocol Buffers define them. */
class Cursor {
  readonly #bytes: Uint8Array;
  at: number;

  constructor(bytes: Uint8Array, at: number) {
    this.#bytes = bytes;
    this.at = at;
  }

  read(): number {
    let value = 0;
    for (let weight = 1, byte = 0x80; byte >= 0x80; weight *= 0x80) {
      byte = this.#bytes[this.at++] ?? 0;
      value += (byte & 0x7f) * weight;
    }
    return value;
  }

  skip(): this {
    while (this.#bytes[this.at++]! >= 0x80);
    return this;
  }

  write(value: number): this {
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#bytes[this.at++] = (rest % 0x80) | 0x80;
    this.#bytes[this.at++] = rest;
    return this;
  }

  put(bytes: Uint8Array): void {
    this.#bytes.set(bytes, this.at);
    this.at += bytes.length;
  }
}
