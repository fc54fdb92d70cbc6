/** Decodes untrusted bytes with the generated code, and limits the memory that this may take. */

import protobuf from 'protobufjs/minimal.js';
import { PAYLOAD_FIELDS_MAX } from './limits.ts';
import { WireError } from './wire-error.ts';

/** Limits the number of fields, and so of decoded objects, since the generated code reads a tag for each object. */
class BoundedReader extends protobuf.Reader {
  readonly #fieldsMax: number;
  #tags = 0;

  constructor(bytes: Uint8Array, fieldsMax: number) {
    super(bytes);
    this.#fieldsMax = fieldsMax;
    this.discardUnknown = true;
  }

  override tag(): number {
    this.#tags += 1;
    if (this.#tags > this.#fieldsMax) throw new WireError(`more than ${this.#fieldsMax} fields`);
    return super.tag();
  }
}

// Users get views of these bytes and expect Uint8Arrays. `slice` of a Buffer behaves differently.
const plain = (bytes: Uint8Array): Uint8Array =>
  new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);

const wireErrorOf = (error: unknown): WireError =>
  error instanceof WireError ? error : new WireError(error instanceof Error ? error.message : String(error));

/** @throws WireError */
export const parse = <T>(
  bytes: Uint8Array,
  type: { decode(reader: protobuf.Reader): T },
  fieldsMax = PAYLOAD_FIELDS_MAX,
): T => {
  try {
    return type.decode(new BoundedReader(plain(bytes), fieldsMax));
  } catch (error) {
    throw wireErrorOf(error);
  }
};

interface Mergeable<T> {
  /** The generated code adds the fields to `target`, if it is given. */
  decode(reader: protobuf.Reader, length?: number, endTag?: number, depth?: number, target?: T): T;
}

/** Like `parse`, but pauses after every `fieldsInStep` fields of the outermost message. @throws WireError */
export function* parseInSteps<T>(
  bytes: Uint8Array,
  type: Mergeable<T>,
  { fieldsMax, fieldsInStep }: { readonly fieldsMax: number; readonly fieldsInStep: number },
): Generator<void, T> {
  const reader = new BoundedReader(plain(bytes), fieldsMax);
  const ahead = new protobuf.Reader(bytes);
  let message: T | undefined;
  try {
    for (;;) {
      for (let count = 0; count < fieldsInStep && ahead.pos < ahead.len; count++)
        ahead.skipType(ahead.tag() & 7);
      message = type.decode(reader, ahead.pos - reader.pos, undefined, 0, message);
      if (ahead.pos >= ahead.len) return message;
      yield;
    }
  } catch (error) {
    throw wireErrorOf(error);
  }
}
