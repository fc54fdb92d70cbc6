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

/** @throws WireError */
export const parse = <T>(
  bytes: Uint8Array,
  type: { decode(reader: protobuf.Reader): T },
  fieldsMax = PAYLOAD_FIELDS_MAX,
): T => {
  // Users get views of these bytes and expect Uint8Arrays. `slice` of a Buffer behaves differently.
  const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  try {
    return type.decode(new BoundedReader(plain, fieldsMax));
  } catch (error) {
    if (error instanceof WireError) throw error;
    throw new WireError(error instanceof Error ? error.message : String(error));
  }
};
