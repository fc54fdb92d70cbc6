/**
 * The bytes of snapshots and of the pages of a slot: one byte for the format, and then a record for each key. A record is
 * its length in four bytes, and `[key, state]` in Gaios's codec. Logs and checkpoints keep these bytes for good.
 */

import { decodeState, encodeState } from '@gaios/codec';
import { GaiosError, printable } from '@gaios/sm-base';

export const FORMAT = 1;
/** The bytes of records that are encoded or decoded between two pauses. With small keys, that takes about a millisecond. */
export const STEP_BYTES = 4 * 1024;
const LENGTH_BYTES = 4;
const EXACT = { exact: true };

/** @throws GaiosError NOT_ENCODABLE, VALUE_TOO_LARGE */
export const encodeRecord = (key: string, state: object): Uint8Array => {
  try {
    return encodeState([key, state], EXACT);
  } catch (error) {
    if (!(error instanceof GaiosError)) throw error;
    const detail = `key "${printable(key)}": ${error.message.replace('state[1]', 'state')}`;
    throw new GaiosError(error.code, detail, { cause: error });
  }
};

export const decodeRecord = (record: Uint8Array): [key: string, state: object] =>
  decodeState(record) as [string, object];

/** Puts each record behind its length. A snapshot has the format only in its first piece. */
export const joinRecords = (records: readonly Uint8Array[], hasFormat: boolean): Uint8Array => {
  let at = Number(hasFormat);
  const bytes = Buffer.allocUnsafe(records.reduce((sum, { length }) => sum + LENGTH_BYTES + length, at));
  if (hasFormat) bytes[0] = FORMAT;
  for (const record of records) {
    bytes.set(record, bytes.writeUInt32BE(record.length, at));
    at += LENGTH_BYTES + record.length;
  }
  return bytes;
};

/** Splits bytes that arrive in pieces of any size into records. */
export class RecordReader {
  #pieces: Uint8Array[] = [];
  #length = 0;
  /** Nothing can be read until `#length` has reached this. So the pieces of a large record are joined only once. */
  #needed = 1;
  #hasFormat = false;

  /** @throws GaiosError NOT_DECODABLE */
  *read(piece: Uint8Array): Generator<Uint8Array> {
    // A copy, since the sender may use the memory again.
    this.#pieces.push(Buffer.from(piece));
    if ((this.#length += piece.length) < this.#needed) return;
    const bytes = Buffer.concat(this.#pieces);
    let at = this.#hasFormat ? 0 : 1;
    if (!this.#hasFormat && bytes[0] !== FORMAT)
      throw new GaiosError('NOT_DECODABLE', 'the data do not come from a KeyedStateMachine of this release');
    this.#hasFormat = true;
    for (; ; at += this.#needed) {
      this.#needed = LENGTH_BYTES + (at + LENGTH_BYTES <= bytes.length ? bytes.readUInt32BE(at) : 0);
      if (at + this.#needed > bytes.length) break;
      yield bytes.subarray(at + LENGTH_BYTES, at + this.#needed);
    }
    this.#pieces = [bytes.subarray(at)];
    this.#length = bytes.length - at;
  }

  /** @throws GaiosError NOT_DECODABLE */
  end(): void {
    if (!this.#hasFormat || this.#length > 0)
      throw new GaiosError('NOT_DECODABLE', 'the data of a KeyedStateMachine end within a record');
  }
}
